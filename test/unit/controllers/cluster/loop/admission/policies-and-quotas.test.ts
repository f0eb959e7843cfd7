// Policies, quotas and webhooks of others: the loop against fakes, while the version or the spec changes. For another
// version, the Pods that check new images are the only new Pods.
import { describe, expect, test } from '@jest/globals';
import { KubeError } from '../../../../../../src/errors.ts';
import { podKind, type Pod } from '../../../../../../src/kube/objects.ts';
import { isImagePod } from '../../../../../support/fakes/images.ts';
import { listAll, editSpec, identityOf } from '../../../../../support/loop/lifecycle.ts';
import { expectCompleteCluster, reconcileUntil } from '../../../../../support/loop/loop-end.ts';
import { TestOperator, type TestEnv } from '../../../../../support/loop/loop.ts';
import {
  beginVersionChange,
  expectVersionChanged,
  runVersionChange,
  type VersionChange,
} from '../../../../../support/loop/version-changes.ts';

const patch: VersionChange = { title: '', size: 3, from: '3.6.15', to: '3.6.16' };
const refuse = (why: string): never => {
  throw new KubeError('Forbidden', `pods "x" is forbidden: ${why}`);
};

/** Each Pod that is about to be created goes through `admit`. */
async function under(walk: VersionChange, admit: (pod: Pod) => Pod): Promise<TestEnv> {
  const env = await beginVersionChange(walk);
  env.admit = (kind, object) => {
    if (kind.kind !== 'Pod') return object;
    const pod: object = admit(JSON.parse(JSON.stringify(object)));
    return { ...object, ...pod };
  };
  return env;
}

/** What the status says next, at each observation. */
async function toldUntilDone(env: TestEnv, operator: TestOperator, walk: VersionChange): Promise<readonly string[]> {
  const told: string[] = [];
  const pass = async () => {
    await operator.pass();
    told.push((await env.cluster()).status?.plan?.next ?? '');
  };
  await runVersionChange(env, Object.assign(Object.create(operator), { pass }), walk);
  return told;
}

test('a policy that refuses Pods without requests accepts the Pods that check images', async () => {
  const checks: string[] = [];
  const env = await under(patch, (pod) => {
    if (pod.spec?.containers.some(({ resources }) => resources?.requests?.['memory'] === '0'))
      return refuse('minimum memory usage per Container is 64Mi, but request is 0');
    if (isImagePod(pod)) checks.push(pod.metadata?.name ?? '');
    return pod;
  });
  const operator = new TestOperator(env);
  await runVersionChange(env, operator, patch);
  await expectVersionChanged(env, patch, 'with a LimitRange');
  expect(checks).toHaveLength(3);
  expect(operator.errors).toEqual([]);
});

describe.each<VersionChange>([
  { title: 'the only voter', size: 1, from: '3.6.15', to: '3.6.16' },
  { title: 'a downgrade', size: 3, from: '3.6.16', to: '3.6.15' },
])('$title allows no trial', (walk) => {
  const noNodeName = (pod: Pod): Pod => (pod.spec?.nodeName === undefined ? pod : refuse('nodeName is not allowed'));

  test('and gets its version under a policy that refuses node names', async () => {
    const env = await under(walk, noNodeName);
    const operator = new TestOperator(env);
    await runVersionChange(env, operator, walk);
    expect(operator.errors).toEqual([]);
  });

  test('and gets its version if the anti-affinity of members keeps other Pods away', async () => {
    const env = await beginVersionChange(walk);
    env.kubelet.images.areKeptApart = true;
    await runVersionChange(env, new TestOperator(env), walk);
    await expectVersionChanged(env, walk, 'with an anti-affinity');
  });

  test('so with both, the status leads to the field', async () => {
    const env = await under(walk, noNodeName);
    env.kubelet.images.areKeptApart = true;
    const operator = new TestOperator(env);
    await reconcileUntil(env, operator, async () => (await env.cluster()).status?.plan?.reason === 'RolloutStalled');
    const { message, action } = (await env.cluster()).status?.plan ?? {};
    expect(`${message} ${action}`).toMatch(/0\/3 nodes are available.*spec\.pod\.affinity/);
    env.kubelet.images.areKeptApart = false;
    await runVersionChange(env, operator, walk);
    expect(operator.errors).toEqual([]);
  });
});

test('a rejected status write does not skip the check of the images', async () => {
  const env = await beginVersionChange(patch);
  let isRejecting = true;
  const operator = new TestOperator(env, (_, go) =>
    isRejecting ? Promise.reject(new KubeError('Forbidden', 'a policy')) : go(),
  );
  await operator.pass();
  isRejecting = false;
  await operator.pass();
  expect((await listAll(env, podKind)).filter(isImagePod)).toHaveLength(3);
});

