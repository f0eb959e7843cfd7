// Unused space goes back to the disk before a database is full: by a restart, while the member runs, or as an
// EtcdOperation asks.
import { describe, expect, test } from '@jest/globals';
import { isOutdated } from '../../../../../../src/controllers/cluster/assess/outdated.ts';
import type { Observed } from '../../../../../../src/controllers/cluster/observed/observed.ts';
import { clusterConditions } from '../../../../../../src/controllers/cluster/report/conditions.ts';
import { planCluster } from '../../../../../../src/controllers/cluster/plan.ts';
import { rolloutRule } from '../../../../../../src/controllers/cluster/rules/rollout/rollout.rule.ts';
import { defragmentationRule } from '../../../../../../src/controllers/cluster/rules/storage/defragmentation.rule.ts';
import {
  withOperation,
  filled,
  noSpaceAlarms,
  withMemberWithdrawn,
  withdrawn,
} from '../../../../../support/builders/full-databases.ts';
import {
  down,
  latched,
  member,
  members,
  now,
  observed,
  pod,
  voter,
  withSpec,
  withStatus,
  type MemberModifier,
  type Modifier,
} from '../../../../../support/builders/observed.ts';
import { inMemory } from '../../../../../support/builders/observed.ts';
import { withFixedQuota } from '../../../../../support/builders/on-volumes.ts';
import { summarizeVerdict, testRuleTable } from '../../../../../support/rule-table.ts';
import { history } from '../../../../../support/loop/history.ts';
import { destination } from '../../../../../support/loop/snapshots.ts';
import { stepsOf } from '../../../../../../src/controllers/cluster/rules/shared/rule.ts';
import { planAfterWithdrawal } from '../../../../../support/builders/withdrawal.ts';

const hour = 3_600_000;
const three = (...is: readonly MemberModifier[]): Modifier =>
  members(...['a', 'b', 'c'].map((short) => member(short, voter(), ...is)));
const aged = (ms: number) => pod({ createdAt: now - ms });
const old = aged(1000 * hour);
const wasteful = [filled(0.85, 0.3), old];
const closed = withSpec({ maintenance: { windows: [{ schedule: '0 12 * * *', duration: '1h' }] } });
const version = (is: string): MemberModifier => latched({ version: is });
const defragmented = (ms: number) => latched({ defragmented: new Date(now - ms).toISOString() });

const savedBy =
  (name: string, isRunning: boolean, snapshot = 'nightly'): Modifier =>
  (o) => ({ ...o, snapshotAgents: [{ pod: 'nightly-1', uid: '1', snapshot, member: name, isRunning }] });

