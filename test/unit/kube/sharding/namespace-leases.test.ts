// Two installations and the namespaces that they watch: never do both work in one, whatever each of them is for.
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { KubeError } from '../../../../src/errors.ts';
import {
  allNamespacesLease,
  NamespaceLeases,
  namespaceLeaseName,
} from '../../../../src/kube/sharding/namespace-leases.ts';
import { leaseKind } from '../../../../src/kube/objects.ts';
import { unsharded, OwnedShards, type ShardListener } from '../../../../src/kube/sharding/owned-shards.ts';
import { shardOf } from '../../../../src/kube/sharding/shard-table.ts';
import { FakeClock, flushTasks } from '../../../support/fakes/clock.ts';
import { FakeKube } from '../../../support/fakes/kube.ts';

let clock: FakeClock;
let server: FakeKube;
let stopping: AbortController;

beforeEach(() => {
  clock = new FakeClock();
  server = new FakeKube();
  stopping = new AbortController();
});
afterEach(() => stopping.abort());

/** An installation that runs: `signal` stops it. */
async function installed(name: string, namespaces: readonly string[], signal = stopping.signal, shards = unsharded) {
  const others: string[] = [];
  const kube = server.again();
  const leased = new NamespaceLeases({
    kube,
    clock,
    namespaces,
    shards,
    installation: `${name}/etcd-operator`,
    onOther: (why) => others.push(why),
    now: () => new Date(clock.now()),
  });
  void leased.keepRenewing(signal);
  await flushTasks();
  return Object.assign(leased, { others, kube });
}

const words = (where: string, name: string) =>
  `Another operator works in ${where}: etcd-operator in the namespace ${name}. ` +
  'This operator changes nothing there, until the other operator has stopped for one minute.';

const wordsForAll = (name: string) =>
  `Another operator works in all namespaces: etcd-operator in the namespace ${name}. ` +
  'This operator works only in namespaces that the other operator does not take.';

describe('a user with edit in one namespace', () => {
  const forged = { holderIdentity: 'a/b', leaseDurationSeconds: 2_000_000_000 };
  const forge = (at: typeof allNamespacesLease) =>
    server.asOther().patch(leaseKind, at, { spec: { ...forged, renewTime: new Date(clock.now()).toISOString() } });

  test('stops nothing elsewhere by renewing the Lease in default, also after a restart', async () => {
    const before = await installed('one', []);
    await before.holds('a');
    await forge(allNamespacesLease);
    const after = await installed('one', []);
    for (let s = 0; s < 180; s += 5) {
      expect([await before.holds('a'), await after.holds('a')]).toEqual([true, true]);
      expect([before.unreadyReason(), after.unreadyReason()]).toEqual([undefined, undefined]);
      expect(after.mayWriteUntil('a')).toBeGreaterThan(clock.now() + 20_000);
      await forge(allNamespacesLease);
      await clock.advance(5_000);
    }
    await after.holds('new');
    await clock.advance(10_000);
    expect(await after.holds('new')).toBe(true);
  });

  test('does not make a replica without clusters unready', async () => {
    for (const metadata of [allNamespacesLease, { namespace: 'default', name: namespaceLeaseName }])
      await server.asOther().create(leaseKind, { metadata, spec: forged });
    const leased = await installed('one', []);
    expect([await leased.holds('default'), leased.unreadyReason()]).toEqual([false, undefined]);
  });

  test('stops nothing elsewhere by using up the quota of default', async () => {
    const leased = await installed('one', []);
    await clock.advance(29_000);
    leased.kube.fail({ verb: 'patch', error: new KubeError('Forbidden', 'exceeded quota') });
    await clock.advance(1_000);
    expect([leased.unreadyReason(), await leased.holds('a')]).toEqual([undefined, true]);
  });

  test('holds a Lease without renewals for a minute in default, and for two hours in its namespace', async () => {
    for (const metadata of [allNamespacesLease, { namespace: 'a', name: namespaceLeaseName }])
      await server.asOther().create(leaseKind, { metadata, spec: forged });
    const leased = await installed('one', []);
    for (let s = 0; s < 7_200; s += 60) {
      expect(await leased.holds('a')).toBe(false);
      await clock.advance(60_000);
    }
    expect(leased.others.at(-1)).toContain('has stopped for 120 minutes');
    expect(await leased.holds('a')).toBe(true);
    expect((await server.get(leaseKind, allNamespacesLease)).spec?.holderIdentity).toBe('one/etcd-operator');
  });
});

