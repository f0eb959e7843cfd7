// A database has reached its quota: how etcd accepts writes again.
import { describe, expect, test } from '@jest/globals';
import type { Observed } from '../../../../../../src/controllers/cluster/observed/observed.ts';
import { spaceRule } from '../../../../../../src/controllers/cluster/rules/storage/space.rule.ts';
import {
  withOperation,
  filled,
  GiB,
  noSpaceAlarms,
  withMemberWithdrawn,
} from '../../../../../support/builders/full-databases.ts';
import {
  down,
  learner,
  member,
  members,
  observed,
  running,
  unreachable,
  voter,
  withSpec,
  withStatus,
  type MemberModifier,
  type Modifier,
} from '../../../../../support/builders/observed.ts';
import { withFixedQuota } from '../../../../../support/builders/on-volumes.ts';
import { testRuleTable } from '../../../../../support/rule-table.ts';
import { exampleSpec } from '../../desired/example.ts';

const alarms = noSpaceAlarms('b1');
const full = (more: Parameters<typeof filled>[2] = {}) => filled(1, 0.3, { alarms, ...more });
const roomy = () => filled(0.3, 0.3, { alarms });
const crowded = (more: Parameters<typeof filled>[2] = {}) => filled(1, 0.95, { alarms, ...more });
const compacted = { compactRevision: 5000 };

/** Of a, b and c; a leads. */
const three = (a: MemberModifier, b: MemberModifier, c: MemberModifier): Modifier =>
  members(member('a', voter(), a), member('b', voter(), b), member('c', voter(), c));

const keeping = (period: string) =>
  withSpec({ etcd: { ...exampleSpec().etcd, autoCompaction: { mode: 'Periodic', period } } });

const planned = (kind: string, reason: string, ago: number): Modifier =>
  withStatus({ plan: { kind: 'Stalled', reason, message: kind, sinceTime: new Date(ago).toISOString() } });

testRuleTable(spaceRule, {
  'without the alarm, other rules look after the space': {
    given: observed(three(filled(1, 0.3), filled(1, 0.3), filled(1, 0.3))),
  },
  'the first follower deletes old values, defragments, and the PVC gets a note': {
    given: observed(three(full(), full(), full()), withMemberWithdrawn('b')),
    expected: {
      kind: 'act',
      reason: 'FreeingSpace',
      steps: ['Compact shop-bbbbb', 'Defragment shop-bbbbb', 'Latch shop-bbbbb'],
    },
  },
  'the next follower follows': {
    given: observed(three(full(), roomy(), full()), withMemberWithdrawn('c')),
    expected: {
      kind: 'act',
      reason: 'FreeingSpace',
      steps: ['Compact shop-ccccc', 'Defragment shop-ccccc', 'Latch shop-ccccc'],
    },
  },
  'the leader first gives leadership away': {
    given: observed(three(full(), roomy(), roomy())),
    expected: { kind: 'act', reason: 'MovingLeader', steps: ['MoveLeader shop-bbbbb'] },
  },
  'a leader that keeps leadership is never defragmented': {
    given: {
      ...observed(three(full(), roomy(), roomy())),
      earlier: { now: 0, numbersAt: 0, learners: {}, since: {}, moved: { from: 'a1', times: 3 } },
    },
    expected: { kind: 'wait', reason: 'FreeingSpace', holds: [] },
    printed: true,
  },
  'an only member is defragmented while it leads': {
    given: observed(members(member('a', voter(), full()))),
    expected: {
      kind: 'act',
      reason: 'FreeingSpace',
      steps: ['Compact shop-aaaaa', 'Defragment shop-aaaaa', 'Latch shop-aaaaa'],
    },
  },
  'the alarm of each member ends when all have room': {
    given: observed(three(filled(0.3, 0.3, { alarms: noSpaceAlarms('a1', 'b1', 'f00') }), roomy(), roomy())),
    expected: {
      kind: 'act',
      reason: 'FreeingSpace',
      steps: ['Disarm alarm NOSPACE a1', 'Disarm alarm NOSPACE b1', 'Disarm alarm NOSPACE f00'],
    },
  },
  'the alarm stays while a member is silent that perhaps runs: its database is possibly full': {
    given: observed(three(roomy(), roomy(), unreachable())),
    expected: { kind: 'wait', reason: 'FreeingSpace', holds: [] },
    printed: true,
  },
  'a member that is down does not count': {
    given: observed(three(roomy(), roomy(), down())),
    expected: { kind: 'act', reason: 'FreeingSpace', steps: ['Disarm alarm NOSPACE b1'] },
  },
  'no member is defragmented while another one is silent that perhaps runs': {
    given: observed(three(full(), full(), unreachable())),
    expected: { kind: 'wait', reason: 'FreeingSpace', holds: [] },
    names: ['shop-bbbbb', 'shop-ccccc'],
  },
  'no member is defragmented while a learner joins': {
    given: observed(
      members(member('a', voter(), full()), member('b', voter(), full()), member('d', learner(), running({ alarms }))),
    ),
    expected: { kind: 'wait', reason: 'FreeingSpace', holds: [] },
    printed: true,
  },
  'no member is defragmented during an election': {
    given: observed(three(full({ leader: 'unknown' }), full({ leader: 'unknown' }), full({ leader: 'unknown' }))),
    expected: { kind: 'wait', reason: 'FreeingSpace', holds: [] },
    printed: true,
  },
  'without free space in the file, old values are deleted first': {
    given: observed(three(crowded(), crowded(), crowded())),
    expected: {
      kind: 'act',
      reason: 'FreeingSpace',
      steps: ['Compact shop-aaaaa', 'Compact shop-bbbbb', 'Compact shop-ccccc'],
    },
  },
  'a member that counts freed pages late is defragmented': {
    given: observed(three(full(), crowded(compacted), full()), withMemberWithdrawn('b')),
    expected: {
      kind: 'act',
      reason: 'FreeingSpace',
      steps: ['Compact shop-bbbbb', 'Defragment shop-bbbbb', 'Latch shop-bbbbb'],
    },
  },
  'live keys fill the quota: the status names the size that is needed': {
    given: observed(three(crowded(compacted), crowded(compacted), crowded(compacted))),
    expected: { kind: 'stalled', reason: 'NoSpace', holds: [] },
    mentions: ['3.8Gi', '4Gi', 'spec.storage.size', '14Gi'],
  },
  'with a quota in the spec, the status names a quota too': {
    given: observed(withFixedQuota, three(crowded(compacted), crowded(compacted), crowded(compacted))),
    expected: { kind: 'stalled', reason: 'NoSpace', holds: [] },
    printed: true,
  },
  'a cluster that keeps its history for longer than ten minutes is asked': {
    given: observed(keeping('12h'), three(crowded(), crowded(), crowded())),
    expected: { kind: 'stalled', reason: 'NoSpace', holds: [] },
    printed: true,
  },
  'an EtcdOperation gives the history up': {
    given: observed(
      keeping('12h'),
      three(crowded(), crowded(), crowded()),
      withOperation({ type: 'Defragment', compact: true }),
    ),
    expected: {
      kind: 'act',
      reason: 'FreeingSpace',
      steps: ['Compact shop-aaaaa', 'Compact shop-bbbbb', 'Compact shop-ccccc'],
    },
  },
  'a larger quota is on its way': {
    given: observed(
      withSpec({ storage: { size: '24Gi' } }),
      three(crowded(compacted), crowded(compacted), filled(0.95, 0.95, { alarms, quota: 10 * GiB })),
    ),
    expected: { kind: 'wait', reason: 'FreeingSpace', holds: [] },
    printed: true,
  },
  'the policy is Never': {
    given: observed(withSpec({ maintenance: { defragment: { policy: 'Never' } } }), three(full(), full(), full())),
    expected: { kind: 'stalled', reason: 'NoSpace', holds: [] },
    printed: true,
  },
});

