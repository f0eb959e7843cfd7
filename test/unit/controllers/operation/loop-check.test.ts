// A CheckPerformance in the whole loop against fakes. The test plays the agent.
import { expect, test } from '@jest/globals';
import { taskVariable } from '../../../../src/agent/protocol/task.ts';
import { etcdOperations } from '../../../../src/crd/kinds.ts';
import { KubeError } from '../../../../src/errors.ts';
import { checkKeyPrefix } from '../../../../src/etcd/check-keys.ts';
import { nodeKind, podKind, type Pod } from '../../../../src/kube/objects.ts';
import {
  answeredState,
  exitedState,
  withContainerStates,
  runningState,
  type ContainerState,
} from '../../../support/builders/agent-pods.ts';
import { goodMeasurements } from '../../../support/builders/checks.ts';
import { listAll, editSpec, createSettled } from '../../../support/loop/lifecycle.ts';
import { expectCompleteCluster, untilSettled, reconcileUntil } from '../../../support/loop/loop-end.ts';
import { at, TestEnv, TestOperator, stopAtWrite, type WriteInterceptor } from '../../../support/loop/loop.ts';
import {
  createOperation,
  withOperations,
  operationOf,
  OperationControllerHarness,
} from '../../../support/loop/operations.ts';
import { sampleOf } from '../../../support/sampling.ts';

const isAgent = ({ metadata }: Pod): boolean => metadata?.labels?.['app.kubernetes.io/name'] === 'etcd-check';

class Tested {
  readonly env = new TestEnv();
  readonly evicted: string[] = [];
  /** How each agent ends, after its minute. Undefined: it goes on. */
  end: ContainerState | undefined = answeredState({ ok: true, measured: goodMeasurements });
  #process = this.#processWith((_, go) => go());
  readonly #began = new Map<string, number>();
  #written = 0;

  static async asked(check?: object): Promise<Tested> {
    const tested = new Tested();
    const { env } = tested;
    await createSettled(env, { size: 3 });
    // The fake kubelet runs only members.
    await env.others.create(nodeKind, { metadata: { name: 'other' } });
    await env.kubelet.loseNode('other');
    const containers = [{ name: 'operator', image: 'example.com/etcd-operator:1' }];
    await env.others.create(podKind, {
      metadata: { namespace: 'operators', name: 'op' },
      spec: { containers, nodeName: 'other' },
    });
    env.admit = (kind, object) =>
      kind.kind === 'Pod' && isAgent(Object(object))
        ? { ...object, spec: { ...Object(object).spec, nodeName: 'other' } }
        : object;
    await createOperation(env, 'test', {
      type: 'CheckPerformance',
      ...(check && { check: { writesPerSecond: 150, duration: '1m', ...check } }),
    });
    return tested;
  }

