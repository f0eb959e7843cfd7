// Members that have started are compared before clients use them.
import { expect, test } from '@jest/globals';
import { rulesBlockedBy } from '../../../../../../src/controllers/cluster/plan.ts';
import { integrityRule } from '../../../../../../src/controllers/cluster/rules/integrity/integrity.rule.ts';
import {
  withComparedHashes,
  down,
  containerEndFor,
  exited,
  latched,
  member,
  members,
  observed,
  pod,
  withoutInitialCheck,
  unreachable,
  voter,
  withSpec,
  type MemberModifier,
} from '../../../../../support/builders/observed.ts';
import { testRuleTable } from '../../../../../support/rule-table.ts';

/** Serves after a cold start, and was not compared yet. */
const started = (short: string, ...modifiers: readonly MemberModifier[]) =>
  member(short, voter(), pod({ inQuorum: false }), withoutInitialCheck(), ...modifiers);
const starting = (short: string) => started(short, unreachable('no answer', { refused: true }));
const noted = latched({ data: 'Differs' });
const failed = exited('found data inconsistency with peers', 'DataDiffers');
const restarted = pod({ container: { state: 'running', message: '', end: containerEndFor('DataDiffers') } });

const allThatNeedData = rulesBlockedBy(['same data', 'right data']);

