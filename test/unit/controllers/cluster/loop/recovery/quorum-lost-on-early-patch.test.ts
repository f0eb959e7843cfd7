// A cluster with an early patch of 3.4 loses its quorum: the whole loop against fakes. A later patch skips revisions
// for it, and no image that is missing keeps the cluster down.
import { expect, test } from '@jest/globals';
import type { EtcdClusterStatus } from '../../../../../../src/crd/schema/etcdcluster.ts';
import { KubeError } from '../../../../../../src/errors.ts';
import { minors } from '../../../../../../src/etcd/versions.ts';
import { claimKind, podKind, type Pod } from '../../../../../../src/kube/objects.ts';
import { deepEqual } from '../../../../../../src/values/deep-equal.ts';
import { isRestorePod } from '../../../../../support/fakes/restore.ts';
import { captureInterruptions } from '../../../../../support/loop/interruptions.ts';
import { editSpec, createSettled } from '../../../../../support/loop/lifecycle.ts';
import { reconcileUntil } from '../../../../../support/loop/loop-end.ts';
import { at, TestEnv, TestOperator } from '../../../../../support/loop/loop.ts';
import {
  createOperation,
  withOperations,
  operationOf,
  OperationControllerHarness,
} from '../../../../../support/loop/operations.ts';
import { addOperatorPod } from '../../../../../support/loop/restored.ts';

const early = '3.4.16';
const { newest } = minors['3.4'];
const digest = `sha256:${'a'.repeat(64)}`;
const repository = 'mirror.example/etcd';

/** Two of three volumes are lost, and an EtcdOperation asks for the recovery. */
async function lose(changes: object = {}, version = early): Promise<TestEnv> {
  const env = new TestEnv();
  env.kubelet.nodes = 4;
  await addOperatorPod(env);
  await createSettled(env, { size: 3, version, image: { repository, pullPolicy: 'IfNotPresent' } });
  await editSpec(env, changes);
  const { members = [], clusterID = '' } = (await env.cluster()).status ?? {};
  for (const { name } of members.slice(0, 2)) {
    env.others.remove(claimKind, { ...at, name });
    env.others.remove(podKind, { ...at, name });
  }
  await reconcileUntil(env, new TestOperator(env), async () => (await env.cluster()).status?.quorumLoss !== undefined);
  await createOperation(env, 'go-on', { type: 'RecoverQuorum', clusterID });
  return env;
}

const toolOf = ({ spec }: Pod) => spec?.initContainers?.find(({ name }) => name === 'restore');
const podsOf = async (env: TestEnv) => (await env.others.list(podKind, { namespace: at.namespace })).items;

/** The CRD refuses any other change of `bootstrap`, and the fake does not know its rules. */
function expectAllowed(before: EtcdClusterStatus | undefined, now: EtcdClusterStatus | undefined): void {
  if (deepEqual(now?.recoveries, before?.recoveries)) expect(now?.bootstrap).toEqual(before?.bootstrap);
}

/** `tool`: the image that has restored the data. `members`: each image that a new member ever had. */
async function recovered(env: TestEnv, operator = new TestOperator(env)) {
  const old = new Set((await podsOf(env)).map(({ metadata }) => metadata?.uid));
  const members = new Set<string | undefined>();
  let tool: ReturnType<typeof toolOf>;
  let before = (await env.cluster()).status;
  await reconcileUntil(env, withOperations(operator, new OperationControllerHarness(env)), async () => {
    const { status } = await env.cluster();
    expectAllowed(before, status);
    before = status;
    for (const pod of await podsOf(env)) {
      if (isRestorePod(pod)) tool = toolOf(pod);
      else if (!old.has(pod.metadata?.uid)) members.add(pod.spec?.containers[0]?.image);
    }
    return (await operationOf(env, 'go-on'))?.status?.completionTime !== undefined;
  });
  const { result, message = '' } = (await operationOf(env, 'go-on'))?.status ?? {};
  expect([result, (await env.cluster()).status?.size]).toEqual(['Succeeded', 3]);
  const jumps = tool?.args?.some((arg) => arg.startsWith('--bump-revision'));
  return { tool: tool?.image, members: [...members], jumps, warns: message.includes('restart the clients') };
}

