// No wait leaves a lasting outage without an action.
import { expect, test } from '@jest/globals';
import type { Observed } from '../../../../../src/controllers/cluster/observed/observed.ts';
import { planCluster, type Plan } from '../../../../../src/controllers/cluster/plan.ts';
import { clusterStatusOf } from '../../../../../src/controllers/cluster/report/status.ts';
import { wait } from '../../../../../src/controllers/cluster/rules/shared/rule.ts';
import { isReason, natureOf, reasons, type Reason } from '../../../../../src/crd/reasons.ts';
import {
  member,
  members,
  noPod,
  observed,
  pod,
  unreachable,
  voter,
  withoutQuorum,
  withSpec,
  withStatus,
  type MemberModifier,
} from '../../../../support/builders/observed.ts';
import { commandsIn, lintMessages } from '../../../../support/wording.ts';

const all = (...is: MemberModifier[]) => members(...['a', 'b', 'c'].map((short) => member(short, voter(), ...is)));
const neverListens = observed(
  all(pod({ containersReady: false }), unreachable('connection refused', { refused: true })),
  withoutQuorum,
);
const waitFor = (reason: Reason, details = {}): Plan => ({ ...wait(reason, 'It waits.', details), held: [] });

/** `status.plan` when the cluster has not changed for so long. */
function planAfter(seconds: number, o: Observed, plan = planCluster(o), later = plan) {
  return clusterStatusOf({ ...withStatus(clusterStatusOf(o, plan))(o), now: o.now + seconds * 1000 }, later).plan;
}

test('members that never finish their start get an action after a minute', () => {
  expect(planAfter(59, neverListens)?.action).toBeUndefined();
  const plan = planAfter(60, neverListens);
  expect([plan?.reason, commandsIn(plan), lintMessages(plan)]).toEqual([
    'WaitingForQuorum',
    ['kubectl -n prod logs shop-aaaaa'],
    [],
  ]);
});

test.each([
  ['without a quorum', neverListens],
  ['with closed readiness gates', observed(all(pod({ inQuorum: false })))],
])('%s, only the queue of new clusters waits without an action', (_, o) => {
  const waits = Object.keys(reasons)
    .filter(isReason)
    .filter((reason) => natureOf(reason) !== 'purpose');
  expect(waits.filter((reason) => planAfter(60, o, waitFor(reason))?.action === undefined)).toEqual(['WaitingForTurn']);
});

test('work gets an action only when its progress stops', () => {
  const at = (done: number) => waitFor('ReplacingData', { progress: { done, total: 9, unit: 'Bytes' } });
  expect(planAfter(60, neverListens, at(1), at(2))?.action).toBeUndefined();
  expect(planAfter(60, neverListens, at(1), at(1))?.action).toBeDefined();
});

test.each([
  ['serves', observed()],
  ['is hibernated', observed(withSpec({ size: 0 }), all(noPod()), withoutQuorum)],
])('a cluster that %s gets none', (_, o) => {
  expect(planAfter(600, o, waitFor('WaitingForVolume'))?.action).toBeUndefined();
});
