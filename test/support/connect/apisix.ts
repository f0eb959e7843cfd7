// The calls that APISIX makes to the JSON gateway of etcd. It reads its files and variables when it starts.
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import { request } from 'node:https';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import { parse } from 'yaml';
import { rangeOfPrefix } from '../../../src/etcd/auth.ts';
import { applicationSampleOf } from './page.ts';
import { fileAt, fileOf, type Application, type Files, type Site } from './site.ts';

/** The etcd and TLS settings in the config.yaml of the APISIX gateway. */
export interface ApisixConfig {
  readonly apisix: { readonly ssl: { readonly ssl_trusted_certificate: string } };
  readonly deployment: {
    readonly etcd: Readonly<Record<'prefix' | 'user' | 'password', string>> & {
      readonly host: readonly [string];
      readonly tls: { readonly cert?: string; readonly key?: string };
    };
  };
}

/**
 * Maps each environment variable placeholder in the APISIX guide's config to the Secret key that supplies its value.
 */
const variables: Files = { '${{ETCD_USERNAME}}': 'username', '${{ETCD_PASSWORD}}': 'password' };

/**
 * Starts a stand-in for APISIX, which makes the same calls to etcd's JSON gateway. `config` is the text of config.yaml.
 */
export async function startApisix(site: Site, config = applicationSampleOf('APISIX')): Promise<Application> {
  let files = await site.secret('apisix-etcd');
  return {
    refreshMounts: () => Promise.resolve(),
    restart: async () => void (files = await site.secret('apisix-etcd')),
    use: () => exerciseGateway(site, parse(config), files),
    [Symbol.asyncDispose]: () => Promise.resolve(),
  };
}

/** Encodes a Latin-1 byte string as base64, for etcd's JSON gateway. */
const base64 = (bytes: string): string => Buffer.from(bytes, 'latin1').toString('base64');
/** The `key` and `range_end` of a request to etcd's JSON gateway for all keys with this prefix. */
const prefixRange = (prefix: string) => ({ key: base64(prefix), range_end: base64(rangeOfPrefix(prefix).rangeEnd) });

/**
 * Makes the calls of APISIX to etcd's JSON gateway: login, put, range, lease, transaction, delete and watch. Throws if
 * one fails.
 */
async function exerciseGateway(site: Site, config: ApisixConfig, files: Files): Promise<void> {
  const { host, prefix, user, password, tls } = config.deployment.etcd;
  const address = await site.address(host[0].replace('https://', ''));
  const options = {
    ca: fileAt(files, config.apisix.ssl.ssl_trusted_certificate),
    ...(tls.cert !== undefined && { cert: fileAt(files, tls.cert), key: fileAt(files, tls.key ?? '') }),
    agent: false,
    signal: AbortSignal.timeout(30_000),
  };
  const headers: Record<string, string> = {};
  const send = async (path: string, body?: object): Promise<IncomingMessage> => {
    const asking = request(`https://${address}${path}`, { ...options, headers, method: body ? 'POST' : 'GET' });
    asking.on('error', () => undefined).end(body && JSON.stringify(body));
    const [answer] = await once(asking, 'response');
    if (answer.statusCode !== 200) throw new Error(`${path}: ${answer.statusCode} ${await text(answer)}`);
    return answer;
  };
  const call = async (path: string, body?: object) => JSON.parse(await text(await send(path, body)));

  if ((await call('/version')).etcdcluster === undefined) throw new Error('/version has no etcdcluster');
  const [name, secret] = [user, password].map((variable) => fileOf(files, variables[variable] ?? variable));
  headers['authorization'] = (await call('/v3/auth/authenticate', { name, password: secret })).token;
  await call('/v3/kv/put', { key: base64(`${prefix}/routes/`), value: base64('init_dir') });
  const { header } = await call('/v3/kv/range', prefixRange(prefix));

  const key = base64(`${prefix}/routes/${randomUUID()}`);
  const { ID: lease } = await call('/v3/lease/grant', { TTL: 60, ID: 0 });
  await call('/v3/kv/put', { key, value: base64('{}'), lease });
  const { result } = await call('/v3/lease/keepalive', { ID: lease });
  if (result?.TTL !== '60') throw new Error(`the lease was not renewed: ${JSON.stringify(result)}`);
  const compare = [{ key, target: 'MOD', result: 'GREATER', mod_revision: header.revision }];
  await call('/v3/kv/txn', { compare, success: [{ request_put: { key, value: base64('{"status":1}') } }] });
  await call('/v3/kv/deleterange', { key });

  const start = { ...prefixRange(`${prefix}/`), start_revision: Number(header.revision) + 1, progress_notify: true };
  await untilDeleted(await send('/v3/watch', { create_request: start }));
}

/** Reads an etcd watch stream until it has a DELETE event. Throws if the watch fails or ends before that. */
async function untilDeleted(watch: IncomingMessage): Promise<void> {
  try {
    for await (const line of createInterface({ input: watch })) {
      if (line.includes('"DELETE"')) return;
      if (/"canceled":true|"error"/.test(line)) throw new Error(`the watch says ${line}`);
    }
    throw new Error('the watch has ended without the deletion');
  } finally {
    watch.on('error', () => undefined).destroy();
  }
}
