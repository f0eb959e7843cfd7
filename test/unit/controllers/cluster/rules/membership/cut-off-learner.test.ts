// A learner that is cut off still answers the operator, but knows no leader. It replaces no voter.
import { expect, test } from '@jest/globals';
import type { ObservedMember } from '../../../../../../src/controllers/cluster/observed/member.ts';
import { departuresRule } from '../../../../../../src/controllers/cluster/rules/membership/departures.rule.ts';
import { learnersRule } from '../../../../../../src/controllers/cluster/rules/membership/learners.rule.ts';
import { connectedTo, downFor, downVoter } from '../../../../../support/builders/leaving-members.ts';
import {
  awaitingTicket,
  learner,
  member,
  members,
  observed,
  running,
  previousLearnerLag,
  voter,
} from '../../../../../support/builders/observed.ts';

function cutOff(m: ObservedMember): ObservedMember {
  const connected = running({ raftAppliedIndex: 1000 })(m);
  if (!connected.answer.reachable) return connected;
  const { leader: _, ...answer } = connected.answer;
  return { ...connected, answer };
}

test('it does not become a voter, though it has all entries that it knows of', () => {
  const given = members(member('a', voter()), member('b', learner(), cutOff), member('c', awaitingTicket()));
  expect(learnersRule.decide(observed(given, previousLearnerLag('b', 0)))).toMatchObject({
    kind: 'wait',
    reason: 'WaitingForLearner',
  });
});

test('a dead voter stays a member meanwhile', () => {
  const a = member('a', voter(), connectedTo('b'));
  const b = member('b', voter(), connectedTo('a'));
  const given = members(a, b, downVoter('c'), member('d', learner(), cutOff));
  expect(departuresRule.decide(observed(given, downFor('c', 300_000)))).toMatchObject({
    kind: 'wait',
    reason: 'WaitingForReplacement',
  });
});
