// An API server without the feature gate UserNamespacesSupport drops `hostUsers` from each Pod.
import { expect, test } from '@jest/globals';
import { podKind } from '../../../../../../src/kube/objects.ts';
import { admitsAll, mutating } from '../../../../../support/fakes/admission.ts';
import { editSpec, listAll } from '../../../../../support/loop/lifecycle.ts';
import { UnderPolicy } from '../../../../../support/loop/under-policy.ts';
import { lintMessages } from '../../../../../support/wording.ts';

const dropsHostUsers = mutating(podKind, ({ spec }) => delete spec?.hostUsers);

async function reportOf(run: UnderPolicy) {
  const { plan, conditions = [] } = (await run.status()) ?? {};
  const statusOf = (wanted: string) => conditions.find(({ type }) => type === wanted)?.status;
  expect(lintMessages(plan)).toEqual([]);
  const warning = plan?.also?.find(({ reason }) => reason === 'FieldOverridden');
  return { ready: statusOf('Ready'), upToDate: statusOf('UpToDate'), action: warning?.action };
}

test('each member restarts once, and the status says that it has no user namespace', async () => {
  const run = await UnderPolicy.create(dropsHostUsers);
  await editSpec(run.env, { pod: { hostUsers: false } });
  await run.untilSettled();
  await run.passes(20);
  expect(run.operator.writes.filter((write) => write === 'evict Pod')).toHaveLength(3);
  const action = expect.stringContaining('UserNamespacesSupport');
  expect(await reportOf(run)).toEqual({ ready: 'True', upToDate: 'False', action });
});

test('there is no warning while the members get the field, or afterwards', async () => {
  const run = await UnderPolicy.create(admitsAll);
  await editSpec(run.env, { pod: { hostUsers: false } });
  await run.passes(1);
  expect(await reportOf(run)).toEqual({ ready: 'False', upToDate: 'False', action: undefined });
  await run.untilSettled();
  expect((await listAll(run.env, podKind)).map(({ spec }) => spec?.hostUsers)).toEqual([false, false, false]);
  expect(await reportOf(run)).toEqual({ ready: 'True', upToDate: 'True', action: undefined });
});
