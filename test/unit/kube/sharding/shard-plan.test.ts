// Who should have which share, and how the Lease says it.
import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { planShards, type Replica } from '../../../../src/kube/sharding/shard-plan.ts';
import {
  allShards,
  noOwner,
  shardOf,
  shardsOwnedBy,
  parseHeartbeats,
  parseShardTable,
  heartbeatAnnotations,
  shardTableAnnotations,
} from '../../../../src/kube/sharding/shard-table.ts';

const replica = (identity: string, more: Partial<Replica> = {}): Replica => ({
  identity,
  state: 'Working',
  servedShards: allShards.length,
  silentMs: 0,
  knownMs: 60_000,
  ...more,
});

const among = (...identities: readonly string[]) => allShards.map((n) => identities[n % identities.length] ?? noOwner);

const planned = (me: string, owners: readonly string[], replicas: readonly Replica[], clusters: number[] = []) =>
  planShards({
    me,
    table: { leader: 'a', owners },
    replicas,
    clustersIn: (shard) => clusters[shard] ?? 0,
    hasJustGiven: false,
  });

/** Each replica in turn, until nothing moves. */
function settled(before: readonly string[], identities: readonly string[], clusters: number[] = []) {
  const replicas = identities.map((identity) => replica(identity));
  let owners = before;
  for (let round = 0; round < 200; round += 1) {
    const next = identities.reduce((now, me) => planned(me, now, replicas, clusters).owners, owners);
    if (next.join() === owners.join()) return owners;
    owners = next;
  }
  throw new Error('shares move for ever');
}

const clustersOf = (owners: readonly string[], identity: string, clusters: number[]): number =>
  shardsOwnedBy(owners, identity).reduce((sum, shard) => sum + (clusters[shard] ?? 0), 0);

describe('a decides, and a, b and c have a third each', () => {
  const cases: readonly (readonly [string, Partial<Replica>, Partial<Replica>, Partial<Replica>, number[]])[] = [
    ['nothing moves', {}, {}, {}, [80, 80, 80]],
    ['a keeps its shares after a slow read', { silentMs: 6_000 }, {}, {}, [80, 80, 80]],
    ['b keeps its shares for 13 s of silence', {}, { silentMs: 12_999 }, {}, [80, 80, 80]],
    ['and not longer', {}, { silentMs: 13_000 }, {}, [120, 0, 120]],
    ['c gets none of them if it is silent, too', {}, { silentMs: 13_000 }, { silentMs: 6_000 }, [160, 0, 80]],
    ['or if it has just started', {}, { silentMs: 13_000 }, { knownMs: 10_000 }, [160, 0, 80]],
    ['a takes nothing from b, which ends', {}, { state: 'Ending' }, {}, [80, 80, 80]],
    ['a ends', { state: 'Ending' }, {}, {}, [0, 120, 120]],
    ['a ends, and b is unable to work', { state: 'Ending' }, { state: 'Unable' }, {}, [0, 80, 160]],
    ['all end', { state: 'Ending' }, { state: 'Ending' }, { state: 'Ending' }, [0, 80, 80]],
    ['a is unable to work', { state: 'Unable' }, {}, {}, [0, 120, 120]],
    ['all are unable to work', { state: 'Unable' }, { state: 'Unable' }, { state: 'Unable' }, [80, 80, 80]],
  ];
  test.each(cases)('%s', (_, a, b, c, expected) => {
    const { owners } = planned('a', among('a', 'b', 'c'), [replica('a', a), replica('b', b), replica('c', c)]);
    expect(['a', 'b', 'c'].map((identity) => shardsOwnedBy(owners, identity).length)).toEqual(expected);
  });
});

test('three namespaces with 100 clusters each get a replica each', () => {
  const clusters = [100, 100, 100];
  const owners = settled(among('a'), ['a', 'b', 'c'], clusters);
  expect(['a', 'b', 'c'].map((identity) => clustersOf(owners, identity, clusters))).toEqual([100, 100, 100]);
});

test('a second replica gets half of a few clusters, and the other half stays', () => {
  const clusters = Array.from({ length: 8 }, () => 1);
  const owners = settled(among('a'), ['a', 'b'], clusters);
  expect([clustersOf(owners, 'a', clusters), shardsOwnedBy(owners, 'a').length]).toEqual([4, 120]);
});

test.each([
  [4, [904, 28, 28]],
  [10, [1_000, 700, 700]],
])('a replica with %d clusters in each share gives them away in steps, unless it has too many', (each, expected) => {
  const clusters = allShards.map(() => each);
  const identities = ['a', 'b', 'c'];
  const { owners } = planned(
    'a',
    among('a'),
    identities.map((identity) => replica(identity)),
    clusters,
  );
  expect(identities.map((identity) => clustersOf(owners, identity, clusters))).toEqual(expected);
});

test.each<readonly [string, Partial<Replica>, boolean]>([
  ['serves all its shares', { servedShards: 60 }, true],
  ['has not seen its last shares', { servedShards: 50 }, false],
  ['is unable to work', { state: 'Unable', servedShards: 0 }, true],
])('whether a gives clusters away while b %s', (_, b, gives) => {
  const before = among('a', 'a', 'a', 'b');
  const replicas = [replica('a', { servedShards: 0 }), replica('b', b), replica('c')];
  expect(
    planned(
      'a',
      before,
      replicas,
      allShards.map(() => 1),
    ).owners.includes('c'),
  ).toBe(gives);
});

