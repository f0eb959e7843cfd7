// Policies, quotas and webhooks of others: the loop against fakes, while the version changes. The Pods that check new images
// are the only new Pods then.
import { describe, expect, test } from '@jest/globals';
import { KubeError } from '../../../../../src/errors.ts';
import { podKind, type Pod } from '../../../../../src/kube/objects.ts';
import { isImagePod } from '../../../../support/fakes/images.ts';
import { listAll, editSpec, identityOf } from '../../../../support/loop/lifecycle.ts';
import { expectCompleteCluster, reconcileUntil } from '../../../../support/loop/loop-end.ts';
import { TestOperator, type TestEnv } from '../../../../support/loop/loop.ts';
import {
  beginVersionChange,
  expectVersionChanged,
  runVersionChange,
  type VersionChange,
} from '../../../../support/loop/version-changes.ts';

const patch: VersionChange = { title: '', size: 3, from: '3.6.15', to: '3.6.16' };
const refuse = (why: string): never => {
  throw new KubeError('Forbidden', `pods "x" is forbidden: ${why}`);
};

/** Each Pod that is about to be created goes through `admit`. */
async function under(walk: VersionChange, admit: (pod: Pod) => Pod): Promise<TestEnv> {
  const ground = await beginVersionChange(walk);
  ground.admit = (kind, object) => {
    if (kind.kind !== 'Pod') return object;
    const pod: object = admit(JSON.parse(JSON.stringify(object)));
    return { ...object, ...pod };
  };
  return ground;
}

/** What the status says next, at each observation. */
async function toldUntilDone(ground: TestEnv, operator: TestOperator, walk: VersionChange): Promise<readonly string[]> {
  const told: string[] = [];
  const pass = async () => {
    await operator.pass();
    told.push((await ground.cluster()).status?.plan?.next ?? '');
  };
  await runVersionChange(ground, Object.assign(Object.create(operator), { pass }), walk);
  return told;
}

test('a policy that refuses Pods without requests accepts the Pods that check images', async () => {
  const checks: string[] = [];
  const ground = await under(patch, (pod) => {
    if (pod.spec?.containers.some(({ resources }) => resources?.requests?.['memory'] === '0'))
      return refuse('minimum memory usage per Container is 64Mi, but request is 0');
    if (isImagePod(pod)) checks.push(pod.metadata?.name ?? '');
    return pod;
  });
  const operator = new TestOperator(ground);
  await runVersionChange(ground, operator, patch);
  await expectVersionChanged(ground, patch, 'with a LimitRange');
  expect(checks).toHaveLength(3);
  expect(operator.errors).toEqual([]);
});

describe.each<VersionChange>([
  { title: 'the only voter', size: 1, from: '3.6.15', to: '3.6.16' },
  { title: 'a downgrade', size: 3, from: '3.6.16', to: '3.6.15' },
])('$title allows no trial', (walk) => {
  const noNodeName = (pod: Pod): Pod => (pod.spec?.nodeName === undefined ? pod : refuse('nodeName is not allowed'));

  test('and gets its version under a policy that refuses node names', async () => {
    const ground = await under(walk, noNodeName);
    const operator = new TestOperator(ground);
    await runVersionChange(ground, operator, walk);
    expect(operator.errors).toEqual([]);
  });

  test('and gets its version if the anti-affinity of members keeps other Pods away', async () => {
    const ground = await beginVersionChange(walk);
    ground.kubelet.images.areKeptApart = true;
    await runVersionChange(ground, new TestOperator(ground), walk);
    await expectVersionChanged(ground, walk, 'with an anti-affinity');
  });

  test('so with both, the status leads to the field', async () => {
    const ground = await under(walk, noNodeName);
    ground.kubelet.images.areKeptApart = true;
    const operator = new TestOperator(ground);
    await reconcileUntil(
      ground,
      operator,
      async () => (await ground.cluster()).status?.plan?.reason === 'RolloutStalled',
    );
    const { message, action } = (await ground.cluster()).status?.plan ?? {};
    expect(`${message} ${action}`).toMatch(/0\/3 nodes are available.*spec\.pod\.affinity/);
    ground.kubelet.images.areKeptApart = false;
    await runVersionChange(ground, operator, walk);
    expect(operator.errors).toEqual([]);
  });
});

