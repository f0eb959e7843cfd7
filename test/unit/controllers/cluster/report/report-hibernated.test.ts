// The status of a hibernated cluster: no member runs, and that is no problem.
import { describe, expect, test } from '@jest/globals';
import type { Observed } from '../../../../../src/controllers/cluster/observed/observed.ts';
import { planCluster } from '../../../../../src/controllers/cluster/plan.ts';
import { clusterStatusOf } from '../../../../../src/controllers/cluster/report/status.ts';
import {
  claim,
  latched,
  member,
  members,
  noPod,
  observed,
  ticket,
  beforeBootstrap,
  voter,
  withoutQuorum,
  withSpec,
  type Modifier,
} from '../../../../support/builders/observed.ts';

const sleeper = (short: string) => member(short, latched(), ticket('voided'), noPod());
const asleep = withSpec({ size: 0 });
const allSleep: Modifier = (o) => asleep(withoutQuorum(members(sleeper('a'), sleeper('b'), sleeper('c'), former)(o)));
const former = member('q', latched({ removed: 'Scaled' }), ticket('none'), noPod());

function conditionsOf(o: Observed, failure?: Parameters<typeof clusterStatusOf>[2]): Record<string, string> {
  const found = clusterStatusOf(o, planCluster(o), failure).conditions ?? [];
  return Object.fromEntries(found.map(({ type, status, reason }) => [type, `${status} ${reason}`]));
}

const well = {
  Ready: 'True Hibernated',
  Reconciling: 'False Hibernated',
  Stalled: 'False NotStalled',
  Available: 'False Hibernated',
  UpToDate: 'True Hibernated',
  Degraded: 'False Hibernated',
};

describe('hibernated', () => {
  test('the cluster is Ready and not Available', () => {
    expect(conditionsOf(observed(allSleep))).toEqual(well);
  });

  test('also if no member has ever started', () => {
    const o = observed(beforeBootstrap, asleep, (born) => ({ ...born, services: observed().services }));
    expect(conditionsOf(o)).toEqual(well);
  });

  test('the cluster tolerates no failure, and 0 of 0 members are ready', () => {
    expect(clusterStatusOf(observed(allSleep), planCluster(observed(allSleep)))).toMatchObject({
      size: 3,
      wantedSize: 0,
      readyMembers: 0,
      membersReady: '0/0',
      failuresTolerated: 0,
      plan: { kind: 'Settled', reason: 'Hibernated' },
    });
  });

  test('the cluster stays Ready during a pause', () => {
    const o = observed(allSleep, withSpec({ paused: true }));
    expect(conditionsOf(o)).toMatchObject({ Ready: 'True Paused', Degraded: 'False Hibernated' });
  });

  test('a refusal makes the cluster Degraded', () => {
    const failure = { reason: 'Forbidden', message: 'no', degrades: true };
    expect(conditionsOf(observed(allSleep), failure)).toMatchObject({ Degraded: 'True Forbidden' });
  });

  test('if a pause keeps members running, the cluster is not Ready', () => {
    const o = observed(asleep, withSpec({ paused: true }));
    expect(conditionsOf(o)).toMatchObject({ Ready: 'False Paused', UpToDate: 'False SizeDiffers' });
  });

  test('if the only voter would lose its data, it keeps running and a person must act', () => {
    const o = observed(asleep, members(member('a', voter(), claim({ deleting: true }))));
    expect(conditionsOf(o)).toMatchObject({
      Ready: 'False PVCDeleted',
      Stalled: 'True PVCDeleted',
      Available: 'True QuorumServes',
    });
  });
});
