// The explanation of a copy, and of its edits: the operator then does exactly that.
import { expect, test } from '@jest/globals';
import { dumpOf } from '../../../src/explain/dump.ts';
import { explainEdit } from '../../support/edit-preview.ts';
import { explain } from '../../../src/explain/explain.ts';
import { followingStandby, memberPods, runReconciles } from '../../support/loop/standbys.ts';
import { editSpec } from '../../support/loop/lifecycle.ts';
import type { TestEnv, TestOperator } from '../../support/loop/loop.ts';
import { withFeederState, readyStandby } from '../../support/builders/switching.ts';

test('members that follow are healthy, and the feeder says what it sees', () => {
  const text = explain(dumpOf(readyStandby()));
  expect(text.match(/^ {2}shop-\w+ .* voter +- +yes /gm)).toHaveLength(3);
  expect(text).toContain('Source: cluster a0, etcd 3.5.21, revision 70');
  expect(text).not.toMatch(/problem:|not listed|FAULT/);
});

test('a member that the feeder does not reach has a trouble', () => {
  const silent = withFeederState(({ copy }) => ({
    ...(copy && { copy: { ...copy, members: copy.members.slice(1) } }),
    trouble: { cause: 'MembersUnreachable', message: 'No answer.' },
  }));
  const text = explain(dumpOf(readyStandby(silent)));
  expect([text.match(/problem: /g)?.length, text]).toEqual([
    1,
    expect.stringContaining('Tries again: MembersUnreachable'),
  ]);
});

const podsOf = async (env: TestEnv) => (await memberPods(env)).map(({ metadata }) => metadata ?? {});

function lastLook({ memory }: TestOperator) {
  const observed = memory.observed('prod/shop');
  if (observed === undefined) throw new Error('the operator has not looked');
  return dumpOf(observed);
}

test.each([
  [{ size: 5 }, 'begins again', { names: 0, pods: 0 }],
  [{ etcd: { extraArgs: { 'max-txn-ops': '256' } } }, 'restart at once', { names: 3, pods: 0 }],
  [{ storage: { volumeAttributesClassName: 'gold' } }, 'No member restarts', { names: 3, pods: 3 }],
  [{ recovery: { replaceAfter: '1h' } }, 'No member restarts', { names: 3, pods: 3 }],
])('the edit %j: %s', async (changes, words, kept) => {
  const { env, operator } = await followingStandby();
  const dump = lastLook(operator);
  const before = await podsOf(env);
  await editSpec(env, changes);
  expect(explainEdit(dump, await env.cluster()).split('What the operator does first')[0]).toContain(words);
  await runReconciles(env, operator, 10);
  const after = await podsOf(env);
  const stay = (field: 'name' | 'uid') =>
    before.filter((pod) => after.some((each) => each[field] === pod[field])).length;
  expect({ names: stay('name'), pods: stay('uid') }).toEqual(kept);
});
