/**
 * The feeder behind real gRPC proxies.
 *
 * @level full
 * @builds etcd-3.6
 * @needs apt
 */
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { SourceClient } from '../../../src/agent/standby/source-client.ts';
import { BulkClient, forEachConcurrently } from '../../support/environments/bulk-client.ts';
import { allKeys, gateway } from '../../support/environments/gateway.ts';
import { Migration } from '../../support/environments/migration.ts';
import { etcdProxyListing, listingProxies, startNginx } from '../../support/environments/real-proxies.ts';
import { startStandaloneEtcd } from '../../support/environments/restores.ts';

/** Connects as a feeder with these URLs does. Resolves to the host, or rejects with the cause. */
async function connectTo({ sourceSettings, env }: Migration, ...urls: readonly string[]): Promise<string> {
  using connection = await new SourceClient({ ...sourceSettings, urls }, env.folder).connect();
  return connection.address.host;
}

const proxyError = (text: string) => ({ why: 'SourceBehindProxy', message: expect.stringContaining(text) });

test.each(listingProxies)('a source behind %s is taken over', async (_, start) => {
  await using move = await Migration.open({ from: '3.6', sizes: [3, 1] });
  await using proxy = await start(move.env, move.sources);
  await expect(connectTo(move, proxy.url)).resolves.not.toBe(new URL(proxy.url).hostname);
  move.sourceSettings = { urls: [proxy.url] };
  await move.begin();
  await move.put('later');
  await move.waitForState(({ source }) => source?.findings?.length === 0);
  const keys = await allKeys(move.source);
  await move.takeOver('first', await move.fence('first'));
  expect(await allKeys(move.member)).toEqual(keys);
});

test('a proxy that hides the members or the cluster ID is named, and the URL of a member cures that', async () => {
  await using move = await Migration.open({ from: '3.6', sizes: [3, 1] });
  await using proxy = await etcdProxyListing('Itself')(move.env, move.sources);
  await expect(connectTo(move, proxy.url)).rejects.toMatchObject(proxyError('hides the member list'));
  await move.enableAuth();
  await move.until(() => expect(connectTo(move, proxy.url)).rejects.toMatchObject(proxyError('hides the cluster ID')));
  expect(await connectTo(move, proxy.url, `http://${move.source.host}:2379`)).toBe(move.source.host);
  await using nginx = await startNginx(move.env, move.sources);
  expect(move.sources.map(({ host }) => host)).toContain(await connectTo(move, nginx.url));
});

test('a proxy is named if the URLs that its members advertise lead to another cluster', async () => {
  await using move = await Migration.open({ from: '3.6' });
  await using stack = new AsyncDisposableStack();
  const hidden = ['a', 'b'].map((name) => move.env.place(name));
  for (const { name, host } of hidden) {
    const args = [
      `--name=${name}`,
      `--data-dir=${join(move.env.folder, name)}`,
      `--listen-peer-urls=http://${host}:2480`,
      `--initial-advertise-peer-urls=http://${host}:2480`,
      `--initial-cluster=${hidden.map((each) => `${each.name}=http://${each.host}:2480`).join()}`,
      `--listen-client-urls=http://${host}:2379`,
      `--advertise-client-urls=http://${move.source.host}:2379`,
    ];
    stack.use(await startStandaloneEtcd('3.6', { args, variables: {} }, host));
  }
  for (const at of hidden) await move.until(() => gateway(at, 'kv/range', { key: 'AA==' }));
  await using proxy = await startNginx(move.env, hidden);
  await expect(connectTo(move, proxy.url)).rejects.toMatchObject(proxyError('no member answers'));
});

test.each([
  ['nginx', startNginx],
  ['etcd grpc-proxy', etcdProxyListing('Itself')],
])('a single member with many leases is taken over through %s', async (_, start) => {
  await using move = await Migration.open({ from: '3.6' });
  await using proxy = await start(move.env, move.sources);
  move.sourceSettings = { urls: [proxy.url] };
  await move.begin();
  using client = new BulkClient(move.source);
  await forEachConcurrently(1_200, 64, (n) => client.grant(BigInt(n + 1)));
  await move.takeOver('first', await move.fence('first'));
  expect((await move.callAsRoot('lease/leases', {}, move.member)).leases).toHaveLength(1_200);
});