const image = (tag: string): string => `${repository}:v${tag}`;
const jumped = (tool: string, member: string) => ({
  tool: image(tool),
  members: [image(member)],
  jumps: true,
  warns: false,
});
const notJumped = (tag: string) => ({ tool: image(tag), members: [image(tag)], jumps: false, warns: true });

test.each([
  ['members start with the patch that the spec names', {}, jumped(newest, early)],
  ['without a version in the spec, the cluster stays on the newest patch', { version: null }, jumped(newest, newest)],
  ['a later patch in the spec does the work', { version: '3.4.27' }, jumped('3.4.27', '3.4.27')],
  ['a pinned image stays', { image: { digest } }, notJumped(`${early}@${digest}`)],
  ['a pinned image stays without a version', { version: null, image: { digest } }, notJumped(`${early}@${digest}`)],
])('%s', async (_, changes, expected) => {
  expect(await recovered(await lose(changes))).toEqual(expected);
});

test('a patch that can skip revisions recovers its own data', async () => {
  expect(await recovered(await lose({}, '3.4.27'))).toEqual(jumped('3.4.27', '3.4.27'));
});

/** Until the status names the image. */
async function withoutNewest(changes: object = {}, reason = 'ImagePullBackOff'): Promise<TestEnv> {
  const env = await lose(changes);
  env.kubelet.images.is(image(newest), { reason, message: 'not found' });
  const all = withOperations(new TestOperator(env), new OperationControllerHarness(env));
  await reconcileUntil(
    env,
    all,
    async () => (await env.cluster()).status?.plan?.message.includes(image(newest)) === true,
  );
  return env;
}

test.each(['ImagePullBackOff', 'ErrImageNeverPull'])(
  '%s: the status names the image and the ways out, and then the early patch does the work',
  async (reason) => {
    const env = await withoutNewest({}, reason);
    const { next, action } = (await env.cluster()).status?.plan ?? {};
    expect([next, action]).toEqual([expect.stringContaining(early), expect.stringContaining('spec.version')]);
    expect(await recovered(env)).toEqual(notJumped(early));
  },
);

test('on the way back to the early patch, the status blames no edit of the spec', async () => {
  const env = await withoutNewest();
  const said = new Set<string | undefined>();
  await reconcileUntil(env, withOperations(new TestOperator(env), new OperationControllerHarness(env)), async () => {
    said.add((await env.cluster()).status?.plan?.message);
    return (await podsOf(env)).some((pod) => isRestorePod(pod) && toolOf(pod)?.image === image(early));
  });
  expect([...said].join('\n')).not.toContain('spec has changed');
});

test('the way back to the early patch ends there, wherever the operator stops', async () => {
  const whole = await withoutNewest({ version: null });
  const { operator, left } = captureInterruptions(whole, 'before');
  expect(await recovered(whole, operator)).toEqual(notJumped(early));
  for (const { env } of left.slice(0, 8)) expect(await recovered(env)).toEqual(notJumped(early));
});

test.each([
  ['another patch', { version: '3.4.30' }, jumped('3.4.30', '3.4.30')],
  ['another registry', { image: { repository: 'other/etcd' } }, { tool: `other/etcd:v${newest}`, jumps: true }],
])('%s in the spec brings the jump while the image is missing', async (_, changes, expected) => {
  const env = await withoutNewest();
  await editSpec(env, changes);
  expect(await recovered(env)).toMatchObject(expected);
});

test('a policy refuses the image, so the early patch does the work', async () => {
  const env = await lose();
  const operator = new TestOperator(env, async (write, go) => {
    const isNewest = (await env.cluster()).status?.bootstrap?.version === newest;
    if (isNewest && write === 'create Pod') throw new KubeError('Forbidden', `${image(newest)} is not signed`);
    return go();
  });
  expect(await recovered(env, operator)).toEqual(notJumped(early));
});
