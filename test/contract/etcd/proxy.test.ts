/**
 * The gRPC proxy with the arguments of its sample, and what docs/proxy.md says about it.
 *
 * @level full
 * @builds etcd-3.6
 */
import { execFile } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { parseAllDocuments } from 'yaml';
import { ensureBinaries } from '../../../tools/build/binaries.ts';
import { realEtcd, type MemberSite, type RealTestEnv } from '../../support/environments/etcd.ts';
import { startStandaloneEtcd } from '../../support/environments/restores.ts';

let env: RealTestEnv;
let member: MemberSite;
let proxy: MemberSite;

beforeEach(async () => {
  env = await realEtcd('3.6');
  member = env.place('a');
  proxy = env.place('proxy');
  env.start(member, { state: 'new', members: [member], token: 't' });
});
afterEach(() => env.close());

/** Resolves when its readiness probe succeeds. */
async function startProxy(...more: readonly string[]): Promise<AsyncDisposable> {
  const [deployment] = parseAllDocuments(await readFile('manifests/samples/proxy.yaml', 'utf8'));
  const [{ command, args, readinessProbe }] = Object(deployment?.toJS()).spec.template.spec.containers;
  const moved = [...command.slice(1), ...args, ...more].map((arg: string) =>
    arg.replace('etcd-client', member.host).replace(/0\.0\.0\.0|etcd-proxy/, proxy.host),
  );
  const running = await startStandaloneEtcd('3.6', { args: moved, variables: {} }, proxy.host);
  const { port, path } = readinessProbe.httpGet;
  while (!(await fetch(`http://${proxy.host}:${port}${path}`).catch(() => undefined))?.ok) await env.tick();
  return running;
}

async function etcdctl({ host }: MemberSite, command: string): Promise<string> {
  const program = (await ensureBinaries(['etcd-3.6'], () => undefined))('etcd-3.6', 'etcdctl');
  const args = [
    `--endpoints=http://${host}:2379`,
    '--dial-timeout=30s',
    '--command-timeout=30s',
    ...command.split(' '),
  ];
  return (await promisify(execFile)(program, args)).stdout.trim();
}

test('the sample reaches its advertised address without its Service, which has no ready Pod at first', async () => {
  const [deployment] = parseAllDocuments(await readFile('manifests/samples/proxy.yaml', 'utf8'));
  const { containers, hostAliases } = Object(deployment?.toJS()).spec.template.spec;
  const [, host] = /--advertise-client-url=http:\/\/([^:]+)/.exec(containers[0].args.join(' ')) ?? [];
  expect(hostAliases).toEqual([{ ip: '127.0.0.1', hostnames: [host] }]);
});

test('the sample serves reads and writes, and its serializable reads stay old', async () => {
  await using _ = await startProxy();
  await etcdctl(proxy, 'put key old');
  expect(await etcdctl(proxy, 'get key --print-value-only')).toBe('old');
  await etcdctl(member, 'put key new');
  expect(await etcdctl(proxy, 'get key --print-value-only --consistency=s')).toBe('old');
  expect(await etcdctl(proxy, 'get key --print-value-only')).toBe('new');
});

test('a client without a user reads what root has read', async () => {
  await using _ = await startProxy();
  for (const command of ['put secret value', 'user add root:pw', 'auth enable']) await etcdctl(member, command);
  const read = 'get secret --print-value-only --consistency=s';
  await expect(etcdctl(proxy, read)).rejects.toThrow('user name is empty');
  await etcdctl(proxy, `--user=root:pw ${read}`);
  expect(await etcdctl(proxy, read)).toBe('value');
});

test('a client in a namespace downloads the keys of all others', async () => {
  await using _ = await startProxy('--namespace=/tenant/');
  await etcdctl(member, 'put /other/key of-another-tenant');
  expect(await etcdctl(proxy, 'get /other/key')).toBe('');
  const file = join(env.folder, 'saved.db');
  await etcdctl(proxy, `snapshot save ${file}`);
  expect(await readFile(file, 'latin1')).toContain('of-another-tenant');
});
