// A member that is down gets a changed spec first: the loop against fakes. Either this repairs it, or it is replaced as before.
import { expect, test } from '@jest/globals';
import { podKind } from '../../../../../src/kube/objects.ts';
import { listAll, editSpec, isSettled, createSettled } from '../../../../support/loop/lifecycle.ts';
import { expectCompleteCluster, reconcileUntil } from '../../../../support/loop/loop-end.ts';
import { TestEnv, TestOperator } from '../../../../support/loop/loop.ts';

const more = { resources: { limits: { memory: '1Gi' } } };

const names = async (ground: TestEnv): Promise<readonly string[]> =>
  ((await ground.cluster()).status?.members ?? []).map(({ name }) => name);

/** With the changed spec. */
const renewed = async (ground: TestEnv): Promise<readonly string[]> =>
  (await listAll(ground, podKind))
    .filter(({ spec }) => spec?.containers[0]?.resources?.limits?.['memory'] === '1Gi')
    .map(({ metadata }) => metadata?.name ?? '');

async function downWithLittleMemory() {
  const ground = new TestEnv();
  await createSettled(ground, { size: 3, recovery: { replaceAfter: '2m' } });
  const { leader } = (await ground.cluster()).status ?? {};
  const [down = ''] = (await names(ground)).filter((name) => name !== leader);
  ground.kubelet.crash(down, { message: 'killed', exitCode: 137, reason: 'OOMKilled' });
  await editSpec(ground, more);
  const operator = new TestOperator(ground);
  await reconcileUntil(ground, operator, async () => (await renewed(ground)).length > 0);
  expect(await renewed(ground)).toEqual([down]);
  return { ground, operator, down, before: await names(ground) };
}

test('the member works with more memory, and the others follow', async () => {
  const { ground, operator, down, before } = await downWithLittleMemory();
  ground.kubelet.mend(down);
  await reconcileUntil(ground, operator, () => isSettled(ground));
  expect([await names(ground), (await renewed(ground)).toSorted(), operator.errors]).toEqual([before, before, []]);
  await expectCompleteCluster(ground, 3);
});

test('where more memory does not help, the member is replaced, and the others follow', async () => {
  const { ground, operator, down, before } = await downWithLittleMemory();
  await reconcileUntil(ground, operator, () => isSettled(ground));
  const after = await names(ground);
  expect(after).not.toContain(down);
  expect(after.filter((name) => before.includes(name))).toHaveLength(2);
  expect([(await renewed(ground)).toSorted(), operator.errors]).toEqual([after, []]);
  await expectCompleteCluster(ground, 3);
});
