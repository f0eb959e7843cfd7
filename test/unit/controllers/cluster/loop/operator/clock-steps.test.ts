// Corrections of the operator's time of day neither restart what it times in memory, nor make that expire early.
import { describe, expect, test } from '@jest/globals';
import { ClusterMemory } from '../../../../../../src/controllers/cluster/memory.ts';
import type { Observed } from '../../../../../../src/controllers/cluster/observed/observed.ts';
import { KubeError } from '../../../../../../src/errors.ts';
import { kubeReads } from '../../../../../support/builders/kube-reads.ts';
import { now, observed } from '../../../../../support/builders/observed.ts';
import { DifferingClocks } from '../../../../../support/loop/differing-clocks.ts';
import { createSettled } from '../../../../../support/loop/lifecycle.ts';
import { reconcileUntil, untilSettled } from '../../../../../support/loop/loop-end.ts';
import { at, TestEnv, TestOperator } from '../../../../../support/loop/loop.ts';
import { SteppingClock } from '../../../../../support/loop/stepping-clock.ts';

const key = `${at.namespace}/${at.name}`;
const steps = [8_000, -8_000, 50_000, 600_000, -600_000];

describe('a member that stays down', () => {
  /** After how many seconds it is removed, or 200 if not. `errorOf`: that of the clock, by the seconds since the crash. */
  async function removedAfter(
    errorOf: (seconds: number) => number,
    { stepsInReconcile = false, serversDiffer = false } = {},
  ) {
    const env = new TestEnv();
    await createSettled(env, { size: 3, recovery: { replaceAfter: '1m' } });
    // Otherwise a step back would lead to a time at which the CAs are not valid yet, and a new Pod would wait.
    env.now += 3_600_000;
    const names = async () => ((await env.cluster()).status?.members ?? []).map(({ name }) => name);
    const { leader } = { ...(await env.cluster()).status };
    const [down = ''] = (await names()).filter((name) => name !== leader);
    const crashedAt = env.now;
    const seconds = () => (env.now - crashedAt) / 1000;
    const clock = new SteppingClock(env);
    const step = () => void (clock.errorMs = errorOf(seconds()));
    // The operator takes its client for each call to etcd, which is after the start of an observation.
    const etcd = () => {
      step();
      return env.etcd;
    };
    const servers = serversDiffer ? new DifferingClocks(env) : undefined;
    const operator = new TestOperator(env, undefined, {
      clock: servers?.operatorClock ?? clock,
      ...(stepsInReconcile && { etcd }),
    });
    env.kubelet.crash(down, { message: 'killed', exitCode: 137 });
    await reconcileUntil(env, operator, async () => {
      if (!stepsInReconcile) step();
      servers?.respond();
      return seconds() >= 200 || !(await names()).includes(down);
    });
    expect(operator.errors).toEqual([]);
    return seconds();
  }

  let usual: Promise<number> | undefined;
  const withoutSteps = () => (usual ??= removedAfter(() => 0));
  const flapping = (ms: number) => (seconds: number) => (seconds % 22 < 11 ? 0 : ms);

  test.each([8_000, -600_000])('is replaced on time while the clock steps by %i ms and back', async (ms) => {
    expect(await removedAfter(flapping(ms))).toBe(await withoutSteps());
  });

  test('is replaced on time beside API servers whose clocks differ', async () => {
    expect(await removedAfter(() => 0, { serversDiffer: true })).toBe(await withoutSteps());
  });

  test('is not replaced early after a step ahead', async () => {
    expect(await removedAfter((seconds) => (seconds < 20 ? 0 : 50_000))).toBe(await withoutSteps());
  });

  test('is replaced on time if the steps come in the middle of reconciles', async () => {
    expect(await removedAfter(flapping(600_000), { stepsInReconcile: true })).toBe(await withoutSteps());
  });
});

test('a step ends the idle period, because a window can be open now', async () => {
  const env = new TestEnv();
  await createSettled(env, { size: 1 });
  const clock = new SteppingClock(env);
  const operator = new TestOperator(env, undefined, { clock, hears: true });
  await untilSettled(env, operator);
  await operator.pass();
  const isIdle = () =>
    operator.memory.beginHealthProbe(key, operator.memory.synchronize(key, clock).now()) !== undefined;
  expect(isIdle()).toBe(true);
  clock.errorMs = -8_000;
  expect(isIdle()).toBe(false);
});

test.each(steps)('after a step of %i ms, the memory is as if the clock had always had that time', (ms) => {
  /** An observation with each time that the next one carries over. */
  const observedAt = (time: number): Observed => ({
    ...observed(),
    now: time,
    comparison: { since: time - 1, at: time, reasons: [], hashes: {} },
    hashCompaction: { revision: 1, at: time, attempt: 1, finishedBefore: {} },
    compaction: { at: time, head: { revision: 1, since: time - 1 } },
    wal: {
      at: time,
      raftIndex: 1,
      members: {
        a: { at: time, containerID: '', writtenBytes: 0, raftSnapshots: 0, retainedBytes: 0, purgeLagBytes: 0 },
      },
    },
    endpoints: { present: [], missing: [], deniedAt: time },
    networkPolicy: { at: time, refusedAt: time - 1 },
    restoreProgress: { pods: [], nextReadAt: time + 1 },
  });
  const remembered = (errorBeforeMs: number) => {
    const clock = new SteppingClock({ now });
    const memory = new ClusterMemory(() => true);
    clock.errorMs = errorBeforeMs;
    const o = observedAt(memory.synchronize(key, clock).now());
    const error = new KubeError('Forbidden', 'exceeded quota');
    const step = { kind: 'CreateImagePod', member: 'b', pod: {} } as const;
    const attempts = memory.attemptsOf(key);
    memory.recordObservation(key, { observed: o, reads: kubeReads(), asked: [] });
    memory.recordAct(key, o, [{ kind: 'MoveLeader', member: 'b', memberID: 'b1', via: 'a' }]);
    attempts.recordStep({ o, reason: 'PullingImages' }, step, { error });
    attempts.recordFailure({ reason: 'PullingImages', at: o.now }, error);
    attempts.recordExecutedSteps(o.now, [step]);
    clock.errorMs = ms;
    const time = memory.synchronize(key, clock).now();
    const { earlier, last, refusals } = memory.beginObservation(key, time);
    return {
      earlier,
      last,
      refusals,
      repeats: attempts.repeatsOf(time, [step]),
      failingMs: attempts.recordFailure({ reason: 'PullingImages', at: time }, error),
    };
  };
  expect(remembered(0)).toEqual(remembered(ms));
});
