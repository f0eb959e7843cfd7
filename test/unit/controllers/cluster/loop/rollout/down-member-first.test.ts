// A member that is down gets a changed spec first: the loop against fakes. Either this repairs it, or it is replaced as
// before.
import { expect, test } from '@jest/globals';
import { podKind } from '../../../../../../src/kube/objects.ts';
import { listAll, editSpec, isSettled, createSettled } from '../../../../../support/loop/lifecycle.ts';
import { expectCompleteCluster, reconcileUntil } from '../../../../../support/loop/loop-end.ts';
import { TestEnv, TestOperator } from '../../../../../support/loop/loop.ts';

const more = { resources: { limits: { memory: '1Gi' } } };

const names = async (env: TestEnv): Promise<readonly string[]> =>
  ((await env.cluster()).status?.members ?? []).map(({ name }) => name);

/** With the changed spec. */
const renewed = async (env: TestEnv): Promise<readonly string[]> =>
  (await listAll(env, podKind))
    .filter(({ spec }) => spec?.containers[0]?.resources?.limits?.['memory'] === '1Gi')
    .map(({ metadata }) => metadata?.name ?? '');

async function downWithLittleMemory() {
  const env = new TestEnv();
  await createSettled(env, { size: 3, recovery: { replaceAfter: '2m' } });
  const { leader } = (await env.cluster()).status ?? {};
  const [down = ''] = (await names(env)).filter((name) => name !== leader);
  env.kubelet.crash(down, { message: 'killed', exitCode: 137, reason: 'OOMKilled' });
  await editSpec(env, more);
  const operator = new TestOperator(env);
  await reconcileUntil(env, operator, async () => (await renewed(env)).length > 0);
  expect(await renewed(env)).toEqual([down]);
  return { env, operator, down, before: await names(env) };
}

test('the member works with more memory, and the others follow', async () => {
  const { env, operator, down, before } = await downWithLittleMemory();
  env.kubelet.mend(down);
  await reconcileUntil(env, operator, () => isSettled(env));
  expect([await names(env), (await renewed(env)).toSorted(), operator.errors]).toEqual([before, before, []]);
  await expectCompleteCluster(env, 3);
});

test('where more memory does not help, the member is replaced, and the others follow', async () => {
  const { env, operator, down, before } = await downWithLittleMemory();
  await reconcileUntil(env, operator, () => isSettled(env));
  const after = await names(env);
  expect(after).not.toContain(down);
  expect(after.filter((name) => before.includes(name))).toHaveLength(2);
  expect([(await renewed(env)).toSorted(), operator.errors]).toEqual([after, []]);
  await expectCompleteCluster(env, 3);
});