testRuleTable(integrityRule, {
  'members that were compared need no further comparison': {
    given: observed(),
  },
  'without the check in the spec, nothing is compared': {
    given: observed(
      withSpec({ integrity: { checkAtBoot: false, onCorruption: 'Replace' } }),
      members(started('a'), started('b'), started('c')),
    ),
  },
  'members with the same data get the check back': {
    given: observed(members(started('a'), started('b'), started('c')), withComparedHashes({ a: 'x', b: 'x', c: 'x' })),
    expected: {
      kind: 'act',
      reason: 'ComparingData',
      steps: [
        'WriteTicket shop-aaaaa',
        'Latch shop-aaaaa',
        'WriteTicket shop-bbbbb',
        'Latch shop-bbbbb',
        'WriteTicket shop-ccccc',
        'Latch shop-ccccc',
      ],
    },
  },
  'a majority does not wait for the last member': {
    given: observed(members(started('a'), started('b'), starting('c')), withComparedHashes({ a: 'x', b: 'x' })),
    expected: {
      kind: 'act',
      reason: 'ComparingData',
      steps: ['WriteTicket shop-aaaaa', 'Latch shop-aaaaa', 'WriteTicket shop-bbbbb', 'Latch shop-bbbbb'],
    },
  },
  'a member that comes later is compared with the others': {
    given: observed(
      members(member('a', voter()), member('b', voter()), started('c')),
      withComparedHashes({ a: 'x', b: 'x', c: 'x' }),
    ),
    expected: { kind: 'act', reason: 'ComparingData', steps: ['WriteTicket shop-ccccc', 'Latch shop-ccccc'] },
  },
  'two of five members are no majority': {
    given: observed(
      members(started('a'), started('b'), starting('c'), starting('d'), starting('e')),
      withComparedHashes({ a: 'x', b: 'x' }),
    ),
    expected: { kind: 'wait', reason: 'ComparingData', holds: rulesBlockedBy(['compared starts']) },
    names: ['shop-aaaaa', 'shop-bbbbb'],
  },
  'hashes that are not comparable say nothing': {
    given: observed(members(started('a'), started('b'), started('c')), withComparedHashes({ a: '', b: '', c: '' })),
    expected: { kind: 'wait', reason: 'ComparingData', holds: rulesBlockedBy(['compared starts']) },
    names: ['shop-aaaaa', 'shop-bbbbb', 'shop-ccccc'],
  },
  'the only voter has nothing to compare': {
    given: observed(members(started('a'))),
    expected: { kind: 'act', reason: 'ComparingData', steps: ['WriteTicket shop-aaaaa', 'Latch shop-aaaaa'] },
  },
  'hashes that have differed for less than 3 s: a false alarm is possible': {
    given: observed(
      members(started('a'), started('b'), started('c')),
      withComparedHashes({ a: 'y', b: 'x', c: 'z' }, 2_999),
    ),
    expected: { kind: 'wait', reason: 'ComparingData', holds: allThatNeedData },
    names: ['shop-aaaaa', 'shop-bbbbb', 'shop-ccccc'],
  },
  'a member with other data than most voters: first a note on its PVC': {
    given: observed(
      members(member('a', voter()), member('b', voter()), started('c')),
      withComparedHashes({ a: 'x', b: 'x', c: 'y' }),
    ),
    expected: { kind: 'act', reason: 'ComparingData', steps: ['Latch shop-ccccc'] },
  },
  'not after less than 3 s': {
    given: observed(
      members(member('a', voter()), member('b', voter()), started('c')),
      withComparedHashes({ a: 'x', b: 'x', c: 'y' }, 2_999),
    ),
    expected: { kind: 'wait', reason: 'ComparingData', holds: allThatNeedData },
    names: ['shop-ccccc'],
  },
  'a failed check at boot is noted on the PVC': {
    given: observed(members(member('a', voter()), member('b', voter()), member('c', voter(), unreachable(), failed))),
    expected: { kind: 'act', reason: 'ComparingData', steps: ['Latch shop-ccccc'] },
  },
  'also if the container restarts already': {
    given: observed(
      members(member('a', voter()), member('b', voter()), member('c', voter(), unreachable(), restarted)),
    ),
    expected: { kind: 'act', reason: 'ComparingData', steps: ['Latch shop-ccccc'] },
  },
  'and only once: then the others are compared': {
    given: observed(members(member('a', voter()), member('b', voter()), member('c', voter(), down(), failed, noted))),
    expected: { kind: 'wait', reason: 'ComparingData', holds: allThatNeedData },
  },
  'if all others have the same data, the stopped member is the wrong one': {
    given: observed(
      members(member('a', voter()), member('b', voter()), member('c', voter(), down(), failed, noted)),
      withComparedHashes({ a: 'x', b: 'x' }, 0),
    ),
    expected: { kind: 'wait', reason: 'ReplacingCorrupt', holds: rulesBlockedBy(['same data']) },
    names: ['shop-ccccc'],
  },
  'if the others differ, the stopped member starts without the check, so that its data decides': {
    given: observed(
      members(
        member('a', voter()),
        started('b'),
        member('c', voter(), down(), failed, noted, pod({ inQuorum: false })),
      ),
      withComparedHashes({ a: 'x', b: 'y' }, 30_000),
    ),
    expected: { kind: 'act', reason: 'ComparingData', steps: ['WriteTicket shop-ccccc'] },
  },
  'a member that passes a later check is still compared': {
    given: observed(members(member('a', voter()), member('b', voter()), member('c', voter(), restarted, noted))),
    expected: { kind: 'wait', reason: 'ComparingData', holds: allThatNeedData },
    names: ['shop-ccccc'],
  },
  'the note is removed when its data is the same': {
    given: observed(
      members(member('a', voter()), member('b', voter()), member('c', voter(), restarted, noted)),
      withComparedHashes({ a: 'x', b: 'x', c: 'x' }),
    ),
    expected: { kind: 'act', reason: 'ComparingData', steps: ['Latch shop-ccccc'] },
  },
  'the last end of its container then proves nothing': {
    given: observed(
      members(member('a', voter()), member('b', voter()), member('c', voter(), restarted, latched({ data: 'Same' }))),
    ),
  },
  'but a new failure does': {
    given: observed(
      members(
        member('a', voter()),
        member('b', voter()),
        member('c', voter(), unreachable(), failed, latched({ data: 'Same' })),
      ),
    ),
    expected: { kind: 'act', reason: 'ComparingData', steps: ['Latch shop-ccccc'] },
  },
});

test('the check is written into the ticket, and nothing else changes there', () => {
  const o = observed(members(started('a'), started('b'), started('c')), withComparedHashes({ a: 'x', b: 'x', c: 'x' }));
  const verdict = integrityRule.decide(o);
  const written = (verdict?.kind === 'act' ? verdict.steps : []).flatMap((step) =>
    step.kind === 'WriteTicket' ? [step.ticket.data] : [],
  );
  expect(written).toEqual(observed().members.map(({ ticket }) => ticket?.data));
});
