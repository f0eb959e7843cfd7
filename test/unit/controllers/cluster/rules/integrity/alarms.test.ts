// Alarms of etcd: the impact, which rules wait, and what the user does.
import { expect, test } from '@jest/globals';
import { rulesBlockedBy } from '../../../../../../src/controllers/cluster/plan.ts';
import { formatAlarms } from '../../../../../../src/controllers/cluster/assess/integrity/alarms.ts';
import type { AlarmFacts } from '../../../../../../src/controllers/cluster/observed/answer.ts';
import { alarmsRule } from '../../../../../../src/controllers/cluster/rules/integrity/alarms.rule.ts';
import {
  withComparedHashes,
  down,
  latched,
  member,
  members,
  observed,
  running,
  unreachable,
  voter,
  withoutQuorum,
  withStatus,
} from '../../../../../support/builders/observed.ts';
import { testRuleTable } from '../../../../../support/rule-table.ts';

const gibi = 1024 ** 3;
const raising = (...all: readonly AlarmFacts[]) => members(...['a', 'b', 'c'].map((short) => full(short, all)));
const full = (short: string, all: readonly AlarmFacts[]) =>
  member(short, voter(), running({ alarms: all, dbSize: 2 * gibi, quota: 2 * gibi }));
/** All members have the alarm. */
const corrupt = (...all: readonly AlarmFacts[]) =>
  members(...['a', 'b', 'c'].map((short) => member(short, voter(), alarmed(...all))));
const alarmed = (...all: readonly AlarmFacts[]) => running({ alarms: all.length === 0 ? [{ type: 'CORRUPT' }] : all });
const stopped = down('etcd ended with code 1: found data inconsistency with peers', 'DataDiffers');
const noted = latched({ data: 'Differs' });

const disarming = { kind: 'act', reason: 'DisarmingAlarm', steps: ['Disarm alarm CORRUPT'] } as const;

testRuleTable(alarmsRule, {
  'no alarm is on': { given: observed() },
  'the rule `space` ends the alarm NOSPACE': { given: observed(raising({ type: 'NOSPACE', memberID: 'a1' })) },
  'CORRUPT, and members that were not compared yet: the rule `integrity` says so': { given: observed(corrupt()) },
  'CORRUPT, and different data': { given: observed(corrupt(), withComparedHashes({ a: 'x', b: 'x', c: 'y' })) },
  'CORRUPT, and all members have the same data: a false alarm, and each alarm ends': {
    given: observed(
      corrupt({ type: 'CORRUPT', memberID: 'b1' }, { type: 'CORRUPT' }),
      withComparedHashes({ a: 'x', b: 'x', c: 'x' }),
    ),
    expected: { kind: 'act', reason: 'FalseAlarm', steps: ['Disarm alarm CORRUPT b1', 'Disarm alarm CORRUPT'] },
  },
  'CORRUPT, and the member with other data has just left': {
    given: observed(
      members(
        member('a', voter(), alarmed()),
        member('b', voter(), alarmed()),
        member('c', latched({ removed: 'Corrupt' })),
      ),
      withComparedHashes({ a: 'x', b: 'x', c: 'y' }),
    ),
    expected: disarming,
  },
  'CORRUPT, and etcd does not start on the member with other data': {
    given: observed(
      members(member('a', voter(), alarmed()), member('b', voter(), alarmed()), member('c', voter(), stopped, noted)),
      withComparedHashes({ a: 'x', b: 'x' }),
    ),
    expected: disarming,
  },
  'CORRUPT, and a member does not answer: clients possibly still use it': {
    given: observed(
      members(
        member('a', voter(), alarmed()),
        member('b', voter(), alarmed()),
        member('c', voter(), unreachable('no answer'), noted),
      ),
      withComparedHashes({ a: 'x', b: 'x' }),
    ),
    expected: { kind: 'wait', reason: 'ComparingData', holds: rulesBlockedBy(['same data']) },
    names: ['shop-ccccc'],
  },
  'CORRUPT, and the only voter': {
    given: observed(members(member('a', voter(), alarmed()))),
    expected: { kind: 'act', reason: 'FalseAlarm', steps: ['Disarm alarm CORRUPT'] },
  },
  'CORRUPT without quorum': { given: observed(corrupt(), withoutQuorum) },
  'an alarm of a newer etcd': {
    given: observed(raising({ type: 'UNKNOWN', memberID: 'b1' })),
    expected: {
      kind: 'stalled',
      reason: 'UnknownAlarm',
      holds: ['learners', 'scale', 'correction', 'rollout', 'faults', 'defragmentation', 'rebalance'],
    },
    commands: ['kubectl -n prod exec svc/shop-client -- etcdctl alarm list', 'etcdctl alarm disarm'],
  },
  'the answer of a wrong member does not count': {
    given: observed(members(member('a', voter(), running({ alarms: [{ type: 'CORRUPT' }], memberID: 'other' })))),
  },
});

test('with authentication, the command needs a password, which etcdctl cannot ask for', () => {
  const o = observed(raising({ type: 'UNKNOWN', memberID: 'b1' }), withStatus({ auth: { enabled: true } }));
  expect(alarmsRule.decide(o)).toMatchObject({
    action: expect.stringContaining('-- etcdctl --user root:PASSWORD alarm list'),
  });
});

test('the status has each alarm once, with the member that etcd names', () => {
  const all = [{ type: 'NOSPACE', memberID: 'b1' }, { type: 'NOSPACE', memberID: 'f00' }, { type: 'CORRUPT' }] as const;
  expect(formatAlarms(observed(raising(...all)))).toEqual(['CORRUPT', 'NOSPACE (f00)', 'NOSPACE (shop-bbbbb)']);
});