testRuleTable(defragmentationRule, {
  'all databases have room': { given: observed() },
  'members that can restart are left to the rule `rollout`': { given: observed(three(...wasteful)) },
  '3.4 cannot defragment at its start, so its members do that while they run': {
    given: observed(withSpec({ version: '3.4.31' }), three(...wasteful, version('3.4.31')), withMemberWithdrawn('b')),
    expected: { kind: 'act', reason: 'Defragmenting', steps: ['Defragment shop-bbbbb', 'Latch shop-bbbbb'] },
    printed: true,
  },
  'a restart would lose data in memory': {
    given: observed(
      withSpec({ storage: { medium: 'Memory' } }),
      three(...wasteful, inMemory()),
      withMemberWithdrawn('b'),
    ),
    expected: { kind: 'act', reason: 'Defragmenting', steps: ['Defragment shop-bbbbb', 'Latch shop-bbbbb'] },
  },
  'an only member is defragmented when it is nearly full': {
    given: observed(members(member('a', voter(), ...wasteful))),
    expected: { kind: 'act', reason: 'Defragmenting', steps: ['Defragment shop-aaaaa', 'Latch shop-aaaaa'] },
  },
  'a defragmentation in the future postpones none': {
    given: observed(members(member('a', voter(), ...wasteful, defragmented(-1000 * hour)))),
    expected: { kind: 'act', reason: 'Defragmenting', steps: ['Defragment shop-aaaaa', 'Latch shop-aaaaa'] },
  },
  'a member that sends a snapshot is not defragmented': {
    given: observed(members(member('a', voter(), ...wasteful)), savedBy('shop-aaaaa', true)),
    expected: { kind: 'wait', reason: 'Defragmenting', holds: [] },
  },
  'a snapshot that has not begun goes second': {
    given: observed(members(member('a', voter(), ...wasteful)), savedBy('shop-aaaaa', false)),
    expected: {
      kind: 'act',
      reason: 'Defragmenting',
      steps: ['CancelSnapshot shop-aaaaa', 'Defragment shop-aaaaa', 'Latch shop-aaaaa'],
    },
  },
  'a usage analysis yields to a defragmentation': {
    given: observed(members(member('a', voter(), ...wasteful)), savedBy('shop-aaaaa', true, '')),
    expected: {
      kind: 'act',
      reason: 'Defragmenting',
      steps: ['CancelSnapshot shop-aaaaa', 'Defragment shop-aaaaa', 'Latch shop-aaaaa'],
    },
  },
  'the snapshot of another member goes on': {
    given: observed(
      three(...wasteful, version('3.4.31')),
      withSpec({ version: '3.4.31' }),
      withMemberWithdrawn('b'),
      savedBy('shop-ccccc', true),
    ),
    expected: { kind: 'act', reason: 'Defragmenting', steps: ['Defragment shop-bbbbb', 'Latch shop-bbbbb'] },
  },
  'an only member is not silent for half an empty file': {
    given: observed(members(member('a', voter(), filled(0.5, 0.1), old))),
  },
  'an only member waits for a maintenance window': {
    given: observed(closed, members(member('a', voter(), ...wasteful))),
  },
  'not while another member is down': {
    given: observed(
      members(member('a', voter(), ...wasteful, version('3.4.31')), member('b', voter(), down()), member('c', voter())),
    ),
  },

  'an EtcdOperation asks for all members, also where little comes back': {
    given: observed(three(), withOperation({ type: 'Defragment' }), withMemberWithdrawn('b')),
    expected: { kind: 'act', reason: 'Defragmenting', steps: ['Defragment shop-bbbbb', 'Latch shop-bbbbb'] },
    printed: true,
  },
  'the leader comes last': {
    given: observed(
      members(
        member('a', voter()),
        member('b', voter(), defragmented(59_000)),
        member('c', voter(), defragmented(30_000)),
      ),
      withOperation({ type: 'Defragment' }),
    ),
    expected: { kind: 'act', reason: 'MovingLeader', steps: ['MoveLeader shop-bbbbb'] },
  },
  'an EtcdOperation asks for one member, and gives old values up': {
    given: observed(
      three(filled(0.5, 0.5)),
      withOperation({ type: 'Defragment', member: 'shop-ccccc', compact: true }),
      withMemberWithdrawn('c'),
    ),
    expected: {
      kind: 'act',
      reason: 'Defragmenting',
      steps: ['Compact shop-ccccc', 'Defragment shop-ccccc', 'Latch shop-ccccc'],
    },
  },
  'an EtcdOperation that is complete asks for nothing': {
    given: observed(three(defragmented(59_000)), withOperation({ type: 'Defragment' })),
  },
  'a note of the second in which the EtcdOperation was created can be that of a deleted one': {
    given: observed(three(defragmented(60_000)), withOperation({ type: 'Defragment' }), withMemberWithdrawn('b')),
    expected: { kind: 'act', reason: 'Defragmenting', steps: ['Defragment shop-bbbbb', 'Latch shop-bbbbb'] },
  },
  'an EtcdOperation that is possibly refused asks for nothing yet': {
    given: observed(three(), withOperation({ type: 'Defragment' }, {})),
  },
  'an EtcdOperation waits for a maintenance window': {
    given: observed(closed, three(), withOperation({ type: 'Defragment' })),
    expected: { kind: 'wait', reason: 'WaitingForWindow', holds: [] },
    mentions: ['2026-01-01T12:00:00Z'],
    waitsMs: 43_200_000,
  },
  'an EtcdOperation ignores maintenance windows': {
    given: observed(
      closed,
      three(),
      withOperation({ type: 'Defragment', ignoreWindow: true }),
      withMemberWithdrawn('b'),
    ),
    expected: { kind: 'act', reason: 'Defragmenting', steps: ['Defragment shop-bbbbb', 'Latch shop-bbbbb'] },
  },

  'the data itself fills most of the quota': {
    given: observed(three(filled(0.85, 0.82))),
    expected: { kind: 'wait', reason: 'AlmostFull', holds: [] },
    mentions: ['12Gi'],
  },
  'the data fills most of a quota in the spec': {
    given: observed(withFixedQuota, three(filled(0.85, 0.82))),
    expected: { kind: 'wait', reason: 'AlmostFull', holds: [] },
    printed: true,
  },
  'the size that is needed never falls while the data needs one': {
    given: observed(withStatus({ neededStorageSize: '16Gi' }), three(filled(0.85, 0.72))),
    expected: { kind: 'wait', reason: 'AlmostFull', holds: [] },
    mentions: ['16Gi'],
  },
  'the spec asks for enough already': {
    given: observed(withSpec({ storage: { size: '12Gi' } }), three(filled(0.85, 0.82))),
  },
});

