// The kubelet rejects each Pod of a member, or soon evicts it: the status says so, and a correction arrives.
import { expect, test } from '@jest/globals';
import { podKind, type Pod } from '../../../../../../src/kube/objects.ts';
import { createCluster, editSpec, listAll } from '../../../../../support/loop/lifecycle.ts';
import { expectCompleteCluster, reconcileUntil, untilSettled } from '../../../../../support/loop/loop-end.ts';
import { at, TestEnv, TestOperator } from '../../../../../support/loop/loop.ts';

const wrong = { pod: { env: [{ name: 'WRONG', value: '1' }] } };
const isWrong = ({ spec }: Pod) => spec?.containers[0]?.env?.some(({ name }) => name === 'WRONG') === true;

function surroundings() {
  const env = new TestEnv();
  const operator = new TestOperator(env);
  const rejected = new Set<string | undefined>();
  const status = async () => (await env.cluster()).status;
  const reject = (isRejected: (pod: Pod) => boolean) => {
    env.kubelet.faultOf = (pod) => {
      if (!isRejected(pod)) return undefined;
      rejected.add(pod.metadata?.uid);
      return { kind: 'rejected' };
    };
  };
  reject(isWrong);
  return {
    env,
    operator,
    rejected,
    reject,
    /** The status after each reconcile. */
    runFor: async (seconds: number) => {
      const end = env.now + seconds * 1000;
      const seen = [await status()];
      while (env.now < end) {
        for (let i = 0; i < 3; i += 1) {
          await operator.pass();
          seen.push(await status());
        }
        await env.moves();
      }
      return seen;
    },
  };
}

async function settled(spec: Parameters<typeof createCluster>[1]) {
  const world = surroundings();
  await createCluster(world.env, spec);
  await untilSettled(world.env, world.operator);
  await world.runFor(20);
  return world;
}

test.each<[number, object]>([
  [3, {}],
  [1, { rollout: { onlyMember: 'Restart' } }],
  [1, {}],
])('with %i members and %j, the rollout stays stalled, and the revert arrives at once', async (size, more) => {
  const { env, operator, rejected, runFor } = await settled({ size, ...more });
  await editSpec(env, wrong);
  await runFor(60);
  for (const status of await runFor(360)) {
    expect(status?.plan).toMatchObject({
      kind: 'Stalled',
      reason: 'RolloutStalled',
      message: expect.stringContaining('SysctlForbidden'),
      action: expect.stringContaining('revert `spec.pod`'),
    });
    expect(status?.conditions).toContainEqual(expect.objectContaining({ type: 'Stalled', status: 'True' }));
  }
  expect(rejected.size).toBeGreaterThan(4);
  expect(rejected.size).toBeLessThan(10);
  await editSpec(env, { pod: { env: null } });
  await runFor(6);
  expect((await listAll(env, podKind)).filter(isWrong)).toEqual([]);
  await untilSettled(env, operator);
  await expectCompleteCluster(env, size);
});

test('in memory, where each attempt is a new member, only the attempts interrupt the stall', async () => {
  const { env, operator, rejected, runFor } = await settled({ size: 3, storage: { size: '1Gi', medium: 'Memory' } });
  await editSpec(env, wrong);
  await runFor(60);
  const plans = (await runFor(360)).map((status) => status?.plan);
  const stalls = plans.filter((plan) => plan?.reason === 'RolloutStalled' && plan.message.includes('SysctlForbidden'));
  expect(stalls.length / plans.length).toBeGreaterThan(0.95);
  expect(rejected.size).toBeLessThan(10);
  await editSpec(env, { pod: { env: null } });
  await runFor(6);
  expect((await listAll(env, podKind)).filter(isWrong)).toEqual([]);
  await untilSettled(env, operator);
  await expectCompleteCluster(env, 3);
});

test('the rollout continues when the kubelet accepts the Pod', async () => {
  const { env, operator, reject, runFor } = await settled({ size: 3 });
  await editSpec(env, wrong);
  await runFor(60);
  reject(() => false);
  await runFor(90);
  await untilSettled(env, operator);
  expect((await listAll(env, podKind)).filter(isWrong)).toHaveLength(3);
});

