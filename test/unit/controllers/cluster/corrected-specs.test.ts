// The spec was wrong, and the user corrects it. First members and new members then start as the corrected spec asks.
import { describe, expect, test } from '@jest/globals';
import { etcdClusters } from '../../../../src/crd/kinds.ts';
import { claimKind, podKind, type KubeObject } from '../../../../src/kube/objects.ts';
import { expectCompleteCluster, untilSettled, reconcileUntil } from '../../../support/loop/loop-end.ts';
import { at, TestEnv, TestOperator, stopAtWrite } from '../../../support/loop/loop.ts';
import { exampleSpec, type SpecChanges } from './desired/example.ts';

const noImage = { reason: 'ErrImagePull', message: 'not found' };

const namesOf = (objects: readonly KubeObject[]) => objects.map(({ metadata }) => metadata?.name);
const claimNames = async (ground: TestEnv) => namesOf((await ground.others.list(claimKind, {})).items);

/** A cluster whose first members cannot start, and that has waited for a while. */
async function waiting(wrong: SpecChanges): Promise<TestEnv> {
  const ground = new TestEnv();
  ground.kubelet.breakNew(noImage);
  await ground.others.create(etcdClusters, { metadata: { ...at }, spec: exampleSpec(wrong) });
  const operator = new TestOperator(ground);
  await reconcileUntil(
    ground,
    operator,
    async () => (await ground.cluster()).status?.plan?.reason === 'WaitingForMembers',
  );
  return ground;
}

async function correct(ground: TestEnv, spec: SpecChanges): Promise<void> {
  ground.kubelet.breakNew(undefined);
  for (const name of await claimNames(ground)) ground.kubelet.mend(name ?? '');
  await ground.others.patch(etcdClusters, at, { metadata: {}, spec });
}

test('a wrong image: the members get new Pods, and keep their PVCs', async () => {
  const ground = await waiting({ image: { repository: 'example.org/ectd', pullPolicy: 'Always' } });
  const before = await claimNames(ground);
  await correct(ground, { image: { repository: 'example.org/etcd', pullPolicy: 'Always' } });
  await untilSettled(ground, new TestOperator(ground));
  expect(await claimNames(ground)).toEqual(before);
  const images = (await ground.others.list(podKind, {})).items.map(({ spec }) => spec?.containers[0]?.image);
  expect(new Set(images)).toEqual(new Set(['example.org/etcd:v3.6.16']));
  await expectCompleteCluster(ground, 3);
});

describe('what a PVC or a name cannot follow needs other members', () => {
  test.each<[string, SpecChanges, SpecChanges]>([
    ['a version that does not exist', { version: '3.6.99' }, { version: '3.6.16' }],
    ['a version that would be a downgrade', { version: '3.7.3' }, { version: '3.5.35' }],
    ['too many members', { size: 5 }, { size: 3 }],
    ['a wrong class', { storage: { storageClassName: 'fsat' } }, { storage: { storageClassName: 'fast' } }],
    ['volumes that are too large', { storage: { size: '800Gi' } }, { storage: { size: '8Gi' } }],
  ])('%s', async (_, wrong, right) => {
    const ground = await waiting(wrong);
    const before = await claimNames(ground);
    await correct(ground, right);
    await untilSettled(ground, new TestOperator(ground));
    const after = await claimNames(ground);
    expect(after.filter((name) => before.includes(name))).toEqual([]);
    await expectCompleteCluster(ground, 3);
  });

  test('the operator can stop at any write', async () => {
    for (let n = 1; ; n += 1) {
      for (const when of ['before', 'after'] as const) {
        const ground = await waiting({ version: '3.6.99' });
        await correct(ground, { version: '3.6.16' });
        const first = new TestOperator(ground, stopAtWrite(n, when));
        await untilSettled(ground, first);
        if (!first.isStopped) return;
        await untilSettled(ground, new TestOperator(ground));
        await expectCompleteCluster(ground, 3, `stopped ${when} write ${String(n)}`);
      }
    }
  });
});

describe('a cluster that runs', () => {
  const move = { updatePolicy: 'Replace' } as const;

  /** New members cannot start, and the operator waits for them. */
  async function growing(wrong: SpecChanges): Promise<TestEnv> {
    const ground = new TestEnv();
    await ground.create(3);
    const operator = new TestOperator(ground);
    await untilSettled(ground, operator);
    ground.kubelet.breakNew(noImage);
    await ground.others.patch(etcdClusters, at, { metadata: {}, spec: wrong });
    await reconcileUntil(ground, operator, async () => (await claimNames(ground)).length > 3);
    for (let n = 0; n < 5; n += 1) {
      await operator.pass();
      await ground.moves();
    }
    return ground;
  }

  test.each<[string, number, SpecChanges, object]>([
    ['moves to a wrong class', 3, { storage: { ...move, storageClassName: 'fsat' } }, { storageClassName: 'fast' }],
    ['grows with a wrong class', 5, { size: 5, storage: { storageClassName: 'fsat' } }, { storageClassName: null }],
    ['grows with volumes that are too large', 5, { size: 5, storage: { size: '800Gi' } }, { size: '8Gi' }],
  ])('%s', async (_, size, wrong, right) => {
    const ground = await growing(wrong);
    const before = await claimNames(ground);
    await correct(ground, { storage: right });
    await untilSettled(ground, new TestOperator(ground));
    const wanted = (await ground.cluster()).spec.storage;
    const made = (await ground.others.list(claimKind, {})).items.filter(
      ({ metadata }) => !before.includes(metadata?.name ?? ''),
    );
    expect(made).toHaveLength(size === 5 ? 2 : 3);
    expect(made.map(({ spec }) => spec?.storageClassName)).toEqual(made.map(() => wanted.storageClassName));
    await expectCompleteCluster(ground, size);
  });
});