describe('without room for one more Pod', () => {
  const quota = (pod: Pod): Pod => (isImagePod(pod) ? refuse('exceeded quota: pods=3') : pod);

  test('the first follower is the trial, and the status says so', async () => {
    const env = await under(patch, quota);
    const operator = new TestOperator(env);
    const told = await toldUntilDone(env, operator, patch);
    await expectVersionChanged(env, patch, 'with a quota');
    expect(told.some((words) => words.includes('canary') && words.includes('exceeded quota'))).toBe(true);
    expect(operator.errors).toHaveLength(1);
  });

  test('on the nodes, the first follower is the trial after 30 s', async () => {
    const env = await beginVersionChange(patch);
    env.kubelet.images.areNodesFull = true;
    const start = env.now;
    const before = await identityOf(env);
    const operator = new TestOperator(env);
    await reconcileUntil(env, operator, async () => (await env.cluster()).status?.plan?.reason === 'RestartingMember');
    expect(env.now - start).toBeGreaterThanOrEqual(30_000);
    await runVersionChange(env, operator, patch);
    await expectVersionChanged(env, patch, 'on full nodes');
    expect((await identityOf(env)).pods).toEqual(before.pods);
  });

  test('the rollout stops at the trial if its image cannot be pulled', async () => {
    const env = await under(patch, quota);
    const operator = new TestOperator(env, async (write, go) => {
      const { status } = await env.cluster();
      const pull = { reason: 'ErrImagePull', message: 'no such tag' };
      if (write === 'apply Pod') env.kubelet.break(status?.step?.target ?? '', pull);
      return go();
    });
    await reconcileUntil(env, operator, async () => (await env.cluster()).status?.plan?.reason === 'RolloutStalled');
    const { status } = await env.cluster();
    expect(status?.members?.filter(({ healthy }) => healthy).map(({ version }) => version)).toEqual([
      '3.6.15',
      '3.6.15',
    ]);
  });

  test.each<VersionChange>([
    { title: 'a downgrade', size: 3, from: '3.7.3', to: '3.6.16' },
    { title: 'an older patch', size: 3, from: '3.6.16', to: '3.6.15' },
    { title: 'the only voter', size: 1, from: '3.6.15', to: '3.6.16' },
  ])('no member restarts: $title', async (walk) => {
    const env = await under(walk, quota);
    const before = await identityOf(env);
    const operator = new TestOperator(env);
    for (let i = 0; i < 40; i += 1) {
      await operator.pass();
      await env.moves();
    }
    const { status } = await env.cluster();
    expect(status?.members?.map(({ version }) => version)).toEqual(Array.from({ length: walk.size }, () => walk.from));
    expect(await identityOf(env)).toEqual(before);
    expect(status?.plan?.message).toContain('exceeded quota');
    expect(status?.plan?.action).toContain('Degraded');
    env.admit = (_, object) => object;
    await runVersionChange(env, operator, walk);
    await expectVersionChanged(env, walk, 'when the quota is raised');
  });
});

test('a webhook that replaces images when Pods are created: each member gets a new Pod, with the image of the mirror', async () => {
  const mirrored = (image = ''): string => image.replace('gcr.io/', 'mirror.example.com/');
  let checks = 0;
  const env = await under(patch, (pod) => {
    checks += Number(isImagePod(pod));
    const containers = pod.spec?.containers.map((container) => ({ ...container, image: mirrored(container.image) }));
    return { ...pod, spec: { ...pod.spec, containers: containers ?? [] } };
  });
  const operator = new TestOperator(env);
  await runVersionChange(env, operator, patch);
  const images = async () => (await listAll(env, podKind)).map(({ spec }) => spec?.containers[0]?.image);
  const three = (version: string) =>
    Array.from({ length: 3 }, () => `mirror.example.com/etcd-development/etcd:v${version}`);
  expect(await images()).toEqual(three('3.6.16'));
  expect(checks).toBe(3);
  await editSpec(env, { version: '3.6.17' });
  const next = { ...patch, from: '3.6.16', to: '3.6.17' };
  await runVersionChange(env, operator, next);
  await expectCompleteCluster(env, 3, 'behind a mirror');
  expect(await images()).toEqual(three('3.6.17'));
  expect(checks).toBe(6);
});

describe('a spec whose Pods Kubernetes refuses', () => {
  async function withRefusedSpec() {
    const env = await under({ ...patch, to: patch.from }, (pod) =>
      pod.spec?.priorityClassName === 'typo' ? refuse('no PriorityClass with name typo was found') : pod,
    );
    await editSpec(env, { pod: { priorityClassName: 'typo' } });
    const operator = new TestOperator(env);
    const nextStatus = async () => {
      for (let i = 0; i < 30; i += 1) {
        await operator.pass();
        await env.moves();
      }
      return (await env.cluster()).status;
    };
    return { env, nextStatus };
  }

  test('stops no member, and the status has the cause until the spec is corrected', async () => {
    const { env, nextStatus } = await withRefusedSpec();
    const before = await identityOf(env);
    const plan = { message: expect.stringContaining('no PriorityClass') };
    expect(await nextStatus()).toMatchObject({ readyMembers: 3, phase: 'Degraded', plan });
    expect(await identityOf(env)).toEqual(before);
    await editSpec(env, { pod: { priorityClassName: 'high' } });
    await nextStatus();
    expect(await nextStatus()).toMatchObject({ readyMembers: 3, phase: 'Healthy' });
  });

  test.each([[[[0], [2]]], [[[2], [0]]], [[[0, 1, 2]]]])('costs one member if the Pods %j are lost', async (rounds) => {
    const { env, nextStatus } = await withRefusedSpec();
    const pods = await listAll(env, podKind);
    await nextStatus();
    for (const lost of rounds) {
      for (const { namespace = '', name = '', uid = '' } of lost.flatMap((at) => pods[at]?.metadata ?? []))
        await env.kube.delete(podKind, { namespace, name }, uid);
      expect(await nextStatus()).toMatchObject({ readyMembers: 2 });
    }
  });
});

test('a rollout completes under a webhook that allows only as many Pods as there are members', async () => {
  const env = await beginVersionChange({ ...patch, to: patch.from });
  const operator = new TestOperator(env, async (write, go) => {
    if (/^create Pod\b/.test(write) && (await listAll(env, podKind)).length >= 3)
      throw new KubeError('Invalid', 'create Pod: admission webhook "limits" denied the request: at most 3 Pods');
    return go();
  });
  await editSpec(env, { pod: { priorityClassName: 'high' } });
  for (let i = 0; i < 60; i += 1) await operator.pass().then(() => env.moves());
  expect((await listAll(env, podKind)).map(({ spec }) => spec?.priorityClassName)).toEqual(['high', 'high', 'high']);
});
