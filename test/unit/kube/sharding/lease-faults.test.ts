// Seeded histories of replicas that start, end, are killed, frozen and cut off, with requests that arrive late, beside older operators.
// Never are two allowed to write in one namespace. When the faults end, each namespace has a replica, and nothing moves any more.
import { expect, test } from '@jest/globals';
import {
  disconnected,
  noLatency,
  ReplicaSimulation,
  type Latency,
  type Replica,
} from '../../../support/loop/replicas.ts';
import { seededRandom } from '../../../support/sampling.ts';

test.each(Array.from({ length: 8 }, (_, seed) => seed))(
  'seed %d',
  async (seed) => {
    const draw = seededRandom(seed);
    const upTo = (most: number) => Math.floor(draw() * most);
    const ours = new ReplicaSimulation();
    const alive = new Set<Replica>();
    const start = () => alive.add(ours.start(`replica-${String(ours.replicas.length)}`));
    const slow: Latency = () => (draw() < 0.2 ? [upTo(9_000), upTo(4_000)] : [upTo(400), upTo(400)]);
    const events: readonly ((replica: Replica) => unknown)[] = [
      () => alive.size < 5 && start(),
      () => alive.size < 5 && start(),
      (replica) => alive.delete(replica) && replica.stop(),
      (replica) => alive.delete(replica) && replica.freeze(),
      (replica) => replica.freeze(upTo(25_000)),
      (replica) => (replica.line = [disconnected, slow, slow][upTo(3)] ?? noLatency),
      (replica) => (replica.line = noLatency),
      (replica) => (replica.isAble = !replica.isAble),
      () => ours.clusters.set(upTo(240), upTo(100)),
      () => (ours.older.length < 2 ? ours.startOlder(`old-${String(ours.older.length)}`) : ours.older[0]?.stop()),
    ];
    for (let step = 0; step < 40; step += 1) {
      if (alive.size === 0) start();
      for (const replica of alive)
        for (const namespace of replica.openNamespaces()) if (draw() < 0.05) replica.pass(namespace, upTo(10_000));
      const replica = [...alive][upTo(alive.size)];
      if (replica !== undefined) await events[upTo(events.length)]?.(replica);
      await ours.advance(upTo(6_000));
    }
    start();
    for (const replica of ours.replicas) Object.assign(replica, { line: noLatency, isAble: true });
    for (const older of ours.older) await older.stop();
    await ours.advance(60_000);
    const open = () => [...alive].map((replica) => replica.openNamespaces());
    const settled = open();
    await ours.advance(10_000);
    expect([settled.flat().length, open()]).toEqual([240, settled]);
  },
  60_000,
);
