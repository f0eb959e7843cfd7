// The data of members differs: what the status says, which rules wait, and who decides.
import { rulesBlockedBy } from '../../../../../../src/controllers/cluster/plan.ts';
import { integrityRule } from '../../../../../../src/controllers/cluster/rules/integrity/integrity.rule.ts';
import {
  withOperation,
  withHashMismatch,
  withReplaceOperation,
} from '../../../../../support/builders/different-data.ts';
import {
  withComparedHashes,
  down,
  latched,
  member,
  members,
  observed,
  pod,
  running,
  withoutInitialCheck,
  voter,
  withSpec,
  type MemberModifier,
} from '../../../../../support/builders/observed.ts';
import { testRuleTable } from '../../../../../support/rule-table.ts';

const started = (short: string, ...modifiers: readonly MemberModifier[]) =>
  member(short, voter(), pod({ inQuorum: false }), withoutInitialCheck(), ...modifiers);
const noted = latched({ data: 'Differs' });
const alarmed = running({ alarms: [{ type: 'CORRUPT' }] });
/** The member is connected to no other one. */
const apart = running({ activePeers: [] });
const reporting = withSpec({ integrity: { checkAtBoot: true, onCorruption: 'Report' } });
const allThatNeedData = rulesBlockedBy(['same data', 'right data']);

testRuleTable(integrityRule, {
  'a member with other data than most voters: then the operator replaces it': {
    given: observed(
      members(member('a', voter()), member('b', voter()), started('c', noted)),
      withComparedHashes({ a: 'x', b: 'x', c: 'y' }),
    ),
    expected: { kind: 'wait', reason: 'ReplacingCorrupt', holds: rulesBlockedBy(['same data']) },
    names: ['shop-ccccc'],
    mentions: ['2 of 3'],
  },
  'the same while an alarm stops writes': {
    given: observed(
      members(member('a', voter(), alarmed), member('b', voter()), started('c', noted)),
      withComparedHashes({ a: 'x', b: 'x', c: 'y' }),
    ),
    expected: { kind: 'wait', reason: 'ReplacingCorrupt', holds: rulesBlockedBy(['same data']) },
    names: ['shop-ccccc'],
    mentions: ['2 of 3'],
  },
  'with onCorruption: Report, the user must act': {
    given: observed(
      reporting,
      members(member('a', voter()), member('b', voter()), started('c', noted)),
      withComparedHashes({ a: 'x', b: 'x', c: 'y' }),
    ),
    expected: { kind: 'stalled', reason: 'Corrupt', holds: allThatNeedData },
    names: ['shop-ccccc'],
    mentions: ['2 of 3', 'spec.integrity.onCorruption'],
  },
  'but not after an EtcdOperation has named that member': {
    given: observed(
      reporting,
      withReplaceOperation('c'),
      members(member('a', voter()), member('b', voter()), started('c', noted)),
      withComparedHashes({ a: 'x', b: 'x', c: 'y' }),
    ),
    expected: { kind: 'wait', reason: 'ReplacingCorrupt', holds: rulesBlockedBy(['same data']) },
    names: ['shop-ccccc'],
  },
  'no majority has the same data: first a false alarm is possible': {
    given: observed(withComparedHashes({ a: 'x', b: 'y', c: 'z' }, 29_999), withHashMismatch),
    expected: { kind: 'wait', reason: 'ComparingData', holds: allThatNeedData },
  },
  'after 30 s the operator notes nothing, and asks': {
    given: observed(withComparedHashes({ a: 'x', b: 'y', c: 'z' }, 30_000), withHashMismatch),
    expected: { kind: 'stalled', reason: 'Corrupt', holds: allThatNeedData },
    names: ['shop-aaaaa', 'shop-bbbbb', 'shop-ccccc'],
  },
  'a person has named a member whose data is wrong': {
    given: observed(
      withComparedHashes({ a: 'x', b: 'y', c: 'z' }, 30_000),
      withHashMismatch,
      withReplaceOperation('b'),
    ),
    expected: { kind: 'wait', reason: 'ReplacingCorrupt', holds: rulesBlockedBy(['same data']) },
    names: ['shop-aaaaa', 'shop-bbbbb', 'shop-ccccc'],
  },
  'running members whose kept hashes of a compaction differ are compared': {
    given: observed(withHashMismatch),
    expected: { kind: 'wait', reason: 'ComparingData', holds: allThatNeedData },
  },
  'nothing is wrong if their data is the same': {
    given: observed(withHashMismatch, withComparedHashes({ a: 'x', b: 'x', c: 'x' }, 0)),
  },
  'two of five have other data, and each of them is noted': {
    given: observed(
      members(...['a', 'b', 'c', 'd', 'e'].map((short) => member(short, voter()))),
      withComparedHashes({ a: 'y', b: 'x', c: 'x', d: 'z', e: 'x' }),
    ),
    expected: { kind: 'act', reason: 'ComparingData', steps: ['Latch shop-aaaaa', 'Latch shop-ddddd'] },
  },
  'an EtcdOperation that asks for a comparison holds nothing': {
    given: observed(withOperation({ type: 'CheckIntegrity' })),
  },
  'an alarm, and a member that is down: it possibly has other data': {
    given: observed(
      members(
        member('a', voter(), running({ alarms: [{ type: 'CORRUPT' }], activePeers: [] })),
        member('b', voter(), apart),
        member('c', voter(), down()),
      ),
      withComparedHashes({ a: 'x', b: 'x' }),
    ),
    expected: { kind: 'act', reason: 'ComparingData', steps: ['Latch shop-ccccc'] },
  },
});