describe('two installations', () => {
  test('for all namespaces: the second leaves each namespace to the first, and names it', async () => {
    const first = await installed('one', []);
    const second = await installed('two', []);
    expect([await first.holds('a'), await second.holds('a'), await second.holds('b')]).toEqual([true, false, false]);
    expect(await first.holds('b')).toBe(true);
    await clock.advance(15_000);
    expect(await second.holds('b')).toBe(false);
    expect([first.unreadyReason(), second.unreadyReason()]).toEqual([undefined, wordsForAll('one')]);
    expect(second.others[0]).toBe(wordsForAll('one'));
    expect(second.mayWriteUntil('a')).toBe(-Infinity);
  });

  test('for all namespaces: a namespace that the first has not taken stays with the second', async () => {
    const first = await installed('one', []);
    const second = await installed('two', []);
    await second.holds('a');
    await clock.advance(15_000);
    for (let s = 0; s < 300; s += 5) {
      expect([await second.holds('a'), await first.holds('a')]).toEqual([true, false]);
      await clock.advance(5_000);
    }
  });

  test('in a namespace that is being deleted, only the last holder of its Lease works for five minutes', async () => {
    const first = await installed('one', []);
    const second = await installed('two', []);
    expect([await first.holds('a'), await second.holds('a')]).toEqual([true, false]);
    server.asOther().remove(leaseKind, { namespace: 'a', name: namespaceLeaseName });
    const error = new KubeError('Forbidden', 'unable to create new content because it is being terminated');
    const both = async () => {
      await clock.advance(30_000);
      for (const { kube } of [first, second]) kube.fail({ verb: 'create', error });
      return [await first.holds('a'), await second.holds('a')];
    };
    for (let s = 0; s < 300; s += 30) expect(await both()).toEqual([true, false]);
    expect(await both()).toEqual([true, true]);
  });

  test('for some namespaces: the first keeps what both are for, and each works in the others', async () => {
    const first = await installed('one', ['a', 'b']);
    const second = await installed('two', ['b', 'c']);
    expect([await first.holds('a'), await first.holds('b')]).toEqual([true, true]);
    expect([await second.holds('b'), await second.holds('c')]).toEqual([false, true]);
    expect([first.unreadyReason(), second.unreadyReason()]).toEqual([undefined, undefined]);
    expect(second.others).toEqual([words('the namespace b', 'one')]);
  });

  test('for some, then for all: the second works where the first does not, and that is no trouble', async () => {
    await installed('some', ['a']);
    const all = await installed('all', []);
    expect([await all.holds('a'), await all.holds('b')]).toEqual([false, true]);
    expect([all.unreadyReason(), all.others]).toEqual([undefined, [words('the namespace a', 'some')]]);
  });

  test('for all, then for some: the second waits where the first has clusters', async () => {
    const all = await installed('all', []);
    await all.holds('a');
    const some = await installed('some', ['a', 'b']);
    expect([await some.holds('a'), await some.holds('b'), await all.holds('b')]).toEqual([false, true, false]);
    expect(some.others).toEqual([words('the namespace a', 'all')]);
    expect((await installed('idle', ['a'])).unreadyReason()).toBe(words('the namespace a', 'all'));
  });

  test('never write at the same time, and the second takes over a minute after the first has stopped', async () => {
    const ended = new AbortController();
    const first = await installed('one', ['a'], ended.signal);
    const second = await installed('two', ['a']);
    await clock.advance(30_000);
    expect(await second.holds('a')).toBe(false);
    ended.abort();
    const until = first.mayWriteUntil('a');
    for (let s = 0; s < 90 && !(await second.holds('a')); s += 1) await clock.advance(1_000);
    expect(await second.holds('a')).toBe(true);
    expect(clock.now()).toBeGreaterThan(until);
    expect(clock.now() - until).toBeLessThan(20_000);
    expect(second.unreadyReason()).toBeUndefined();
    expect([await first.holds('a'), first.mayWriteUntil('a')]).toEqual([false, -Infinity]);
  });
});

test('the next replica of the same installation works at once', async () => {
  const before = await installed('one', []);
  expect(await before.holds('a')).toBe(true);
  expect(await (await installed('one', [])).holds('a')).toBe(true);
});

test('a Lease is renewed each 30 s, however many passes there are', async () => {
  const leased = await installed('one', ['a']);
  for (let s = 0; s < 60; s += 1) {
    await Promise.all([leased.holds('a'), leased.holds('a')]);
    await clock.advance(1_000);
  }
  expect(leased.kube.writes.length).toBeLessThanOrEqual(3);
});