test('with the policy Never, the operator asks for a defragmentation only if it gives space back', () => {
  const never = withSpec({ maintenance: { defragment: { policy: 'Never' } } });
  const o = observed(never, three(crowded(compacted), crowded(compacted), crowded(compacted)));
  expect(spaceRule.decide(o)).toMatchObject({
    reason: 'NoSpace',
    action: expect.stringContaining('`spec.storage.size`'),
  });
});

describe('which old values the operator deletes', () => {
  const { etcd } = exampleSpec();
  const revisionOf = (o: Observed) => {
    const verdict = spaceRule.decide(o);
    const steps = verdict?.kind === 'act' ? verdict.steps : [];
    return steps.flatMap((step) => (step.kind === 'Compact' ? step.revision : []))[0];
  };
  test.each([
    ['all, if the cluster keeps them for ten minutes or less', { mode: 'Periodic', period: '10m' }, 5000],
    ['none, if the cluster keeps them for longer', { mode: 'Periodic', period: '11m' }, undefined],
    ['those beyond the number that the cluster keeps', { mode: 'Revision', revisions: 1000 }, 4000],
    ['none, if the cluster keeps more than there are', { mode: 'Revision', revisions: 5000 }, undefined],
  ] as const)('%s', (_, autoCompaction, revision) => {
    const o = observed(
      withSpec({ etcd: { ...etcd, autoCompaction } }),
      three(full(), full(), full()),
      withMemberWithdrawn('b'),
    );
    expect(revisionOf(o)).toBe(revision);
  });
});

test('while clients delete keys, the operator looks only now and then what they free', () => {
  const o = observed(three(crowded(), crowded(), crowded()));
  const after = (...is: readonly Modifier[]) => spaceRule.decide(is.reduce((all, modify) => modify(all), o))?.kind;
  const step = { kind: 'Compact', target: 'shop-aaaaa', sinceTime: '2026-01-01T00:00:00Z' };
  expect(after()).toBe('act');
  expect(after(withStatus({ step }))).toBe('stalled');
  expect(after(planned('', 'NoSpace', o.now - 29_000))).toBe('stalled');
  expect(after(planned('', 'NoSpace', o.now - 30_000))).toBe('act');
});

test('the message changes as rarely as the sizes in the status', () => {
  const messageAfter = (dbSizeInUse: string) => {
    const status = withStatus({ members: [{ name: 'shop-aaaaa', role: 'voter', healthy: true, dbSizeInUse }] });
    const is = filled(1, 0.97, { alarms, ...compacted });
    return spaceRule.decide(observed(status, three(is, is, is)))?.message;
  };
  expect(messageAfter('3.8Gi')).toContain('3.8Gi');
  // The database was filled within a minute, and the status does not show that yet.
  expect(messageAfter('16Ki')).toContain('3.9Gi');
});