  #processWith(around: WriteInterceptor) {
    const noting: WriteInterceptor = (write, go) =>
      around(write, async () => {
        const answer = await go();
        if (write === 'evict Pod') this.evicted.push(write);
        return answer;
      });
    const operations = new OperationControllerHarness(this.env, noting);
    const whole = withOperations(new TestOperator(this.env, noting), operations);
    return { pass: () => whole.pass(), isStopped: () => whole.isStopped || operations.errors.length > 0 };
  }

  restart(around: WriteInterceptor = (_, go) => go()): void {
    this.#process = this.#processWith(around);
  }

  get isStopped(): boolean {
    return this.#process.isStopped();
  }

  async pass(): Promise<void> {
    await this.#process.pass();
    const agents = await this.agents();
    expect(agents.length).toBeLessThanOrEqual(1);
    for (const agent of agents) await this.#run(agent);
  }

  async #run(agent: Pod): Promise<void> {
    const { env } = this;
    const { name = '', uid = '', deletionTimestamp } = agent.metadata ?? {};
    if (deletionTimestamp !== undefined) return env.others.remove(podKind, { ...at, name });
    expect((await env.cluster()).status?.check).toBeDefined();
    const began = this.#began.get(uid) ?? env.now;
    this.#began.set(uid, began);
    const elapsedMs = env.now - began;
    const state = (elapsedMs >= 60_000 && this.end) || runningState;
    const patch = { metadata: {}, status: withContainerStates(agent, 'Running', { agent: state }).status };
    await env.others.patch(podKind, { ...at, name }, patch, 'status');
    env.others.writeLog(
      { ...at, name },
      'agent',
      `${JSON.stringify({ check: { elapsedMs: elapsedMs + 1, acknowledged: 1 } })}\n`,
    );
    if (state === runningState)
      await env.etcd.write(this.#member(), `${checkKeyPrefix}${(this.#written += 1)}`).catch(() => undefined);
  }

  #member() {
    const [host = ''] = this.env.etcd.truth().serving;
    return { host, serverName: host };
  }

  agents = async () => (await listAll(this.env, podKind)).filter(isAgent);
  keys = async () => this.env.etcd.countCheckKeys(this.#member());
  status = async (name = 'test') => (await operationOf(this.env, name))?.status;
  untilWriting = () =>
    reconcileUntil(this.env, this, async () => (await this.status())?.check?.writingTime !== undefined);
  untilEnd = (name = 'test') =>
    reconcileUntil(this.env, this, async () => (await this.status(name))?.result !== undefined);

  async expectClean(): Promise<void> {
    expect(await this.keys()).toBe(0);
    expect((await this.env.cluster()).status?.check).toBeUndefined();
    await untilSettled(this.env, this);
    await expectCompleteCluster(this.env, 3);
  }
}

test('the result is one sentence, and the operation is complete only when no key is left', async () => {
  const tested = await Tested.asked();
  await tested.untilWriting();
  const [agent] = await tested.agents();
  const task = JSON.parse(agent?.spec?.containers[0]?.env?.find(({ name }) => name === taskVariable)?.value ?? '');
  expect(task).toMatchObject({ kind: 'Check', writesPerSecond: 150, durationMs: 60_000, holdsMembers: false });
  expect(await tested.keys()).toBeGreaterThan(0);
  await tested.untilEnd();
  expect(await tested.status()).toMatchObject({
    result: 'Succeeded',
    message: '150 writes a second. p99 12 ms, longest gap 0.5 s, no acknowledged write lost.',
    check: { verdict: 'Good', acknowledged: 9_000 },
  });
  expect(tested.evicted).toEqual([]);
  await tested.expectClean();
});

function* countFromOne(): Generator<number> {
  for (let count = 1; ; count += 1) yield count;
}

test.each(['before', 'after'] as const)(
  'each fault happens once, wherever the operator is killed %s a write',
  async (when) => {
    for (const write of sampleOf(countFromOne())) {
      const tested = await Tested.asked({ faults: ['StopLeader', 'KillLeader'] });
      tested.restart(stopAtWrite(write, when));
      await tested.untilEnd();
      const { isStopped } = tested;
      tested.restart();
      await tested.untilEnd();
      expect((await tested.status())?.check).toMatchObject({
        verdict: 'Good',
        faults: [{ type: 'StopLeader' }, { type: 'KillLeader' }],
      });
      expect(tested.evicted).toHaveLength(2);
      await tested.expectClean();
      if (!isStopped) break;
    }
  },
  600_000,
);

test.each([
  ['is killed', exitedState(137), 'Unclear'],
  ['misses a write', answeredState({ ok: true, measured: { ...goodMeasurements, lost: 1 } }), 'WritesLost'],
])('the operation fails and no key stays if the agent %s', async (_, end, verdict) => {
  const tested = await Tested.asked();
  tested.end = end;
  await tested.untilEnd();
  const { result, check, conditions } = (await tested.status()) ?? {};
  expect([result, check?.verdict, conditions?.find(({ type }) => type === 'Ready')?.status]).toEqual([
    'Failed',
    verdict,
    'False',
  ]);
  await tested.expectClean();
});