describe('without room for one more Pod', () => {
  const quota = (pod: Pod): Pod => (isImagePod(pod) ? refuse('exceeded quota: pods=3') : pod);

  test('the first follower is the trial, and the status says so', async () => {
    const ground = await under(patch, quota);
    const operator = new TestOperator(ground);
    const told = await toldUntilDone(ground, operator, patch);
    await expectVersionChanged(ground, patch, 'with a quota');
    expect(told.some((words) => words.includes('canary') && words.includes('exceeded quota'))).toBe(true);
    expect(operator.errors).toHaveLength(1);
  });

  test('on the nodes, the first follower is the trial after 30 s', async () => {
    const ground = await beginVersionChange(patch);
    ground.kubelet.images.areNodesFull = true;
    const start = ground.now;
    const before = await identityOf(ground);
    const operator = new TestOperator(ground);
    await reconcileUntil(
      ground,
      operator,
      async () => (await ground.cluster()).status?.plan?.reason === 'RestartingMember',
    );
    expect(ground.now - start).toBeGreaterThanOrEqual(30_000);
    await runVersionChange(ground, operator, patch);
    await expectVersionChanged(ground, patch, 'on full nodes');
    expect((await identityOf(ground)).pods).toEqual(before.pods);
  });

  test('the rollout stops at the trial if its image cannot be pulled', async () => {
    const ground = await under(patch, quota);
    const operator = new TestOperator(ground, async (write, go) => {
      const { status } = await ground.cluster();
      const pull = { reason: 'ErrImagePull', message: 'no such tag' };
      if (write === 'apply Pod') ground.kubelet.break(status?.step?.target ?? '', pull);
      return go();
    });
    await reconcileUntil(
      ground,
      operator,
      async () => (await ground.cluster()).status?.plan?.reason === 'RolloutStalled',
    );
    const { status } = await ground.cluster();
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
    const ground = await under(walk, quota);
    const before = await identityOf(ground);
    const operator = new TestOperator(ground);
    for (let i = 0; i < 40; i += 1) {
      await operator.pass();
      await ground.moves();
    }
    const { status } = await ground.cluster();
    expect(status?.members?.map(({ version }) => version)).toEqual(Array.from({ length: walk.size }, () => walk.from));
    expect(await identityOf(ground)).toEqual(before);
    expect(status?.plan?.message).toContain('exceeded quota');
    expect(status?.plan?.action).toContain('Degraded');
    ground.admit = (_, object) => object;
    await runVersionChange(ground, operator, walk);
    await expectVersionChanged(ground, walk, 'when the quota is raised');
  });
});

test('image Pods of the operator 0.1.0 whose check of the data does not end are replaced', async () => {
  const walk: VersionChange = { title: '', size: 3, from: '3.5.35', to: '3.6.16' };
  const check = { name: 'check-v2', image: 'etcd:v3.5.35' };
  let created = 0;
  const ground = await under(walk, (pod) => {
    created += Number(isImagePod(pod));
    if (!isImagePod(pod) || created > walk.size) return pod;
    const { annotations: notes = {} } = pod.metadata ?? {};
    const images = `${check.name}=${check.image},${notes['etcdoperator.dev/images'] ?? ''}`;
    return {
      metadata: { ...pod.metadata, annotations: { ...notes, 'etcdoperator.dev/images': images } },
      spec: { containers: [], ...pod.spec, initContainers: [check] },
    };
  });
  ground.kubelet.images.is(check.image, { reason: 'ErrImagePull', message: 'no such tag' });
  await runVersionChange(ground, new TestOperator(ground), walk);
  await expectVersionChanged(ground, walk, 'with new image Pods');
  expect(created).toBe(2 * walk.size);
});

test('a webhook that replaces images when Pods are created: each member gets a new Pod, with the image of the mirror', async () => {
  const mirrored = (image = ''): string => image.replace('gcr.io/', 'mirror.example.com/');
  let checks = 0;
  const ground = await under(patch, (pod) => {
    checks += Number(isImagePod(pod));
    const containers = pod.spec?.containers.map((container) => ({ ...container, image: mirrored(container.image) }));
    return { ...pod, spec: { ...pod.spec, containers: containers ?? [] } };
  });
  const operator = new TestOperator(ground);
  await runVersionChange(ground, operator, patch);
  const images = async () => (await listAll(ground, podKind)).map(({ spec }) => spec?.containers[0]?.image);
  const three = (version: string) =>
    Array.from({ length: 3 }, () => `mirror.example.com/etcd-development/etcd:v${version}`);
  expect(await images()).toEqual(three('3.6.16'));
  expect(checks).toBe(3);
  await editSpec(ground, { version: '3.6.17' });
  const next = { ...patch, from: '3.6.16', to: '3.6.17' };
  await runVersionChange(ground, operator, next);
  await expectCompleteCluster(ground, 3, 'behind a mirror');
  expect(await images()).toEqual(three('3.6.17'));
  expect(checks).toBe(6);
});
