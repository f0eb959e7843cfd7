// How far a learner is that does not serve yet.
import { expect, test } from '@jest/globals';
import { isStuckLearner } from '../../../../src/controllers/cluster/assess/down.ts';
import { learnersRule } from '../../../../src/controllers/cluster/rules/members/learners.ts';
import {
  learner,
  member,
  members,
  now,
  observed,
  running,
  unreachable,
  voter,
} from '../../../support/builders/observed.ts';

const withLearner = (answer: Parameters<typeof unreachable>[1]) =>
  observed(
    members(
      member('a', voter(), running({ dbSize: 800, raftIndex: 9_000 })),
      member('d', learner(), unreachable('silent', answer)),
    ),
  );

test.each([
  { answer: { copying: true, receivedBytes: 200 }, progress: { done: 200, total: 800, unit: 'Bytes' } },
  { answer: { copying: true, receivedBytes: 900 }, progress: undefined },
  { answer: { copying: true }, progress: undefined },
  { answer: { announcing: true, raftAppliedIndex: 4_000 }, progress: { done: 4_000, total: 9_000, unit: 'Entries' } },
] as const)('$answer has the progress $progress', ({ answer, progress }) => {
  expect(learnersRule.decide(withLearner(answer))).toMatchObject({ progress });
});

test.each([
  ['gets nearer', 5_000, false],
  ['stands still', 4_000, true],
  ['has caught up and stays silent', 9_000, true],
])('a silent learner that %s', (_, raftAppliedIndex, isStuck) => {
  const earlier = { now, numbersAt: 0, since: {}, learners: { d1: 5_000 } };
  const o = { ...withLearner({ announcing: true, raftAppliedIndex }), earlier };
  expect(o.members.some((m) => isStuckLearner(o, m))).toBe(isStuck);
});