test('a cluster that is created with such a spec names the reason, and gets the correction', async () => {
  const { env, operator, rejected, runFor } = surroundings();
  await createCluster(env, { size: 3, ...wrong });
  await runFor(60);
  for (const status of await runFor(120)) expect(status?.plan?.message).toContain('SysctlForbidden');
  expect(rejected.size).toBeLessThan(25);
  await editSpec(env, { pod: { env: null } });
  await untilSettled(env, operator);
  await expectCompleteCluster(env, 3);
});

test('Pods that are evicted soon after their start stall the rollout, until the revert', async () => {
  const { env, operator, runFor } = await settled({ size: 3 });
  env.kubelet.faultOf = (pod) => (isWrong(pod) ? { kind: 'evicted', afterMs: 8_000 } : undefined);
  await editSpec(env, wrong);
  const plans = (await runFor(120)).map((status) => status?.plan);
  expect(plans).toContainEqual(
    expect.objectContaining({
      kind: 'Stalled',
      reason: 'RolloutStalled',
      action: expect.stringContaining('revert `spec.pod`'),
    }),
  );
  expect(await listAll(env, podKind).then((pods) => pods.filter(isWrong).length)).toBeLessThan(3);
  await editSpec(env, { pod: { env: null } });
  await runFor(60);
  await untilSettled(env, operator);
  expect(JSON.stringify((await env.cluster()).status?.plan)).not.toContain('MemberCrashed');
  await expectCompleteCluster(env, 3);
});

test('without an edit, such evictions have a warning, until a Pod has stayed for five minutes', async () => {
  const { env, operator, runFor } = await settled({ size: 3 });
  const { name = '' } = (await listAll(env, podKind))[0]?.metadata ?? {};
  env.kubelet.faultOf = ({ metadata }) => (metadata?.name === name ? { kind: 'evicted', afterMs: 20_000 } : undefined);
  await runFor(60);
  env.kubelet.faultOf = ({ status }) => (status?.phase === 'Succeeded' ? { kind: 'evicted', afterMs: 0 } : undefined);
  await runFor(20);
  await untilSettled(env, operator);
  const warning = { reason: 'MemberCrashed', action: expect.stringContaining(`events --for pod/${name}`) };
  expect((await env.cluster()).status?.plan?.also).toContainEqual(expect.objectContaining(warning));
  expect(JSON.stringify((await runFor(320)).at(-1)?.plan)).not.toContain('MemberCrashed');
});

async function afterDeletedPod(rejections: number) {
  const world = await settled({ size: 3 });
  const { name = '', uid = '' } = (await listAll(world.env, podKind))[0]?.metadata ?? {};
  const isCounted = (each?: string) => world.rejected.has(each) || world.rejected.size < rejections;
  world.reject(({ metadata }) => metadata?.name === name && metadata.uid !== uid && isCounted(metadata.uid));
  await world.env.others.delete(podKind, { ...at, name }, uid);
  return world;
}

test('without an edit, the member is down with the reason of the kubelet, and is replaced in the end', async () => {
  const { env, operator, rejected, runFor } = await afterDeletedPod(Infinity);
  await runFor(40);
  for (const status of await runFor(200)) expect(JSON.stringify(status?.plan)).toMatch(/MemberDown.*SysctlForbidden/);
  expect(rejected.size).toBeLessThan(10);
  await runFor(120);
  await untilSettled(env, operator);
  await expectCompleteCluster(env, 3);
});

test('a Pod that is rejected once is replaced at once', async () => {
  const { env, operator } = await afterDeletedPod(1);
  const hasEnded = async () => (await listAll(env, podKind)).some(({ status }) => status?.phase === 'Failed');
  await reconcileUntil(env, operator, async () => (await env.cluster()).status?.plan?.reason === 'DeletingEndedPod');
  await env.moves();
  expect(await hasEnded()).toBe(false);
  await untilSettled(env, operator);
});