test('replicas that begin together all work', async () => {
  const all = await Promise.all([installed('one', []), installed('one', []), installed('one', [])]);
  expect(all.map((leased) => leased.unreadyReason())).toEqual([undefined, undefined, undefined]);
});

test('a replica holds only the namespaces of its shares, from the moment when it gets them', async () => {
  const shards = new OwnedShards(clock);
  const leased = await installed('one', ['a', 'b'], stopping.signal, shards);
  shards.keepUntil(clock.now() + 10_000);
  shards.applyTable([shardOf('b')], () => true, {});
  await flushTasks();
  expect(leased.kube.writes.map(({ name }) => name)).toEqual([`b/${namespaceLeaseName}`]);
});

test('with many namespaces, a replica renews five Leases a second, and others wait for two renewals', async () => {
  const leased = await installed('one', []);
  const all = Array.from({ length: 300 }, (_, n) => `n${String(n)}`);
  const passes = async (seconds: number) => {
    for (let s = 0; s < seconds; s += 10) {
      await Promise.all(all.map((namespace) => leased.holds(namespace)));
      await clock.advance(10_000);
    }
    return leased.kube.writes.filter(({ name }) => name.endsWith(namespaceLeaseName)).length;
  };
  expect(await passes(120)).toBe(600);
  const { spec } = await server.get(leaseKind, { namespace: 'n0', name: namespaceLeaseName });
  expect(spec?.leaseDurationSeconds).toBe(120);
});

test('a renewal that shortens the Lease counts also without an answer', async () => {
  const listeners: ShardListener[] = [];
  const leased = await installed('one', [], stopping.signal, { ...unsharded, listen: (one) => listeners.push(one) });
  for (let n = 0; n < 600; n += 1) leased.mayWriteUntil(`n${String(n)}`);
  await leased.holds('a');
  for (const { left } of listeners) left?.((namespace) => namespace !== 'a');
  await clock.advance(121_000);
  leased.kube.fail({ verb: 'patch', error: new KubeError('Timeout', 'no answer'), happens: true });
  await expect(leased.holds('a')).rejects.toThrow('no answer');
  const sentAt = clock.now();
  await clock.advance(40_000);
  expect(leased.mayWriteUntil('a')).toBeLessThan(sentAt + 60_000);
});

test('without an answer the pass fails, and the next one asks again', async () => {
  const leased = await installed('one', ['a']);
  leased.kube.forbid('patch', 'Lease');
  await clock.advance(31_000);
  await expect(leased.holds('a')).rejects.toThrow('cannot patch resource "Lease"');
  expect(leased.unreadyReason()).toContain('the operator cannot hold the Lease for the namespace a: ');
  leased.kube.permit();
  expect([await leased.holds('a'), leased.unreadyReason()]).toEqual([true, undefined]);
});

test.each([
  new KubeError('NotFound', 'create Lease a: namespaces "a" not found'),
  new KubeError(
    'Forbidden',
    'create Lease a: unable to create new content in namespace a because it is being terminated',
  ),
])('where no Lease can be created any more, deletion goes on: $message', async (error) => {
  const leased = await installed('one', []);
  leased.kube.fail({ verb: 'create', error });
  expect(await leased.holds('a')).toBe(true);
  expect(leased.mayWriteUntil('a')).toBeGreaterThan(clock.now() + 30_000);
});

test('the Leases say which installation works where', async () => {
  const leased = await installed('one', []);
  await leased.holds('a');
  const holders = [allNamespacesLease, { namespace: 'a', name: namespaceLeaseName }].map((at) =>
    server.get(leaseKind, at),
  );
  expect((await Promise.all(holders)).map(({ spec }) => spec?.holderIdentity)).toEqual([
    'one/etcd-operator',
    'one/etcd-operator',
  ]);
});

test('a replica that loses a shard while it waits for the Lease for all namespaces leaves the Leases there alone', async () => {
  const shards = new OwnedShards(clock);
  shards.keepUntil(clock.now() + 10_000);
  shards.applyTable([shardOf('a')], () => true, {});
  const leased = await installed('one', [], stopping.signal, shards);
  const asking = leased.holds('a');
  shards.loseAll();
  expect(await asking).toBe(false);
  expect((await server.list(leaseKind, { namespace: 'a' })).items).toEqual([]);
});
