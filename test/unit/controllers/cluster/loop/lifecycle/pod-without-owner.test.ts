// A user removed the owner of a Pod. The Pod would outlive the cluster, and the PVCs would stay, whatever the spec
// says.
import { expect, test } from '@jest/globals';
import { retainedRule } from '../../../../../../src/controllers/cluster/rules/recovery/retained.rule.ts';
import { podKind } from '../../../../../../src/kube/objects.ts';
import { untilSettled } from '../../../../../support/loop/loop-end.ts';
import { at, TestEnv, TestOperator } from '../../../../../support/loop/loop.ts';
import { member, members, observed, pod, voter } from '../../../../../support/builders/observed.ts';
import { summarizeVerdict } from '../../../../../support/rule-table.ts';

test('the Pod gets its owner back, without a restart', async () => {
  const env = new TestEnv();
  await env.create(1);
  const operator = new TestOperator(env);
  await untilSettled(env, operator);
  const ours = async () => (await env.others.list(podKind, { namespace: at.namespace })).items[0]?.metadata ?? {};
  const { name = '', uid, ownerReferences } = await ours();
  await env.others.patch(podKind, { ...at, name }, { metadata: { ownerReferences: [] } });
  expect((await ours()).ownerReferences ?? []).toEqual([]);
  await untilSettled(env, operator);
  expect(await ours()).toMatchObject({ name, uid, ownerReferences });
});

test('a Pod that is being deleted gets no owner', () => {
  const deleted = member('c', voter(), pod({ orphaned: true, deleting: true }));
  expect(
    summarizeVerdict(retainedRule, observed(members(member('a', voter()), member('b', voter()), deleted))),
  ).toBeUndefined();
});
