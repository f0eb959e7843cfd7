// 1,000 clusters are spread over more replicas. A cluster is without a replica from when its shard closes until its
// first reconcile at the next owner.
import { expect, test } from '@jest/globals';
import { shardOf } from '../../../../src/kube/sharding/shard-table.ts';
import { ReplicaSimulation, roundTrips, type Replica } from '../../../support/loop/replicas.ts';
import { seededRandom } from '../../../support/sampling.ts';

const fleet = Array.from({ length: 1_000 }, (_, n) => `tenant-${String(n)}`);

/** Gives the replica a queue of first reconciles. Returns a function that counts its clusters, and then runs some. */
function withQueue(replica: Replica): (reconciles: number) => number {
  let waiting: string[] = [];
  let served = fleet.filter((namespace) => replica.shards.isOpen(namespace));
  replica.isCatchingUp = () => waiting.length > 0;
  replica.shards.listen({
    opened: (among) =>
      waiting.push(...fleet.filter((each) => among(each) && !served.includes(each) && !waiting.includes(each))),
    left(among) {
      waiting = waiting.filter((namespace) => !among(namespace));
      served = served.filter((namespace) => !among(namespace));
    },
  });
  return (reconciles) => {
    const { length } = served.filter((namespace) => replica.shards.isOpen(namespace));
    served.push(...waiting.splice(0, reconciles));
    return length;
  };
}

test.each([
  { from: 1, to: 3, perSecond: 20, roundTripMs: 20 },
  { from: 1, to: 3, perSecond: 2, roundTripMs: 20 },
  { from: 1, to: 3, perSecond: 5, roundTripMs: 4_500 },
  { from: 1, to: 7, perSecond: 5, roundTripMs: 20 },
  { from: 3, to: 6, perSecond: 5, roundTripMs: 1_000 },
])(
  'from $from to $to replicas with $perSecond reconciles a second and round trips of $roundTripMs ms, at most 100 wait',
  async ({ from, to, perSecond, roundTripMs }) => {
    const ours = new ReplicaSimulation();
    const scaleTo = (count: number): void => {
      while (ours.replicas.length < count) ours.start(`replica-${String(ours.replicas.length)}`);
    };
    scaleTo(from);
    await ours.advance(20_000);
    for (const [shard, { length }] of Map.groupBy(fleet, shardOf)) ours.clusters.set(shard, length);
    scaleTo(to);
    const line = roundTrips(roundTripMs, seededRandom(1));
    for (const replica of ours.replicas) replica.line = line;
    const queues = ours.replicas.map(withQueue);
    let mostWaiting = 0;
    let isSpread = false;
    for (let seconds = 0; seconds < 600 && !isSpread; seconds += 1) {
      await ours.advance(1_000);
      const served = queues.map((run) => run(perSecond));
      const waiting = fleet.length - served.reduce((sum, each) => sum + each);
      mostWaiting = Math.max(mostWaiting, waiting);
      isSpread = waiting === 0 && Math.max(...served) <= (1.2 * fleet.length) / to;
    }
    expect(mostWaiting).toBeLessThanOrEqual(100);
    expect(isSpread).toBe(true);
  },
  60_000,
);
