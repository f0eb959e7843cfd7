// Operations on members that run: Defragment and MoveLeader. What cannot begin at the first look never begins.
import { describe, expect, test } from '@jest/globals';
import type { EtcdCluster, EtcdClusterStatus, PlanStatus } from '../../../src/crd/etcdcluster.ts';
import type { EtcdOperationSpec, EtcdOperationStatus } from '../../../src/crd/etcdoperation.ts';
import { planOperation } from '../../../src/controllers/operation/plan.ts';
import { restartSpec } from '../../support/operations.ts';
import { exampleSpec } from '../desired/example.ts';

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
  const progress = (spec: Partial<EtcdOperationSpec>, what: Given, status?: EtcdOperationStatus): string => {
    const metadata = { namespace: 'prod', name: 'now', creationTimestamp: '2026-01-01T00:00:00Z' };
    const operation = { metadata, spec: restartSpec(spec), ...(status === undefined ? {} : { status }) };
    const found = planOperation({ now, pods: {}, operation, cluster: clusterWith(what) });
    return 'reason' in found ? `${found.kind} ${found.reason}: ${found.message}` : found.kind;
  };
  const [defragment, move] = [{ type: 'Defragment' }, { type: 'MoveLeader', member: 'b' }] as const;
  const done = '2026-01-01T00:00:10Z';
  const defragmented = voters('a', 'b', 'c').map((m) => ({ ...m, defragmentedTime: done }));
  const oneDown = voters('a', 'b', 'c').map((m) => ({ ...m, healthy: m.name !== 'b' }));
  const nothing = 'The operator has changed nothing:';

  test.each<[string, Partial<EtcdOperationSpec>, Given, string]>([
    ['a cluster at size 0', defragment, { size: 0 }, `ClusterHibernated: ${nothing} the cluster has size 0.`],
    [
      'a cluster that is being deleted',
      move,
      { deleting: true },
      `ClusterDeleting: ${nothing} the cluster is being deleted.`,
    ],
    [
      'a paused cluster',
      defragment,
      { status: { phase: 'Paused' } },
      `ClusterPaused: ${nothing} the cluster is paused.`,
    ],
    [
      'a member that is down',
      move,
      { status: { members: oneDown, readyMembers: 2 } },
      `MemberNotHealthy: ${nothing} b is not a healthy voter.`,
    ],
    [
      'a member that does not exist',
      { ...defragment, member: 'x' },
      {},
      `MemberNotHealthy: ${nothing} x is not a healthy voter.`,
    ],
    [
      'a cluster without quorum',
      defragment,
      { status: { readyMembers: 1 } },
      `QuorumLost: ${nothing} only 1 of 3 members are healthy.`,
    ],
  ])('is refused at the first look, for good: %s', (_, spec, what, says) => {
    expect(progress(spec, what)).toBe(`refused ${says}`);
    expect(progress(spec, what, begun)).not.toContain(says);
  });

  test.each<[string, Partial<EtcdOperationSpec>, Given, string]>([
    ['a defragmentation begins', defragment, {}, 'inProgress Defragmenting: 0 of 3 members defragmented.'],
    [
      'a defragmentation is complete when each PVC has the note',
      defragment,
      { status: { members: defragmented } },
      'succeeded Succeeded: 3 of 3 members defragmented.',
    ],
    [
      'a defragmentation is not complete while a member is silent',
      defragment,
      {
        status: { members: defragmented.with(1, { name: 'b', role: 'voter', healthy: false, defragmentedTime: done }) },
      },
      'inProgress Defragmenting: 2 of 3 members defragmented.',
    ],
    [
      'a defragmentation of one member',
      { ...defragment, member: 'b' },
      { status: { members: defragmented.slice(1, 2) } },
      'succeeded Succeeded: 1 of 1 members defragmented.',
    ],
    [
      'the cure of a full database is complete when etcd accepts writes',
      { ...defragment, compact: true },
      { status: { members: defragmented, alarms: ['NOSPACE (a)'], plan: told('FreeingSpace', 'One waits.') } },
      'inProgress FreeingSpace: 3 of 3 members defragmented. One waits.',
    ],
    [
      'a member that has left meanwhile',
      { ...defragment, member: 'x' },
      {},
      `refused MemberLeft: ${nothing} x is no longer a voter.`,
    ],
    ['a move of leadership', move, {}, 'inProgress MovingLeader: b is not the leader yet.'],
    [
      'a move of leadership is complete',
      move,
      { status: { members: [...voters('a'), { name: 'b', role: 'voter', healthy: true, leader: true }] } },
      'succeeded Succeeded: b is the leader.',
    ],
  ])('%s', (_, spec, what, says) => expect(progress(spec, what, begun)).toBe(says));

  test('leadership never moves as a late surprise', () => {
    const minute = { observedGeneration: 1, startTime: '2026-01-01T00:00:00Z' };
    expect(progress(move, {}, minute)).toBe(
      `refused NotMoved: ${nothing} b could not take over within a minute, because not all members were healthy.`,
    );
  });
});
