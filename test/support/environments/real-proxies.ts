// Debian's nginx and `etcd grpc-proxy` in front of real members. Both balance single calls.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { acceptsConnections } from '../../../src/etcd/port-probe.ts';
import { debianTree } from '../../../tools/build/debian.ts';
import type { MemberSite, RealTestEnv } from './etcd.ts';
import { startStandaloneEtcd } from './restores.ts';
import { eventually } from './standby-members.ts';

/** Starts a proxy on a loopback address of its own. */
type ProxyStarter = (env: RealTestEnv, members: readonly MemberSite[]) => Promise<AsyncDisposable & { url: string }>;

/** With the defaults of nginx: round robin, and a GOAWAY after 1,000 calls. */
export const startNginx: ProxyStarter = async (env, members) => {
  const program = join(await debianTree(['nginx']), 'usr/sbin/nginx');
  const { host } = env.place('nginx');
  const folder = join(env.folder, `nginx-${host}`);
  await mkdir(folder);
  await writeFile(
    join(folder, 'nginx.conf'),
    `daemon off; master_process off; pid pid; error_log stderr crit; events {}
    http {
      access_log off;
      ${['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((name) => `${name}_temp_path ${name};`).join(' ')}
      upstream members { ${members.map((each) => `server ${each.host}:2379;`).join(' ')} }
      server { listen ${host}:2379 http2; location / { grpc_pass grpc://members; } }
    }`,
  );
  const command = ['--pdeathsig', 'KILL', program, '-p', folder, '-c', 'nginx.conf', '-e', 'stderr'];
  const child = spawn('setpriv', command, { stdio: ['ignore', 'ignore', 'inherit'] });
  const ended = once(child, 'close');
  await eventually(env, () => acceptsConnections(host, 2379));
  return {
    url: `http://${host}:2379`,
    async [Symbol.asyncDispose]() {
      child.kill('SIGKILL');
      await ended;
    },
  };
};

/** `lists`: what the member list has. The members only with an empty `--advertise-client-url`. */
export const etcdProxyListing =
  (lists: 'Members' | 'Itself'): ProxyStarter =>
  async (env, members) => {
    const { host } = env.place('proxy');
    const args = [
      'grpc-proxy',
      'start',
      `--listen-addr=${host}:2379`,
      `--advertise-client-url=${lists === 'Itself' ? `${host}:2379` : ''}`,
      `--endpoints=${members.map((each) => `${each.host}:2379`).join()}`,
      `--data-dir=${join(env.folder, `proxy-${host}`)}`,
    ];
    const proxy = await startStandaloneEtcd('3.6', { args, variables: {} }, host);
    const answered = new Set<bigint>();
    await eventually(env, async () => {
      const { header } = await env.etcd.status({ host, serverName: host });
      return answered.add(header.memberID).size === members.length;
    });
    return { ...proxy, url: `http://${host}:2379` };
  };

/** The proxies that pass the member list on, by name. */
export const listingProxies = [
  ['nginx', startNginx],
  ['etcd grpc-proxy', etcdProxyListing('Members')],
] as const;
