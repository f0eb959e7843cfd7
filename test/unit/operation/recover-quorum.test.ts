// The progress of a RecoverQuorum, and why it is refused for good.
import { expect, test } from '@jest/globals';
import { planOperation } from '../../../src/controllers/operation/plan.ts';
import type { EtcdClusterStatus } from '../../../src/crd/etcdcluster.ts';
import type { EtcdOperationSpec } from '../../../src/crd/etcdoperation.ts';
import { firstMembers } from '../../support/observed.ts';
import { restartSpec } from '../../support/operations.ts';
import { exampleSpec } from '../desired/example.ts';

const time = '2026-01-01T00:00:00Z';
const lost = { survivors: [{ name: 'c', lastIndex: 399 }], away: [], lost: ['a', 'b'], sinceTime: time };
const recoveries = [{ clusterID: 'cafe', operation: 'now', time, survivor: 'c', lastIndex: 400 }];
const settled = { kind: 'Settled', reason: 'Settled', message: 'All is well.', sinceTime: time } as const;

function progress(
  status: Partial<EtcdClusterStatus>,
  asked: Partial<EtcdOperationSpec> = {},
  startTime?: string,
): string {
  const found = planOperation({
    now: Date.parse(time),
    pods: {},
    operation: {
      metadata: { namespace: 'prod', name: 'now' },
      spec: restartSpec({ type: 'RecoverQuorum', clusterID: 'cafe', ...asked }),
      ...(startTime === undefined ? {} : { status: { observedGeneration: 1, startTime } }),
    },
    cluster: { metadata: { name: 'shop' }, spec: exampleSpec(), status: { observedGeneration: 1, ...status } },
  });
  return 'reason' in found ? `${found.kind} ${found.reason}: ${found.message}` : found.kind;
}

const refused = 'refused NotRecovered: The operator has changed nothing:';

test.each<[string, Partial<EtcdClusterStatus>, string, Partial<EtcdOperationSpec>?]>([
  [
    'that can begin',
    { clusterID: 'cafe', quorumLoss: lost },
    'inProgress RecoveringQuorum: The operator is about to stop the members that are left.',
  ],
  ['while there is a quorum', { clusterID: 'cafe' }, `${refused} quorum is not lost.`],
  [
    'for another etcd cluster',
    { clusterID: 'beef', quorumLoss: lost },
    'refused OtherCluster: The operator has changed nothing: the cluster ID is beef, and not cafe.',
  ],
  [
    'while a member can come back',
    { clusterID: 'cafe', quorumLoss: { ...lost, away: ['b'], lost: ['a'] } },
    `${refused} b can come back with their data. Wait for them, or name them in givenUp.`,
  ],
  [
    'with that member given up',
    { clusterID: 'cafe', quorumLoss: { ...lost, away: ['b'], lost: ['a'] } },
    'inProgress RecoveringQuorum: The operator is about to stop the members that are left.',
    { givenUp: ['b'] },
  ],
  [
    'for a member without data',
    { clusterID: 'cafe', quorumLoss: lost },
    `${refused} the operator cannot read data of a.`,
    { survivor: 'a' },
  ],
  [
    'that gives up the only member with data',
    { clusterID: 'cafe', quorumLoss: lost },
    `${refused} c still has data, but givenUp names it. Remove it from givenUp.`,
    { givenUp: ['c'] },
  ],
  [
    'that gives up the very member whose data it wants',
    { clusterID: 'cafe', quorumLoss: lost },
    `${refused} c still has data, but givenUp names it. Remove it from givenUp.`,
    { givenUp: ['c'], survivor: 'c' },
  ],
  [
    'without data, but with an old PVC',
    { clusterID: 'cafe', quorumLoss: { ...lost, survivors: [], oldPVC: 'd' } },
    `${refused} no member has data. To continue with the data from before the last recovery, set survivor to d.`,
  ],
  [
    'with the data of that PVC',
    { clusterID: 'cafe', quorumLoss: { ...lost, survivors: [], oldPVC: 'd' } },
    'inProgress RecoveringQuorum: The operator is about to stop the members that are left.',
    { survivor: 'd' },
  ],
  [
    'with the data of that PVC, while a member has newer data',
    { clusterID: 'cafe', quorumLoss: { ...lost, oldPVC: 'd' } },
    `${refused} the operator cannot read data of d.`,
    { survivor: 'd' },
  ],
  [
    'during the restore of a snapshot',
    { clusterID: 'cafe', quorumLoss: lost, restore: { bootstrap: { ...firstMembers, size: 1, members: ['d'] } } },
    `${refused} the cluster is being restored from a snapshot.`,
  ],
  ['that has begun', { recoveries }, 'inProgress RecoveringQuorum: The cluster continues with the data that is left.'],
  [
    'that is complete',
    { clusterID: 'beef', recoveries: recoveries.map((each) => ({ ...each, newClusterID: 'beef' })), plan: settled },
    'succeeded Succeeded: The cluster has the data of c up to log index 400, and the cluster ID beef. The PVCs of the old members stay.',
  ],
])('%s', (_, status, says, asked = {}) => {
  expect(progress(status, asked)).toBe(says);
});

test.each([
  [[], 'The EtcdCluster was deleted and created again before this operation was complete.'],
  [
    [{ clusterID: 'cafe', operation: 'other', time }],
    'The operator has changed nothing: another operation has already replaced the etcd cluster cafe.',
  ],
])('one that was accepted, and then found another etcd cluster', (recoveries, message) => {
  expect(progress({ clusterID: 'beef', recoveries }, {}, time)).toBe(`refused OtherCluster: ${message}`);
});
