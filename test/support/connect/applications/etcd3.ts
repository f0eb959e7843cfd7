// A Node program with the package etcd3: the client that `connect` prints, and the watch of the guide.
import { randomUUID } from 'node:crypto';
import { createRequire } from 'node:module';
import { nodeSnippet } from '../../../../src/plugin/connect/snippets.ts';
import { freePorts } from '../../environments/local-etcd.ts';
import { applicationSampleOf } from '../page.ts';
import type { Site } from '../site.ts';
import { installApplications } from './install.ts';
import { callAPI, clientService, startProgram, untilShown, type LoggingApplication } from './program.ts';

/** The flag of Node for a program that connects to the address of a member. */
export const withoutIPAsSNI = `--import=${new URL('../without-ip-sni.mjs', import.meta.url).href}`;

/**
 * The source code of a small HTTP server for the etcd3 test program: PUT writes its path to a key, and GET returns what
 * the watch has delivered.
 */
const serverSource = (key: string, port: number) => `
import { createServer } from 'node:http';
let shown = '';
follow('${key}', (kvs) => (shown = kvs[0]?.value), (kv) => (shown = kv.value));
createServer(({ method, url }, response) => {
  if (method === 'GET') return response.end(shown);
  client.put('${key}').value(url).then(() => response.end(), (error) => response.writeHead(500).end(String(error)));
}).listen(${port}, '127.0.0.1');`;

/** Starts a Node.js test program that writes and watches a key with the etcd3 client library, as the guide shows. */
export async function startEtcd3(site: Site, secret: string): Promise<LoggingApplication> {
  const [port = 0] = await freePorts(1);
  const { username = '', password } = await site.secret(secret);
  const login = password === undefined ? {} : { login: { user: username, password: { secret, key: 'password' } } };
  const { resolve } = createRequire((await installApplications()).nodeModules);
  const client = nodeSnippet({ tls: { secret, hasCertificate: true }, ...login })
    .join('\n')
    .replaceAll(/(?<= from )'(.*)'/g, (_, name: string) => JSON.stringify(resolve(name)));
  const program = await startProgram(site, {
    secret,
    command: [process.execPath, withoutIPAsSNI, 'app.mjs'],
    files: {
      'app.mjs': [client, applicationSampleOf('etcd3 for Node'), serverSource(`/shop/${port}`, port)].join('\n'),
    },
    env: {
      ETCDCTL_ENDPOINTS: `https://${clientService}`,
      ETCDCTL_CACERT: '/etc/etcd/ca.crt',
      ETCDCTL_CERT: '/etc/etcd/tls.crt',
      ETCDCTL_KEY: '/etc/etcd/tls.key',
      ...(password !== undefined && { ETCDCTL_USER: username, ETCDCTL_PASSWORD: password }),
    },
  });
  return {
    ...program,
    async use() {
      const value = randomUUID();
      await callAPI(`http://127.0.0.1:${port}/${value}`, {});
      await untilShown(`http://127.0.0.1:${port}/`, value);
    },
  };
}
