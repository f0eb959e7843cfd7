// What the real plan does about slow, stuck and partly connected members, and what it leaves alone.
import { describe, expect, test } from '@jest/globals';
import type { ObservedMember } from '../../../src/controllers/cluster/observed/member.ts';
import { planCluster } from '../../../src/controllers/cluster/plan.ts';
import { clusterStatusOf } from '../../../src/controllers/cluster/report/status.ts';
import type { RaftMetrics } from '../../../src/etcd/etcd.ts';
import * as build from '../../support/builders/observed.ts';
import { run, type Story } from './run.ts';
import type { Fault, World } from './world.ts';
import { withoutUndefined } from '../../../src/values/without-undefined.ts';

const slow = { fsyncMs: 200 };
const stalled = { fsyncMs: Infinity };
const always = (faults: Record<string, Fault>, more: Omit<Story, 'faults'> = {}): Story => ({
  faults: () => faults,
  ...more,
});
const until = (end: number, faults: Record<string, Fault>, seconds: number): Story => ({
  faults: (world) => (world.seconds < end ? faults : {}),
  seconds,
});
const recovery = (replaceAfter: string, onDegradedMember: 'Mitigate' | 'Report' = 'Mitigate') =>
  build.withSpec({ recovery: { replaceAfter, onDegradedMember } });
const soon = { given: recovery('30s'), seconds: 210 };

const change =
  (letters: string, modify: build.MemberModifier): build.Modifier =>
  (o) => ({ ...o, members: o.members.map((m) => (letters.includes(m.name.slice(-1)) ? modify(m) : m)) });
const raftOf = (letters: string, modify: (raft: RaftMetrics) => RaftMetrics) =>
  change(letters, (m) => (m.answer.raft ? { ...m, answer: { ...m.answer, raft: modify(m.answer.raft) } } : m));
const quickDisks = (letters: string) => raftOf(letters, (raft) => ({ ...raft, fsyncSeconds: raft.fsyncs / 1000 }));
const standingLog = raftOf('b', (raft) => ({ ...raft, fsyncs: 0, committed: 1 }));
function withoutNote(m: ObservedMember): ObservedMember {
  const { degraded: _, ...latch } = m.latch;
  return { ...m, latch };
}
const movedAhead: build.Modifier = (o) => {
  const degraded = {
    cause: 'SlowDisk',
    evidence: '',
    relapses: 0,
    since: 0,
    endedAt: 1,
    move: { at: o.now + 3_600_000, term: 0 },
  } as const;
  return change('c', (m) => ({ ...m, latch: { ...m.latch, degraded } }))(o);
};
const answering: build.MemberModifier = (m) =>
  m.answer.reachable ? { ...m, answer: { ...m.answer, linearizable: true } } : m;
const cordon =
  (cordoned: boolean): build.Modifier =>
  (o) => ({ ...o, nodes: { ...o.nodes, 'node-c': { gone: false, ready: true, cordoned } } });
const from = (start: number, modify: build.Modifier): Pick<Story, 'given'> => ({
  given: (o, { seconds }) => (seconds < start ? o : modify(o)),
});

function actionsOf(story: Story): string {
  const { actions, violations } = run(story);
  expect(violations).toEqual([]);
  return actions.join(', ');
}

describe.each([3, 5])('with %i members', (size) => {
  test.each<[string, Story, string]>([
    ['a slow leader', always({ a: slow }), 'lead b, close a'],
    [
      'a slow leader, after a move that is dated in the future',
      always({ a: slow }, { given: movedAhead }),
      'lead b, close a',
    ],
    ['a slow follower', always({ b: slow }, soon), 'close b'],
    ['a disk that recovers', until(60, { b: slow }, 150), 'close b, open b'],
    ['a very slow follower', always({ b: { fsyncMs: 2_000 } }, soon), 'close b, restart b, replace b'],
    [
      'a very slow follower that passes some reads',
      always(
        { b: { fsyncMs: 2_000 } },
        { given: (o, { seconds }) => (seconds % 15 === 0 ? change('b', answering)(o) : o) },
      ),
      'close b, restart b',
    ],
    ['a stalled follower', always({ b: stalled }, soon), 'close b, restart b, replace b'],
    ['a stalled leader', always({ a: stalled }, soon), 'close a, restart a, replace a'],
    ['a stall that blocks Status', always({ b: { ...stalled, operatorDelayMs: Infinity } }), 'close b, restart b'],
    ['a member that never applies again', always({ b: { blockedBy: 'hash' } }), 'close b, restart b'],
    ['a cut link to the leader', always({ b: { cutFrom: 'a' } }, soon), 'lead c'],
    ['a cut link between followers', always({ b: { cutFrom: 'c' } }), ''],
    ['an isolated member', always({ b: { cutFrom: 'acde' } }, soon), 'close b, restart b, replace b'],
  ])('%s', (_, story, actions) => {
    expect(actionsOf({ ...story, size })).toBe(actions);
  });
});