test('a replica with one large namespace does not hold up the handovers of others', () => {
  const clusters = allShards.map((shard) => (shard === 0 ? 300 : 1));
  const owners = settled(among('b').with(0, 'a'), ['a', 'b', 'c'], clusters);
  expect(clustersOf(owners, 'c', clusters)).toBeGreaterThan(50);
});

test('ten new clusters move nothing', () => {
  expect(settled(among('a', 'b'), ['a', 'b'], [5, 0, 5])).toEqual(among('a', 'b'));
});

test.each([2, 3, 7, 10, 20])('10,000 namespaces on %d replicas are even, and one more moves only its part', (n) => {
  const clusters: number[] = [];
  for (let i = 0; i < 10_000; i += 1) {
    const shard = shardOf(`tenant-${String(i)}`);
    clusters[shard] = (clusters[shard] ?? 0) + 1;
  }
  const identities = Array.from({ length: n }, (_, i) => `r${String(i)}`);
  const before = settled(among('r0'), identities, clusters);
  const most = Math.max(...identities.map((identity) => clustersOf(before, identity, clusters)));
  expect(most).toBeLessThan((1.2 * 10_000) / n);
  const after = settled(before, [...identities, 'new'], clusters);
  expect(clustersOf(after, 'new', clusters)).toBeGreaterThan((0.7 * 10_000) / (n + 1));
  expect(allShards.filter((shard) => before[shard] !== after[shard]).length).toBeLessThan((1.2 * 240) / (n + 1));
});

test('with any clusters and any table, shares come to rest, and each has a replica', async () => {
  const perShard = (value: fc.Arbitrary<number>) =>
    fc.array(value, { minLength: allShards.length, maxLength: allShards.length });
  // Skewed: most shards have no cluster and a few have hundreds, and the first replicas own the most.
  const fraction = fc.nat(9_999).map((n) => n / 10_000);
  const anyClusterCounts = perShard(fraction.map((x) => Math.floor(x ** 30 * 300)));
  const anyOwners = perShard(fraction.map((x) => Math.floor(x ** 2 * 6)));
  const property = fc.property(
    fc.integer({ min: 1, max: 5 }),
    anyClusterCounts,
    anyOwners,
    (replicas, clusters, owners) => {
      const identities = ['a', 'b', 'c', 'd', 'e'].slice(0, replicas);
      const before = owners.map((index) => identities[index] ?? noOwner);
      expect(settled(before, identities, clusters)).not.toContain(noOwner);
    },
  );
  await fc.assert(property, { seed: 1, numRuns: 100 });
});

describe('the Lease', () => {
  const leaseWith = (written: Readonly<Record<string, string | null>>, holderIdentity = 'a') => ({
    metadata: { annotations: Object.fromEntries(Object.entries(written).map(([name, text]) => [name, text ?? ''])) },
    spec: { holderIdentity },
  });
  const table = { leader: 'a', owners: among('a', 'b', noOwner), handoverState: { 'prod/shop': { down: 1 } } };
  const sign = { identity: 'a'.repeat(260), count: 7, servedShards: 3, state: 'Working' } as const;

  test('has the same share for a namespace in each version', () => {
    expect(['default', 'prod', 'tenant-1'].map(shardOf)).toEqual([44, 144, 150]);
  });

  test('gives back what was written', () => {
    const lease = leaseWith({ ...shardTableAnnotations(table), ...heartbeatAnnotations(sign), other: '{}' });
    expect([parseShardTable(lease), parseHeartbeats(lease)]).toEqual([table, [sign]]);
  });

  test.each(['old', ''])('has no table while "%s" holds it', (holder) => {
    expect(parseShardTable(leaseWith(shardTableAnnotations(table), holder))).toBeUndefined();
  });

  test('can be read after any damage', async () => {
    const token = /(\[[^\]]*]|"\w*"|\d+)/;
    const replacement = fc.constantFrom('', 'null', '[]', '{}', '"', '7', ',', '"x"');
    const maybeReplaced = (part: string) =>
      fc.oneof(
        { withCrossShrink: true },
        { weight: 17, arbitrary: fc.constant(part) },
        { weight: 3, arbitrary: replacement },
      );
    // `split` puts the tokens at the odd indexes.
    const damaged = (text: string) =>
      fc
        .tuple(...text.split(token).map((part, index) => (index % 2 === 1 ? maybeReplaced(part) : fc.constant(part))))
        .map((parts) => parts.join(''));
    const written = Object.entries({ ...shardTableAnnotations(table), ...heartbeatAnnotations(sign) });
    const anyAnnotations = fc.record(Object.fromEntries(written.map(([name, text]) => [name, damaged(text ?? '')])));
    const property = fc.property(anyAnnotations, (annotations) => {
      const lease = leaseWith(annotations);
      expect(parseShardTable(lease)?.owners ?? allShards).toHaveLength(240);
      expect(parseHeartbeats(lease).every(({ identity }) => identity === sign.identity)).toBe(true);
    });
    await fc.assert(property, { seed: 2, numRuns: 500 });
  });
});

test('the handover state has the name in the Lease that replicas of the previous release read', () => {
  const handoverState = { 'prod/shop': { down: 1 } };
  const written = shardTableAnnotations({ leader: 'a', owners: among('a'), handoverState });
  expect(JSON.parse(written['etcdoperator.dev/shares'] ?? '').notes).toEqual(handoverState);
});
