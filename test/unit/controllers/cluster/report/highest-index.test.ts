// The status keeps the raft index of the members for a restore that comes when none of them answers.
import { expect, test } from '@jest/globals';
import type { Observed } from '../../../../../src/controllers/cluster/observed/observed.ts';
import { planCluster } from '../../../../../src/controllers/cluster/plan.ts';
import { clusterStatusOf } from '../../../../../src/controllers/cluster/report/status.ts';
import {
  member,
  members,
  observed,
  running,
  unreachable,
  voter,
  withStatus,
} from '../../../../support/builders/observed.ts';

const highest = (o: Observed): number | undefined => clusterStatusOf(o, planCluster(o)).highestRaftIndex;
const at = (raftIndex: number) => members(member('a', voter(), running({ raftIndex })));
const lifted = 1_800_000_000_000_000;

test('a single write does not change it', () => {
  expect([highest(observed(at(lifted + 1))), highest(observed(at(lifted + 2)))]).toEqual([lifted, lifted]);
});

test.each([
  ['no member answers', members(member('a', voter(), unreachable()))],
  ['the members have a lower one', at(5)],
])('it stays if %s', (_, now) => {
  expect(highest(observed(withStatus({ highestRaftIndex: lifted }), now))).toBe(lifted);
});

test('the status keeps the highest revision in the same way', () => {
  const kept = [running({ headerRevision: 2_000_000_007 }), running({ headerRevision: 7 }), unreachable()].map(
    (answer) => {
      const o = observed(withStatus({ highestRevision: 1e9 }), members(member('a', voter(), answer)));
      return clusterStatusOf(o, planCluster(o)).highestRevision;
    },
  );
  expect(kept).toEqual([2e9, 1e9, 1e9]);
});
