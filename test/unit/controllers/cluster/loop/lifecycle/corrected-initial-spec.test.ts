// The spec was wrong, and the user corrects it. First members and new members then start as the corrected spec asks.
import { describe, expect, test } from '@jest/globals';
import { etcdClusters } from '../../../../../../src/crd/kinds.ts';
import { claimKind, podKind, type KubeObject } from '../../../../../../src/kube/objects.ts';
import { expectCompleteCluster, untilSettled, reconcileUntil } from '../../../../../support/loop/loop-end.ts';
import { at, TestEnv, TestOperator, stopAtWrite } from '../../../../../support/loop/loop.ts';
import { loopSpec, type SpecChanges } from '../../desired/example.ts';

const noImage = { reason: 'ErrImagePull', message: 'not found' };

const namesOf = (objects: readonly KubeObject[]) => objects.map(({ metadata }) => metadata?.name);
const claimNames = async (env: TestEnv) => namesOf((await env.others.list(claimKind, {})).items);

/** A cluster whose first members cannot start, and that has waited for a while. */
async function waiting(wrong: SpecChanges): Promise<TestEnv> {
  const env = new TestEnv();
  env.kubelet.breakNew(noImage);
  await env.others.create(etcdClusters, { metadata: { ...at }, spec: loopSpec(wrong) });
  const operator = new TestOperator(env);
  await reconcileUntil(env, operator, async () => (await env.cluster()).status?.plan?.reason === 'WaitingForMembers');
  return env;
}

async function correct(env: TestEnv, spec: SpecChanges): Promise<void> {
  env.kubelet.breakNew(undefined);
  for (const name of await claimNames(env)) env.kubelet.mend(name ?? '');
  await env.others.patch(etcdClusters, at, { metadata: {}, spec });
}

test('a wrong image: the members get new Pods, and keep their PVCs', async () => {
  const env = await waiting({ image: { repository: 'example.org/ectd', pullPolicy: 'Always' } });
  const before = await claimNames(env);
  await correct(env, { image: { repository: 'example.org/etcd', pullPolicy: 'Always' } });
  await untilSettled(env, new TestOperator(env));
  expect(await claimNames(env)).toEqual(before);
  const images = (await env.others.list(podKind, {})).items.map(({ spec }) => spec?.containers[0]?.image);
  expect(new Set(images)).toEqual(new Set(['example.org/etcd:v3.6.16']));
  await expectCompleteCluster(env, 3);
});

describe('what a PVC or a name cannot follow needs other members', () => {
  test.each<[string, SpecChanges, SpecChanges]>([
    ['a version that does not exist', { version: '3.6.99' }, { version: '3.6.16' }],
    ['a version that would be a downgrade', { version: '3.7.3' }, { version: '3.5.35' }],
    ['too many members', { size: 5 }, { size: 3 }],
    ['a wrong class', { storage: { storageClassName: 'fsat' } }, { storage: { storageClassName: 'fast' } }],
    ['volumes that are too large', { storage: { size: '800Gi' } }, { storage: { size: '8Gi' } }],
  ])('%s', async (_, wrong, right) => {
    const env = await waiting(wrong);
    const before = await claimNames(env);
    await correct(env, right);
    await untilSettled(env, new TestOperator(env));
    const after = await claimNames(env);
    expect(after.filter((name) => before.includes(name))).toEqual([]);
    await expectCompleteCluster(env, 3);
  });

  test('the operator can stop at any write', async () => {
    for (let n = 1; ; n += 1) {
      for (const when of ['before', 'after'] as const) {
        const env = await waiting({ version: '3.6.99' });
        await correct(env, { version: '3.6.16' });
        const first = new TestOperator(env, stopAtWrite(n, when));
        await untilSettled(env, first);
        if (!first.isStopped) return;
        await untilSettled(env, new TestOperator(env));
        await expectCompleteCluster(env, 3, `stopped ${when} write ${String(n)}`);
      }
    }
  });
});

describe('a cluster that runs', () => {
  const move = { updatePolicy: 'Replace' } as const;

  /** New members cannot start, and the operator waits for them. */
  async function growing(wrong: SpecChanges): Promise<TestEnv> {
    const env = new TestEnv();
    await env.create(3);
    const operator = new TestOperator(env);
    await untilSettled(env, operator);
    env.kubelet.breakNew(noImage);
    await env.others.patch(etcdClusters, at, { metadata: {}, spec: wrong });
    await reconcileUntil(env, operator, async () => (await claimNames(env)).length > 3);
    for (let n = 0; n < 5; n += 1) {
      await operator.pass();
      await env.moves();
    }
    return env;
  }

  test.each<[string, number, SpecChanges, object]>([
    ['moves to a wrong class', 3, { storage: { ...move, storageClassName: 'fsat' } }, { storageClassName: 'fast' }],
    ['grows with a wrong class', 5, { size: 5, storage: { storageClassName: 'fsat' } }, { storageClassName: null }],
    ['grows with volumes that are too large', 5, { size: 5, storage: { size: '800Gi' } }, { size: '8Gi' }],
  ])('%s', async (_, size, wrong, right) => {
    const env = await growing(wrong);
    const before = await claimNames(env);
    await correct(env, { storage: right });
    await untilSettled(env, new TestOperator(env));
    const wanted = (await env.cluster()).spec.storage;
    const made = (await env.others.list(claimKind, {})).items.filter(
      ({ metadata }) => !before.includes(metadata?.name ?? ''),
    );
    expect(made).toHaveLength(size === 5 ? 2 : 3);
    expect(made.map(({ spec }) => spec?.storageClassName)).toEqual(made.map(() => wanted.storageClassName));
    await expectCompleteCluster(env, size);
  });
});