/** The slow member wins an election after a minute. */
function slowLeaderAgain(world: World) {
  if (world.seconds === 60) world.lead('a');
  return { a: slow };
}

/** A safety rule, a story with the right actions, and a mutant with its wrong ones. */
const safetyRules: readonly (readonly [string, Story, string, build.Modifier, RegExp])[] = [
  ['a member is judged against its peers', always({ a: slow, b: slow, c: slow }), '', quickDisks('bc'), /lead/],
  ['two suspects are only reported', always({ b: slow, c: slow }, { size: 5 }), '', quickDisks('c'), /close b/],
  [
    'slowness that follows the leadership is only reported',
    { faults: ({ leader }) => ({ [leader]: slow }), seconds: 900 },
    'lead b',
    change('abc', withoutNote),
    /lead.*lead/,
  ],
  [
    'the limit on transfers survives the operator',
    { faults: slowLeaderAgain, forgets: true },
    'lead b',
    change('a', withoutNote),
    /lead.*lead/,
  ],
  ['silence is no evidence', always({ b: { operatorDelayMs: Infinity } }, soon), '', standingLog, /restart b/],
  ['a hash gets its time', until(57, { b: { blockedBy: 'hash' } }, 90), '', standingLog, /restart b/],
  [
    'a member that receives a snapshot is left alone',
    always({ b: { blockedBy: 'snapshot' } }),
    '',
    raftOf('b', (raft) => withoutUndefined<RaftMetrics>({ ...raft, isBusy: undefined })),
    /restart b/,
  ],
  [
    'a member that starts is left alone',
    {
      ...until(18, { b: stalled }, 30),
      given: change('b', build.pod({ resources: { asked: {}, startedAt: build.now } })),
    },
    '',
    change('b', build.pod({ resources: { asked: {}, startedAt: 0 } })),
    /close b/,
  ],
  [
    'a member that is only slow is not restarted',
    always({ b: { fsyncMs: 700 } }, soon),
    'close b',
    change('b', (m) => (m.answer.reachable ? { ...m, answer: { ...m.answer, linearizable: false } } : m)),
    /restart b/,
  ],
  [
    'a restart needs a healthy quorum of the others',
    always({ b: stalled, c: { blockedBy: 'snapshot' } }),
    '',
    change('c', answering),
    /restart b/,
  ],
  [
    'a closed gate needs a healthy quorum of the others',
    always({ b: slow, c: { blockedBy: 'snapshot' } }),
    '',
    change('c', answering),
    /close b/,
  ],
  [
    'the last gate is open',
    always({ b: slow }, from(60, change('ac', build.pod({ ready: false })))),
    'close b, open b',
    change('ac', build.pod({ ready: true })),
    /^close b$/,
  ],
  [
    'a slow member blocks no drain',
    always({ b: slow }, from(60, cordon(true))),
    'close b, open b',
    cordon(false),
    /^close b$/,
  ],
  [
    'a slow member blocks no rollout',
    always({ b: slow }, from(60, change('c', build.pod({ podHash: 'old' })))),
    'close b, open b',
    build.withSpec({ rollout: { paused: true } }),
    /^close b$/,
  ],
  [
    'the one restart survives the operator',
    always({ b: stalled }, { forgets: true, seconds: 240 }),
    'close b, restart b',
    change('b', withoutNote),
    /restart.*restart/,
  ],
  [
    'no restart ends data with its Pod',
    always(
      { b: stalled },
      {
        given: (o) =>
          build.withSpec({ storage: { medium: 'Memory' }, rollout: { paused: true } })(
            change('abc', build.inMemory())(o),
          ),
      },
    ),
    'close b',
    change('b', (m) => ({ ...build.member('b'), ...build.pod({ medium: 'Disk' })(m) })),
    /restart b/,
  ],
  [
    'a restart waits for its slot, and a replacement for the restart',
    always({ b: stalled }, { given: (o) => ({ ...recovery('30s')(o), waitsForRestartSlot: true }) }),
    'close b',
    (o) => withoutUndefined<typeof o>({ ...o, waitsForRestartSlot: undefined }),
    /restart b/,
  ],
  [
    'replaceAfter: Never holds',
    always({ b: stalled }, { given: recovery('Never'), seconds: 480 }),
    'close b, restart b',
    recovery('5m'),
    /replace b/,
  ],
  [
    'Report changes nothing',
    always({ b: stalled }, { given: recovery('30s', 'Report') }),
    '',
    recovery('30s'),
    /close b/,
  ],
  [
    'nothing happens while paused',
    always({ a: slow }, { given: build.withSpec({ paused: true }) }),
    '',
    build.withSpec({ paused: false }),
    /lead/,
  ],
  [
    'a fault that comes and goes causes no flapping',
    { faults: ({ seconds }) => (seconds % 105 < 15 ? { b: stalled } : {}), seconds: 600 },
    'close b, open b, close b',
    change('b', withoutNote),
    /(close b.*){5}/,
  ],
];

