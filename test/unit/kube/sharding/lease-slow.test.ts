// Replicas on a slow API server. Each test also checks that no two are allowed to write in one namespace.
import { beforeEach, describe, expect, test } from '@jest/globals';
import { leaseKind } from '../../../../src/kube/objects.ts';
import {
  disconnected,
  leaseAt,
  noLatency,
  ReplicaSimulation,
  roundTrips,
  shardCounts,
  type Latency,
  type Replica,
} from '../../../support/loop/replicas.ts';
import { seededRandom } from '../../../support/sampling.ts';

let ours: ReplicaSimulation;

beforeEach(() => {
  ours = new ReplicaSimulation();
});

/** Lets time pass, and resolves to the replicas that have lost a shard meanwhile. */
async function losersWithin(ms: number): Promise<readonly string[]> {
  const losers = new Set<string>();
  for (const { shards, identity } of ours.replicas) shards.listen({ left: () => losers.add(identity) });
  await ours.advance(ms);
  return [...losers];
}

/** Gives the next requests of the replica these latencies, and all later ones `afterwards`. */
function delayNext(replica: Replica, latencies: ReturnType<Latency>[], afterwards = noLatency): void {
  replica.line = (isChange) => latencies.shift() ?? afterwards(isChange);
}

/** Delays the next change of the table by this replica, and calls `onSent` when it is sent. */
function delayChange(replica: Replica, ms: number, onSent: () => void): void {
  replica.line = (isChange) => {
    if (!isChange) return [0, 0];
    replica.line = noLatency;
    onSent();
    return [ms, 0];
  };
}

// Reads and heartbeats take turns, so each offset meets one of them.
describe.each([0, 1_000])('%d ms later', (offset) => {
  test.each([3_700, Infinity])('one request that takes %d ms moves nothing', async (ms) => {
    const [a] = await ours.startThree();
    await ours.advance(offset);
    delayNext(a, [[ms, 0]]);
    expect(await losersWithin(15_000)).toEqual([]);
  });

  test('a late answer does not open shards that have moved since', async () => {
    const [a, b] = await ours.startTwo();
    await ours.advance(offset);
    const late = [0, 9_000] as const;
    delayNext(a, [late, late]);
    await ours.advance(4_000);
    a.isAble = false;
    await ours.advance(4_000);
    a.line = disconnected;
    await ours.advance(6_000);
    expect(shardCounts(a, b)).toEqual([0, 240]);
  });
});

describe.each([2_500, 4_500, 7_500])('with round trips of %d ms', (ms) => {
  async function startSlow() {
    const all = await ours.startThree();
    const line = roundTrips(ms, seededRandom(ms));
    for (const replica of all) replica.line = line;
    return all;
  }

  test('each replica keeps its shards open', async () => {
    const all = await startSlow();
    expect([await losersWithin(120_000), shardCounts(...all)]).toEqual([[], [80, 80, 80]]);
  });

  test.each(['freeze', 'stop'] as const)('others get the shards of a replica after its %s', async (end) => {
    const [a, b, c] = await startSlow();
    await ours.advance(10_000);
    a[end]();
    await ours.advance(15_000 + 6 * ms);
    expect([[b, c].flatMap((each) => each.openNamespaces()).length, a.hasEnded]).toEqual([240, end === 'stop']);
  });

  test('a replica starts, and releases the Lease at its end', async () => {
    const a = ours.start('a');
    a.line = roundTrips(ms, seededRandom(ms));
    await ours.advance(6 * ms);
    expect(shardCounts(a)).toEqual([240]);
    a.stop();
    await ours.advance(6 * ms);
    expect((await ours.lease()).spec?.holderIdentity).toBe('');
  });
});

test('a takeover fails if the silent replica has sent a heartbeat meanwhile', async () => {
  const [a, b] = await ours.startTwo();
  b.line = disconnected;
  delayChange(a, 5_000, () => (b.line = noLatency));
  await ours.advance(25_000);
  expect(shardCounts(a, b)).toEqual([120, 120]);
});

test('a heartbeat that arrives after the takeover does not renew the ownership for an older read', async () => {
  const [a, b] = await ours.startTwo();
  // The next request is then a heartbeat.
  await ours.advance(1_000);
  const lost = [Infinity, 0] as const;
  const lateHeartbeat = [6_000, 0] as const;
  const lateRead = [0, 9_000] as const;
  delayNext(a, [[0, 9_500], lost, lost, lost, lateHeartbeat, lateRead], disconnected);
  await ours.advance(21_000);
  expect(shardCounts(a, b)).toEqual([0, 240]);
});

test('shards stay closed while their handover can still arrive', async () => {
  const [a, b] = await ours.startTwo();
  b.isAble = false;
  delayChange(b, 15_000, () => {
    b.isAble = true;
    b.line = (isChange) => [isChange ? Infinity : 0, 0];
  });
  await ours.advance(14_000);
  expect(shardCounts(a, b)).toEqual([120, 0]);
});

test('a handover that has timed out fails once its shards are open again', async () => {
  const [a, b] = await ours.startTwo();
  b.isAble = false;
  delayChange(b, 15_000, () => (b.isAble = true));
  expect([await losersWithin(20_000), shardCounts(a, b)]).toEqual([[], [120, 120]]);
});

test.each([
  ['has been deleted', async () => ours.server.asOther().remove(leaseKind, leaseAt)],
  ['has no table', () => ours.server.asOther().patch(leaseKind, leaseAt, { spec: { holderIdentity: 'old' } })],
])('heartbeats do not extend the ownership if the Lease %s', async (_, edit) => {
  const [a, b] = await ours.startTwo();
  const [namespace = ''] = a.openNamespaces();
  // While it waits for its takeover, a does not poll.
  b.freeze();
  delayChange(a, Infinity, () => undefined);
  await ours.advance(15_000);
  await edit();
  const until = a.shards.mayWriteUntil(namespace);
  await ours.advance(5_000);
  expect([a.shards.isOpen(namespace), a.shards.mayWriteUntil(namespace)]).toEqual([true, until]);
});
