// The progress of EtcdOperations about the data of members: a comparison, and the replacement of a member.
import { describe, test } from '@jest/globals';
import type { EtcdClusterStatus, MemberStatus } from '../../../../src/crd/schema/etcdcluster.ts';
import type { EtcdOperationSpec } from '../../../../src/crd/schema/etcdoperation.ts';
import { planOperation } from '../../../../src/controllers/operation/plan.ts';
import { expectProgress, restartSpec } from '../../../support/loop/operations.ts';
import { exampleSpec } from '../cluster/desired/example.ts';

const member = (name: string, role: MemberStatus['role'] = 'voter'): MemberStatus => ({ name, role, healthy: true });
const whole = {
  size: 3,
  wantedSize: 3,
  readyMembers: 3,
  clusterID: 'cafe',
  members: ['a', 'b', 'c'].map((n) => member(n)),
};

interface Given extends Partial<EtcdClusterStatus> {
  /** The controller has accepted the operation. */
  readonly isBegun?: boolean;
  readonly wants?: number;
  readonly isDeleted?: boolean;
}

function progress(
  spec: Partial<EtcdOperationSpec>,
  { isBegun = false, wants = 3, isDeleted = false, ...status }: Given,
) {
  const begun = { observedGeneration: 1, startTime: '2026-01-01T00:00:00Z' };
  return planOperation({
    now: Date.parse('2026-01-01T00:01:00Z'),
    pods: {},
    operation: {
      metadata: { namespace: 'prod', name: 'now', creationTimestamp: '2026-01-01T00:00:00Z' },
      spec: restartSpec(spec),
      ...(isBegun ? { status: begun } : {}),
    },
    cluster: {
      metadata: { name: 'shop', ...(isDeleted ? { deletionTimestamp: '2026-01-01T00:00:00Z' } : {}) },
      spec: exampleSpec({ size: wants }),
      status: { observedGeneration: 1, ...whole, ...status },
    },
  });
}

describe('a comparison', () => {
  const compared = (second: string, ...hashes: readonly string[]): NonNullable<EtcdClusterStatus['integrity']> => ({
    comparedTime: `2026-01-01T00:00:${second}Z`,
    members: hashes.map((hash, index) => ({ name: 'abc'[index] ?? '', hash })),
  });

  test.each<[string, Given, string]>([
    ['begins at the next look of the cluster', {}, 'inProgress ComparingData'],
    [
      'does not count if it is older than the operation, or of the same second',
      { integrity: compared('00', 'x', 'x', 'x') },
      'inProgress ComparingData',
    ],
    ['has the hash of each member', { integrity: compared('01', 'x', 'x', 'x') }, 'succeeded Succeeded'],
    [
      'says whose data differs, and which voter did not answer',
      { integrity: compared('01', 'x', 'y') },
      'succeeded Succeeded',
    ],
    ['waits at size 0', { wants: 0 }, 'waiting ClusterHibernated'],
    ['is refused in a deleted cluster', { isDeleted: true }, 'refused ClusterDeleting'],
    ['waits without quorum', { readyMembers: 1 }, 'waiting QuorumLost'],
    ['that has begun goes on', { readyMembers: 1, isBegun: true }, 'inProgress ComparingData'],
  ])('%s', (_, given, says) => {
    expectProgress(progress({ type: 'CheckIntegrity' }, given), says);
  });
});

describe('the replacement of a member', () => {
  const left = { members: ['b', 'c', 'd'].map((name) => member(name)), isBegun: true };

  test.each<[string, Given, string]>([
    ['begins', {}, 'inProgress ReplacingMember'],
    [
      'says what the cluster waits for',
      { plan: { kind: 'Wait', reason: 'WaitingForReplacement', message: 'No node.', sinceTime: '' } },
      'inProgress WaitingForReplacement',
    ],
    [
      'is not complete before the new member votes',
      { ...left, members: ['b', 'c'].map((name) => member(name)), size: 2, readyMembers: 2 },
      'inProgress ReplacingMember',
    ],
    ['is complete then', left, 'succeeded Succeeded'],
    ['is refused for another etcd cluster', { clusterID: 'beef' }, 'refused OtherCluster'],
    ['is refused for a member that does not exist', { members: [member('b')] }, 'refused NoSuchMember'],
    ['waits for a member that does not vote yet', { members: [member('a', 'learner')] }, 'waiting NoSuchMember'],
    ['waits without quorum', { readyMembers: 1 }, 'waiting QuorumLost'],
    ['waits while the cluster is paused', { phase: 'Paused' }, 'waiting ClusterPaused'],
  ])('%s', (_, given, says) => {
    expectProgress(progress({ type: 'ReplaceMember', clusterID: 'cafe', member: 'a' }, given), says);
  });
});
