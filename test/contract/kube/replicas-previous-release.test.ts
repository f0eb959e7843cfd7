/**
 * Simulated replicas of this version and of the previous release, whose code comes from its commit, share one Lease.
 * Each test also checks that no two are allowed to write in one namespace.
 *
 * @level full
 */
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { allShards } from '../../../src/kube/sharding/shard-table.ts';
import { checkout } from '../../../tools/build/catalog.mjs';
import { extractFromRelease } from '../../support/e2e/earlier-release.ts';
import { runReplicaFaults } from '../../support/loop/replica-faults.ts';
import { currentVersion, ReplicaSimulation, shardCounts, type ShardingVersion } from '../../support/loop/replicas.ts';

let folder: string;
let previous: ShardingVersion;

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'previous-release-'));
  const src = await extractFromRelease('src', folder);
  // The old code recognizes the errors of the fake API server by their class.
  await writeFile(join(src, 'errors.ts'), `export * from ${JSON.stringify(join(checkout, 'src/errors.ts'))};`);
  const { joinSharding } = await import(join(src, 'kube/sharding/lease.ts'));
  const { OwnedShards } = await import(join(src, 'kube/sharding/owned-shards.ts'));
  const { leaseDeadlineMs } = await import(join(src, 'kube/sharding/held-lease.ts'));
  previous = { joinSharding, OwnedShards, deadlineMs: leaseDeadlineMs };
});

afterAll(() => rm(folder, { recursive: true }));

test('in an upgrade and a rollback, both versions share the clusters, and then hand all over', async () => {
  const ours = new ReplicaSimulation();
  for (const shard of allShards) ours.clusters.set(shard, 1);
  let last = ours.start('old', previous);
  await ours.advance(300);
  for (const [identity, version] of Object.entries({ upgraded: currentVersion, back: previous })) {
    const next = ours.start(identity, version);
    await ours.advance(60_000);
    expect(shardCounts(last, next)).toEqual([120, 120]);
    last.stop();
    await ours.advance(1_100);
    expect([shardCounts(last, next), last.errors]).toEqual([[0, 240], []]);
    last = next;
  }
});

test.each(Array.from({ length: 40 }, (_, seed) => seed))('random faults, seed %d', async (seed) => {
  const { settled, later } = await runReplicaFaults(seed, [previous, currentVersion]);
  expect([settled.flat().length, later]).toEqual([240, settled]);
});