test('after the agent ran out of memory, the advice names the limit to raise', async () => {
  const tested = await Tested.asked();
  tested.end = { terminated: { exitCode: 137, reason: 'OOMKilled' } };
  await tested.untilEnd();
  expect((await tested.status())?.check).toMatchObject({
    verdict: 'Unclear',
    advice: expect.stringContaining('spec.backup.agent.resources'),
  });
});

test.each([
  ['nothing', '', '500m'],
  ['a LimitRange', '500m', '100m'],
])('if %s refuses half a core, the agent requests what it can get', async (_, refused, cpu) => {
  const tested = await Tested.asked();
  const { env } = tested;
  const { admit } = env;
  const cpuOf = (pod: Pod | undefined) => pod?.spec?.containers[0]?.resources?.requests?.['cpu'];
  env.admit = (kind, object) => {
    if (isAgent(Object(object)) && cpuOf(Object(object)) === refused)
      throw new KubeError('Invalid', 'must be less than or equal to cpu limit of 200m');
    return admit(kind, object);
  };
  await reconcileUntil(env, tested, async () => (await tested.agents()).length > 0);
  expect((await tested.agents()).map(cpuOf)).toEqual([cpu]);
});

test('a fault that the operator has not seen end in time does not count, and the result names it', async () => {
  const tested = await Tested.asked({ faults: ['StopLeader'] });
  await reconcileUntil(tested.env, tested, () => Promise.resolve(tested.evicted.length > 0));
  tested.env.now += 60_000;
  await tested.untilEnd();
  expect((await tested.status())?.check).toMatchObject({
    verdict: 'Unclear',
    advice: expect.stringMatching(/^The operator has begun StopLeader at shop-/),
  });
});

test.each([
  [{ size: 0 }, { size: 3 }, 'ClusterHibernated'],
  [{ paused: true }, { paused: false }, 'Paused'],
])('after %j, the status says what the keys wait for', async (stop, resume, reason) => {
  const tested = await Tested.asked();
  await tested.untilWriting();
  await editSpec(tested.env, stop);
  await tested.pass();
  for (const { metadata } of await tested.agents())
    tested.env.others.remove(podKind, { ...at, name: metadata?.name ?? '' });
  await reconcileUntil(tested.env, tested, async () => (await tested.status())?.check?.verdict !== undefined);
  expect((await tested.status())?.conditions?.[0]?.reason).toBe(reason);
  await editSpec(tested.env, resume);
  await tested.untilEnd();
  await tested.expectClean();
});

test('an agent that is deleted does not come again', async () => {
  const tested = await Tested.asked();
  await tested.untilWriting();
  for (const { metadata } of await tested.agents())
    tested.env.others.remove(podKind, { ...at, name: metadata?.name ?? '' });
  await tested.untilEnd();
  expect((await tested.status())?.check?.verdict).toBe('Unclear');
  await tested.expectClean();
});

test('the keys of a deleted operation go when its agent has ended, and not before', async () => {
  const tested = await Tested.asked();
  await tested.untilWriting();
  const { env } = tested;
  await env.others.delete(
    etcdOperations,
    { ...at, name: 'test' },
    (await operationOf(env, 'test'))?.metadata?.uid ?? '',
  );
  await reconcileUntil(env, tested, async () => (await env.cluster()).status?.check === undefined);
  await tested.expectClean();
});

test('a second test waits for the first', async () => {
  const tested = await Tested.asked();
  await createOperation(tested.env, 'second', { type: 'CheckPerformance' });
  await tested.untilEnd();
  expect((await tested.status('second'))?.check).toBeUndefined();
  await tested.untilEnd('second');
  expect((await tested.status('second'))?.result).toBe('Succeeded');
  await tested.expectClean();
});