describe.each(safetyRules)('%s', (_, ...[story, actions, mutant, wrong]) => {
  test('in the real plan', () => expect(actionsOf(story)).toBe(actions));
  test('and not in its mutant', () => expect(run(story, mutant).actions.join(', ')).toMatch(wrong));
});

test('a healthy cluster costs no further call, even if the operator is far away', () => {
  const far = { operatorDelayMs: 400 };
  expect([run(always({})).metricReads, run(always({ a: far, b: far, c: far })).metricReads]).toEqual([0, 0]);
});

test.each<[string, Story, string]>([
  [
    'MemberDegraded',
    always({ b: slow }),
    'shop-bbbbb on node node-b is slow: fsync 200 ms, the others 3 ms. It gets no',
  ],
  ['MemberDegraded', until(60, { b: slow }, 105), 'shop-bbbbb on node node-b was slow'],
  ['MemberDegraded', always({ b: stalled }), 'is stuck: its raft log stands at index 1000'],
  ['MemberDegraded', always({ b: { cutFrom: 'a' } }), 'is partitioned: no connection to shop-aaaaa.'],
  ['MemberDegraded', always({ a: { operatorDelayMs: 900 } }), 'answers up to 900 ms late, the others 0.'],
  ['ClusterSlow', always({ a: slow, b: { fsyncMs: 45 }, c: { fsyncMs: 45 } }), 'more than 50 ms on shop-aaaaa.'],
  ['ClusterSlow', always({ a: slow, b: slow, c: slow }), 'fsync takes more than 50 ms'],
])('the status warns: %s %#', (reason, story, text) => {
  const { last } = run(story);
  expect(clusterStatusOf(last, planCluster(last))).toMatchObject({
    phase: 'Degraded',
    conditions: expect.not.arrayContaining([
      expect.objectContaining({ message: expect.stringMatching(/are healthy/) }),
    ]),
    plan: { also: [{ reason, message: expect.stringContaining(text) }] },
  });
});

test('a second fault is no recovery, and the advice spares the member that quorum needs', () => {
  const { last } = run({ faults: ({ seconds }) => ({ b: slow, ...(seconds > 60 && { c: stalled }) }), seconds: 240 });
  expect(clusterStatusOf(last, planCluster(last)).plan?.also).toContainEqual(
    expect.objectContaining({
      message: expect.stringContaining('shop-bbbbb on node node-b is slow'),
      action: expect.stringContaining('quorum needs it'),
    }),
  );
});

test('a slow member that a rollout has restarted leaves the Service without a new detection', () => {
  const restarted = change('b', build.pod({ resources: { asked: {}, startedAt: build.now + 75_000 } }));
  const given: Story['given'] = (o, { seconds }) => (seconds < 75 ? cordon(seconds >= 60)(o) : restarted(o));
  expect(actionsOf(always({ b: slow }, { given, seconds: 90 }))).toBe('close b, open b, close b');
});

const faults: readonly Fault[] = [
  slow,
  stalled,
  { cutFrom: 'a' },
  { blockedBy: 'hash' },
  { operatorDelayMs: Infinity },
];

test.each(faults.flatMap((first) => faults.map((second) => [first, second] as const)))(
  'two faults break no invariant, and leave nothing behind: %o and %o',
  (first, second) => {
    const { violations, last } = run({
      faults: ({ seconds }) => (seconds > 120 ? {} : { b: first, ...(seconds > 24 && { c: second }) }),
      seconds: 330,
    });
    expect(violations).toEqual([]);
    expect(last.members.map(({ pod }) => pod?.inQuorum)).toEqual([true, true, true]);
    expect([clusterStatusOf(last, planCluster(last)).phase, last.earlier?.samples]).toEqual(['Healthy', undefined]);
  },
);
