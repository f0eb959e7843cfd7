// The members of a fleet, as the operator's own client sees them, and how the benchmark counts.
import { afterAll, describe, expect, test } from '@jest/globals';
import { createEtcd } from '../../../../src/etcd/client.ts';
import { createMetrics } from '../../../../src/process/metrics.ts';
import { addressOf, numberedNames, sampleOf } from '../../../../tools/bench/fleet/layout.ts';
import { FleetMembers } from '../../../../tools/bench/fleet/members.ts';
import { assertAllOwned, ownedNamespaces } from '../../../../tools/bench/fleet/replicas.ts';
import { cpuSecondsByProgram } from '../../../../tools/bench/fleet/usage.ts';
import { formatCounts, growthOf, parseReadCounts, parseRequestCounts } from '../../../../tools/bench/counters.ts';
import { FakeDisk } from '../../../support/fakes/raft-log.ts';
import { linuxTest } from '../../../support/skips.ts';

const etcd = createEtcd();
afterAll(() => etcd.close());

const byte = () => 1 + Math.floor(Math.random() * 254);
const endpoint = (host: string) => ({ host, serverName: host });
const peerURLOf = (host: string) => `http://${host}:2380`;

/** Three members that have just started, at addresses of no other test that runs side by side. */
async function started() {
  const network = `127.${byte()}.${byte()}`;
  const first = `${network}.1`;
  const second = `${network}.2`;
  const third = `${network}.3`;
  const fourth = `${network}.4`;
  const members = new FleetMembers();
  const start = (host: string, all: readonly string[], state: 'new' | 'existing') => {
    const initialCluster = all.map((each) => `${each}=${peerURLOf(each)}`).join();
    const fixed = { token: 't', disk: new FakeDisk(), version: '3.6.16' };
    return members.start('shop', { host, name: host, peerURL: peerURLOf(host), initialCluster, state, ...fixed });
  };
  for (const host of [first, second, third]) await start(host, [first, second, third], 'new');
  return {
    members,
    fake: members.etcdOf('shop'),
    at: endpoint(first),
    hosts: { third, fourth },
    join: () => start(fourth, [first, second, third, fourth], 'existing'),
    tick: (seconds: number) => Array.from({ length: seconds }, () => members.tick()).flat(),
    [Symbol.dispose]: () => [first, second, third, fourth].forEach((host) => members.stop('shop', host)),
  };
}

describe('a member of a fleet', () => {
  linuxTest('keeps a call waiting until it serves, and then answers as the fake does', async () => {
    using cluster = await started();
    const { at, fake } = cluster;
    await expect(etcd.status(at, 200)).rejects.toMatchObject({ code: 'DeadlineExceeded' });
    expect((await etcd.whySilent(at)).cause).toBe('NoLeader');
    const waiting = etcd.status(at);
    cluster.tick(3);
    expect(await waiting).toEqual(await fake.status(at));
    expect(await etcd.members(at)).toEqual(await fake.members(at));
    expect(await etcd.hashKV(at, 0n)).toEqual(await fake.hashKV(at, 0n));
    expect(await etcd.progress(at)).toEqual(await fake.progress(at));
    const { active } = await fake.metrics(at);
    expect(active).toHaveLength(2);
    const { memberID } = (await waiting).header;
    expect(await etcd.metrics({ ...at, memberID })).toMatchObject({ active, clusterVersion: '3.6' });
  });

  linuxTest('is replaced after a long rest, with the refusals of etcd', async () => {
    using cluster = await started();
    const { at, hosts, members } = cluster;
    cluster.tick(60);
    const { member } = await etcd.addLearner(at, peerURLOf(hosts.fourth));
    await expect(etcd.promote(at, member.id)).rejects.toMatchObject({ code: 'LearnerNotReady' });
    await cluster.join();
    cluster.tick(60);
    expect(await etcd.promote(at, member.id)).toHaveLength(4);
    cluster.tick(60);
    await etcd.removeMember(at, (await etcd.status(endpoint(hosts.third))).header.memberID);
    expect(cluster.tick(2)).toEqual([hosts.third]);
    etcd.forget(hosts.third);
    await expect(etcd.status(endpoint(hosts.third))).rejects.toMatchObject({ code: 'ConnectionRefused' });
    expect(members.violations()).toEqual([]);
  });

  test('has an address of its own', () => {
    const all = Array.from({ length: 30_000 }, (_, n) => addressOf(n));
    expect(new Set(all).size).toBe(all.length);
    expect(all.every((address) => address.split('.').every((part) => Number(part) <= 254))).toBe(true);
  });
});

describe('the figures of a fleet', () => {
  test('come from clusters at even distances, or from all of a small fleet', () => {
    expect(sampleOf(numberedNames('', 300), 3)).toEqual(['100', '200', '300']);
    expect(sampleOf(numberedNames('', 2), 12)).toEqual(['1', '2']);
  });

  test('count gets and lists as reads, but not Leases, watches and writes', async () => {
    const metrics = createMetrics();
    for (const verb of ['get', 'list', 'watch', 'patch'] as const)
      for (const kind of ['Pod', 'Lease']) metrics.kubeRequest(verb, kind, 0.1, 'OK');
    const page = await metrics.registry.metrics();
    expect([...parseReadCounts(new Map(Object.entries({ a: page, b: page })))]).toEqual([['Pod', 4]]);
  });

  test('read the metrics that the operator has', async () => {
    const metrics = createMetrics();
    const requests = async () => parseRequestCounts(new Map([['a', await metrics.registry.metrics()]]));
    metrics.kubeRequest('get', 'Lease', 0.1, '200');
    const before = await requests();
    for (const kind of ['Pod', 'Service', 'Service']) metrics.kubeRequest('create', kind, 0.1, '201');
    expect(formatCounts(growthOf(before, await requests()), 2)).toBe('create Service 201 1.0, create Pod 201 0.5');
    const plan = { kind: 'Settled', reason: 'Settled', message: '', sinceTime: '2026-01-01T00:00:00Z' } as const;
    metrics.cluster('shop/etcd', { observedGeneration: 1, plan });
    const page = await metrics.registry.metrics();
    expect(ownedNamespaces(page)).toEqual(['shop']);
    expect(() => assertAllOwned(new Map([['a', page]]), ['shop', 'bank'])).toThrow('no replica works on 1 of 2');
  });

  linuxTest('count the CPU of the simulation apart', () => {
    const { user, system } = process.cpuUsage();
    expect(cpuSecondsByProgram().get('simulation')).toBeGreaterThan((user + system) / 1e6 - 0.1);
  });
});
