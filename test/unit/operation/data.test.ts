// The progress of EtcdOperations about the data of members: a comparison, and the replacement of a member.
import { describe, expect, test } from '@jest/globals';
import type { EtcdClusterStatus, MemberStatus } from '../../../src/crd/etcdcluster.ts';
import type { EtcdOperationSpec } from '../../../src/crd/etcdoperation.ts';
import { planOperation } from '../../../src/controllers/operation/plan.ts';
import { restartSpec } from '../../support/operations.ts';
import { exampleSpec } from '../desired/example.ts';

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
): string {
  const begun = { observedGeneration: 1, startTime: '2026-01-01T00:00:00Z' };
  const found = planOperation({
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
  return 'reason' in found ? `${found.kind} ${found.reason}: ${found.message}` : found.kind;
}

const changedNothing = 'The operator has changed nothing:';

describe('a comparison', () => {
  const compared = (second: string, ...hashes: readonly string[]): NonNullable<EtcdClusterStatus['integrity']> => ({
    comparedTime: `2026-01-01T00:00:${second}Z`,
    members: hashes.map((hash, index) => ({ name: 'abc'[index] ?? '', hash })),
  });

  test.each<[string, Given, string]>([
    [
      'begins at the next look of the cluster',
      {},
      'inProgress ComparingData: The operator compares the data. This takes about 3 s for each GB.',
    ],
    [
      'does not count if it is older than the operation, or of the same second',
      { integrity: compared('00', 'x', 'x', 'x') },
      'inProgress ComparingData: The operator compares the data. This takes about 3 s for each GB.',
    ],
    [
      'has the hash of each member',
      { integrity: compared('01', 'x', 'x', 'x') },
      'succeeded Succeeded: The data is the same: a x, b x, c x.',
    ],
    [
      'says whose data differs, and which voter did not answer',
      { integrity: compared('01', 'x', 'y') },
      'succeeded Succeeded: The data differs: a x, b y. Not compared: c.',
    ],
    ['is refused at size 0', { wants: 0 }, `refused ClusterHibernated: ${changedNothing} the cluster has size 0.`],
    [
      'is refused in a deleted cluster',
      { isDeleted: true },
      `refused ClusterDeleting: ${changedNothing} the cluster is being deleted.`,
    ],
    [
      'is refused without quorum',
      { readyMembers: 1 },
      `refused QuorumLost: ${changedNothing} only 1 of 3 members are healthy.`,
    ],
    [
      'that has begun is not refused any more',
      { readyMembers: 1, isBegun: true },
      'inProgress ComparingData: The operator compares the data. This takes about 3 s for each GB.',
    ],
  ])('%s', (_, given, says) => {
    expect(progress({ type: 'CheckIntegrity' }, given)).toBe(says);
  });
});

describe('the replacement of a member', () => {
  const left = { members: ['b', 'c', 'd'].map((name) => member(name)), isBegun: true };

  test.each<[string, Given, string]>([
    ['begins', {}, 'inProgress ReplacingMember: a is still a member.'],
    [
      'says what the cluster waits for',
      { plan: { kind: 'Wait', reason: 'WaitingForReplacement', message: 'No node.', sinceTime: '' } },
      'inProgress WaitingForReplacement: a is still a member. No node.',
    ],
    [
      'is not complete before the new member votes',
      { ...left, members: ['b', 'c'].map((name) => member(name)), size: 2, readyMembers: 2 },
      'inProgress ReplacingMember: a has left. The new member does not vote yet.',
    ],
    ['is complete then', left, 'succeeded Succeeded: a has left, and a new member votes.'],
    [
      'is refused for another etcd cluster',
      { clusterID: 'beef' },
      `refused OtherCluster: ${changedNothing} the cluster ID is beef, and not cafe.`,
    ],
    [
      'is refused for a member that does not vote',
      { members: [member('a', 'learner')] },
      `refused NoSuchMember: ${changedNothing} the cluster has no voter a.`,
    ],
    [
      'is refused without quorum',
      { readyMembers: 1 },
      `refused QuorumLost: ${changedNothing} only 1 of 3 members are healthy.`,
    ],
    [
      'is refused while the cluster is paused',
      { phase: 'Paused' },
      `refused ClusterPaused: ${changedNothing} the cluster is paused.`,
    ],
  ])('%s', (_, given, says) => {
    expect(progress({ type: 'ReplaceMember', clusterID: 'cafe', member: 'a' }, given)).toBe(says);
  });
});