describe('a restart gives space back', () => {
  const isDue = (o: Observed) => o.members.some((m) => isOutdated(o, m));

  test('the followers first, with all that protects the quorum', () => {
    const o = observed(three(...wasteful));
    expect(summarizeVerdict(rolloutRule, o)).toEqual({
      kind: 'act',
      reason: 'RestartingMember',
      steps: ['DryRunPod shop-bbbbb', 'EvictPod shop-bbbbb'],
    });
    const verdicts = clusterConditions(o, planCluster(o)).filter(({ type }) => type === 'UpToDate');
    expect(verdicts).toMatchObject([{ status: 'False' }]);
    expect([planAfterWithdrawal(o).message, verdicts[0]?.message]).toMatchSnapshot();
  });

  test.each<[string, boolean, readonly Modifier[]]>([
    ['the file is nearly full', true, [three(filled(0.8, 0.6), old)]],
    ['the file is not nearly full', false, [three(filled(0.79, 0.6), old)]],
    ['more than half of the file is empty', true, [three(filled(0.4, 0.19), old)]],
    ['too little comes back', false, [three(filled(0.1, 0.02), old)]],
    [
      'less is enough by the spec',
      true,
      [three(filled(0.1, 0.02), old), withSpec({ maintenance: { defragment: { minReclaim: '100Mi' } } })],
    ],
    [
      'the policy is Never',
      false,
      [three(...wasteful), withSpec({ maintenance: { defragment: { policy: 'Never' } } })],
    ],
    ['a nearly full member has restarted in the last hour', false, [three(filled(0.85, 0.3), aged(hour - 1))]],
    ['a half-empty member has restarted in the last week', false, [three(filled(0.4, 0.1), aged(167 * hour))]],
    ['a half-empty member has rested for a week', true, [three(filled(0.4, 0.1), aged(168 * hour))]],
    ['the member was defragmented a moment ago', false, [three(...wasteful, defragmented(60_000))]],
    ['maintenance windows are closed', false, [three(...wasteful), closed]],
    ['the rollout is paused', false, [three(...wasteful), withSpec({ rollout: { paused: true } })]],
    [
      'a database is full, and the rule `space` works',
      false,
      [three(filled(1, 0.3, { alarms: noSpaceAlarms('a1') }), old)],
    ],
  ])('%s: %s', (_, is, given) => {
    expect(isDue(observed(...given))).toBe(is);
  });
});

describe('the client Service during a defragmentation', () => {
  const notReady = pod({ ready: false });
  const asked = withOperation({ type: 'Defragment' });
  const plannedFor = (b: readonly MemberModifier[], others: readonly MemberModifier[], ...more: Modifier[]) => {
    const all = ['a', 'b', 'c'].map((short) =>
      member(short, voter(), filled(0.1, 0.1), ...(short === 'b' ? b : others)),
    );
    const plan = planCluster(observed(members(...all), ...more));
    return plan.kind === 'act' ? plan.steps[0] : plan;
  };
  const gate = (inQuorum: boolean) => ({ kind: 'SetInQuorum', member: 'shop-bbbbb', inQuorum });
  const begins = { kind: 'Defragment', member: 'shop-bbbbb' };
  const waits = { kind: 'wait', reason: 'Defragmenting' };

  test.each<[string, MemberModifier[], MemberModifier[], Record<string, unknown>]>([
    ['the member leaves first', [], [], gate(false)],
    ['proxies get time to follow', [withdrawn(1_000)], [], waits],
    ['the kubelet gets time to follow', [withdrawn(), pod({ ready: true })], [], waits],
    ['a silent kubelet stops nothing', [withdrawn(20_000), pod({ ready: true })], [], begins],
    ['then it begins', [withdrawn()], [], begins],
    ['the member returns afterwards', [withdrawn(), defragmented(1_000)], [], gate(true)],
    ['the next member waits until it is ready', [notReady, defragmented(1_000)], [], waits],
    ['the only member that serves stays', [], [notReady], begins],
    ['the member returns at once if no other serves', [withdrawn()], [notReady], gate(true)],
  ])('%s', (_, b, others, planned) => {
    expect(plannedFor(b, others, asked)).toMatchObject(planned);
  });

  test('the member returns if the operation was deleted', () => {
    expect(plannedFor([withdrawn(60_000)], [])).toMatchObject(gate(true));
  });
});

describe('with a continuous backup, a requested compaction', () => {
  const latest = 1_000;
  const atLatest: MemberModifier = (m) =>
    m.answer.reachable ? { ...m, answer: { ...m.answer, revision: latest } } : m;
  const verdict = { status: 'True', reason: 'HistoryOnTime', message: '' } as const;
  const stored =
    (revision: number, ageMs: number): Modifier =>
    (o) => ({
      ...o,
      history: {
        at: now,
        verdict,
        storedRevision: String(revision),
        backup: { until: new Date(now - ageMs).toISOString() },
      },
    });

  test.each<[string, readonly Modifier[], number | 'wait']>([
    ['waits for a recorder that has not reported', [], 'wait'],
    ['waits for a recorder that is behind', [stored(900, 120_000)], 'wait'],
    ['ends at the last stored revision', [stored(990, 10_000)], 990],
    ['needs no later report if nothing was written', [stored(latest, 120_000)], latest],
    [
      'does not wait if the database is full',
      [
        stored(900, 120_000),
        three(filled(1, 0.3, { alarms: noSpaceAlarms('a1') }), atLatest),
        withMemberWithdrawn('c'),
      ],
      latest,
    ],
  ])('%s', (_, is, expected) => {
    const o = observed(
      three(filled(0.5, 0.5), atLatest),
      withSpec({ backup: { destination, history } }),
      withOperation({ type: 'Defragment', member: 'shop-ccccc', compact: true }),
      withMemberWithdrawn('c'),
      ...is,
    );
    const decided = defragmentationRule.decide(o);
    const compaction = decided && stepsOf(decided).find((step) => step.kind === 'Compact');
    expect(compaction?.revision ?? decided?.kind).toBe(expected);
  });
});
