// A leader that only the operator cannot reach: the steps that need the leader wait, and the message says why.
import { expect, test } from '@jest/globals';
import { departuresRule } from '../../../../../../src/controllers/cluster/rules/membership/departures.rule.ts';
import { learnersRule } from '../../../../../../src/controllers/cluster/rules/membership/learners.rule.ts';
import { connectedTo } from '../../../../../support/builders/leaving-members.ts';
import {
  learner,
  member,
  members,
  observed,
  running,
  unreachable,
  voter,
  withSpec,
  knowingNoLeader,
} from '../../../../../support/builders/observed.ts';

const follower = (short: string, ...peers: readonly string[]) =>
  member(short, voter(), connectedTo(...peers), (m) =>
    m.answer.reachable ? { ...m, answer: { ...m.answer, leader: 'c1' } } : m,
  );
const a = follower('a', 'b', 'c');
const b = follower('b', 'a', 'c');
const c = member('c', voter(), unreachable());

test('the removal of a voter waits', () => {
  const o = observed(withSpec({ size: 1 }), members(a, b, c));
  expect(departuresRule.decide(o)?.message).toContain('shop-ccccc');
  expect(departuresRule.decide(o)?.message).toMatchSnapshot();
});

test('where no member leads, the message says so', () => {
  const silent = running({ linearizable: true });
  const o = observed(withSpec({ size: 1 }), members(...[a, b].map(silent).map(knowingNoLeader), c));
  expect(departuresRule.decide(o)?.message).toMatchSnapshot();
});

test('the removal of a learner waits', () => {
  const going = member('d', learner(), (m) =>
    m.claim === undefined ? m : { ...m, claim: { ...m.claim, deleting: true } },
  );
  expect(learnersRule.decide(observed(members(a, b, c, going)))?.message).toMatchSnapshot();
});
