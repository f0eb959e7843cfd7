// Operations on members that run: Defragment and MoveLeader. What cannot begin waits, if that can help.
import { describe, expect, test } from '@jest/globals';
import type { EtcdCluster, EtcdClusterStatus, PlanStatus } from '../../../../src/crd/schema/etcdcluster.ts';
import type { EtcdOperationSpec, EtcdOperationStatus } from '../../../../src/crd/schema/etcdoperation.ts';
import { planOperation } from '../../../../src/controllers/operation/plan.ts';
import { reportOperation } from '../../../../src/controllers/operation/report.ts';
import { expectProgress, restartSpec } from '../../../support/loop/operations.ts';
import { exampleSpec } from '../cluster/desired/example.ts';

const now = Date.parse('2026-01-01T00:01:00Z');

const told = (reason: string, message: string): PlanStatus => ({
  kind: 'Wait',
  reason,
  message,
  sinceTime: '2026-01-01T00:00:00Z',
});

const voters = (...names: readonly string[]) => names.map((name) => ({ name, role: 'voter' as const, healthy: true }));

interface Given {
  readonly status?: Partial<EtcdClusterStatus>;
  readonly size?: number;
  readonly deleting?: true;
}

const clusterWith = ({ status, size = 3, deleting }: Given): EtcdCluster => ({
  metadata: { name: 'shop', ...(deleting === true ? { deletionTimestamp: '2026-01-01T00:00:30Z' } : {}) },
  spec: exampleSpec({ size }),
  status: { observedGeneration: 1, size: 3, readyMembers: 3, members: voters('a', 'b', 'c'), ...status },
});

describe('an operation on members that run', () => {
  const begun = { observedGeneration: 1, startTime: '2026-01-01T00:00:30Z' };
  const progress = (spec: Partial<EtcdOperationSpec>, what: Given, status?: EtcdOperationStatus) => {
    const metadata = { namespace: 'prod', name: 'now', creationTimestamp: '2026-01-01T00:00:00Z' };
    const operation = { metadata, spec: restartSpec(spec), ...(status === undefined ? {} : { status }) };
    return planOperation({ now, pods: {}, operation, cluster: clusterWith(what) });
  };
  const [defragment, move] = [{ type: 'Defragment' }, { type: 'MoveLeader', member: 'b' }] as const;
  const done = '2026-01-01T00:00:10Z';
  const defragmented = voters('a', 'b', 'c').map((m) => ({ ...m, defragmentedTime: done }));
  const oneDown = voters('a', 'b', 'c').map((m) => ({ ...m, healthy: m.name !== 'b' }));

  test.each<[string, Partial<EtcdOperationSpec>, Given, string]>([
    ['a cluster at size 0', defragment, { size: 0 }, 'waiting ClusterHibernated'],
    ['a cluster that is being deleted', move, { deleting: true }, 'refused ClusterDeleting'],
    ['a paused cluster', defragment, { status: { phase: 'Paused' } }, 'waiting ClusterPaused'],
    [
      'a member that is down',
      { ...defragment, member: 'b' },
      { status: { members: oneDown, readyMembers: 2 } },
      'waiting MemberNotHealthy',
    ],
    [
      'the next leader is down for a minute',
      move,
      { status: { members: oneDown, readyMembers: 2 } },
      'refused NotMoved',
    ],
    ['a member that does not exist', { ...defragment, member: 'x' }, { size: 0 }, 'refused MemberNotHealthy'],
    ['a cluster without quorum', defragment, { status: { readyMembers: 1 } }, 'waiting QuorumLost'],
  ])('does not begin: %s', (_, spec, what, says) => {
    expectProgress(progress(spec, what), says);
    expect(progress(spec, what, begun)).not.toMatchObject({ reason: says.split(' ')[1] });
  });

  test('gets no start time while it waits, so no rule works on it', () => {
    const o = { now, pods: {}, operation: { spec: restartSpec(defragment) }, cluster: clusterWith({ size: 0 }) };
    const { conditions = [], ...status } = reportOperation(o, planOperation(o));
    expect(Object.keys(status)).toEqual(['observedGeneration', 'message']);
    expect(conditions.filter((each) => each.status === 'True')).toEqual([]);
  });

  test.each<[string, Partial<EtcdOperationSpec>, Given, string]>([
    ['a defragmentation begins', defragment, {}, 'inProgress Defragmenting'],
    [
      'a defragmentation is complete when each PVC has the note',
      defragment,
      { status: { members: defragmented } },
      'succeeded Succeeded',
    ],
    [
      'a defragmentation is not complete while a member is silent',
      defragment,
      {
        status: { members: defragmented.with(1, { name: 'b', role: 'voter', healthy: false, defragmentedTime: done }) },
      },
      'inProgress Defragmenting',
    ],
    [
      'a defragmentation of one member',
      { ...defragment, member: 'b' },
      { status: { members: defragmented.slice(1, 2) } },
      'succeeded Succeeded',
    ],
    [
      'the cure of a full database is complete when etcd accepts writes',
      { ...defragment, compact: true },
      { status: { members: defragmented, alarms: ['NOSPACE (a)'], plan: told('FreeingSpace', 'One waits.') } },
      'inProgress FreeingSpace',
    ],
    ['a member that has left meanwhile', { ...defragment, member: 'x' }, {}, 'refused MemberLeft'],
    ['a move of leadership', move, {}, 'inProgress MovingLeader'],
    [
      'a move of leadership is complete',
      move,
      { status: { members: [...voters('a'), { name: 'b', role: 'voter', healthy: true, leader: true }] } },
      'succeeded Succeeded',
    ],
  ])('%s', (_, spec, what, says) => expectProgress(progress(spec, what, begun), says));

  test('leadership never moves as a late surprise', () => {
    const minute = { observedGeneration: 1, startTime: '2026-01-01T00:00:00Z' };
    expectProgress(progress(move, {}, minute), 'refused NotMoved');
  });
});
