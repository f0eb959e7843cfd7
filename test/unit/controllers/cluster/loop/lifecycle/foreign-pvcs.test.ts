// Claims that are not the ones that members ran on: restored, copied or made by a person under a name of ours. Never
// deleted, never a member's.
import { describe, expect, test } from '@jest/globals';
import { latchesRule } from '../../../../../../src/controllers/cluster/rules/lifecycle/latches.rule.ts';
import { leftoversRule } from '../../../../../../src/controllers/cluster/rules/membership/leftovers.rule.ts';
import { scaleRule } from '../../../../../../src/controllers/cluster/rules/membership/scale.rule.ts';
import { annotations, labels } from '../../../../../../src/crd/labels.ts';
import { claimKind, podKind } from '../../../../../../src/kube/objects.ts';
import { untilSettled, reconcileUntil } from '../../../../../support/loop/loop-end.ts';
import { at, TestEnv, TestOperator } from '../../../../../support/loop/loop.ts';
import {
  latch,
  latched,
  listedAs,
  member,
  members,
  noPod,
  noService,
  observed,
  published,
  ticket,
  voter,
} from '../../../../../support/builders/observed.ts';
import { summarizeVerdict } from '../../../../../support/rule-table.ts';

const three = [member('a', voter()), member('b', voter()), member('c', voter())];

describe('a claim that a person made under the name of a member', () => {
  const bare = latch({});

  test('is not noted as that of a member which was not seen to run on it', () => {
    const restored = member('c', listedAs('voter'), published(), ticket('voided'), noPod(), bare);
    const o = observed(members(member('a', voter()), member('b', voter()), restored));
    expect(summarizeVerdict(latchesRule, o)).toBeUndefined();
  });

  test('is kept when the member was replaced', () => {
    const noted = member('d', noPod(), noService(), latched({ removed: 'Replaced' }));
    const { claimUID: _, ...others } = noted.latch;
    const o = observed(members(...three, { ...noted, latch: others }));
    expect(summarizeVerdict(leftoversRule, o)).toBeUndefined();
  });

  test('is no newcomer, so it is not deleted as one that nobody wants', () => {
    const restored = member('d', noPod(), bare);
    expect(summarizeVerdict(scaleRule, observed(members(...three, restored)))).toBeUndefined();
  });

  test('nor is it when the voided ticket of the member is still there', () => {
    const restored = member('d', noPod(), ticket('voided'));
    expect(summarizeVerdict(scaleRule, observed(members(...three, restored)))).toBeUndefined();
  });
});

test('a copy of a claim, labels, latches and all, is not taken for the claim', async () => {
  const env = new TestEnv();
  await env.create(3);
  const operator = new TestOperator(env);
  await untilSettled(env, operator);
  const name = (await env.cluster()).status?.members?.[0]?.name ?? '';
  await copyOf(env, name);

  const before = await podUID(env, name);
  await env.others.delete(podKind, { ...at, name }, before ?? '');
  await reconcileUntil(env, operator, async () => {
    const after = await podUID(env, name);
    return after !== undefined && after !== before;
  });
  await untilSettled(env, operator);
  const names = (await env.others.list(claimKind, { namespace: at.namespace })).items.map((c) => c.metadata?.name);
  expect(names).toContain(name);
  expect(names).toContain('a-copy');
  expect(names).toHaveLength(4);
});

/** As a tool that restores claims makes them. */
async function copyOf(env: TestEnv, name: string): Promise<void> {
  const { metadata, spec = {} } = await env.others.get(claimKind, { ...at, name });
  const { labels: own = {}, annotations: notes = {}, uid } = metadata ?? {};
  expect(own[labels.member]).toBe(name);
  expect(notes[annotations.claimUID]).toBe(uid);
  await env.others.create(claimKind, { metadata: { ...at, name: 'a-copy', labels: own, annotations: notes }, spec });
}

async function podUID(env: TestEnv, name: string): Promise<string | undefined> {
  const { items } = await env.others.list(podKind, { namespace: at.namespace });
  return items.find(({ metadata }) => metadata?.name === name)?.metadata?.uid;
}
