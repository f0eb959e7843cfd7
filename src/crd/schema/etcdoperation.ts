// EtcdOperation: a task for a cluster that runs once. The only source of its types and its CRD.
import { Type, type Static } from '@sinclair/typebox';
import type { KubeObject } from '../../kube/objects.ts';
import { checkSchema, checkStatusSchema } from './check.ts';
import { durationSchema } from './duration.ts';
import { keysStatusFields, listChangesSchema, restoreKeysSchema } from './keys.ts';
import { messages } from './messages.ts';
import { maxClusterNameLength, maxOperationNameLength, patterns } from './patterns.ts';
import { progressSchema } from './progress.ts';
import { inPlaceRestoreSchema } from './restore.ts';
import { choice, flag, list, object, text, time, unlessStored, openEnum, type CELRule } from './schema.ts';
import { conditionSchema, observedGeneration } from './status.ts';
import { usageReportSchema, usageSchema } from './usage.ts';

/**
 * The values of an EtcdOperation's `spec.type`. Each type has a line in `progressFunctionByType` of
 * controllers/operation/plan.ts.
 */
const operationTypeNames = [
  'AnalyzeUsage',
  'CheckIntegrity',
  'CheckPerformance',
  'Defragment',
  'ListChanges',
  'MoveLeader',
  'RecoverQuorum',
  'ReplaceMember',
  'Restart',
  'Restore',
  'RestoreKeys',
  'RotateCertificates',
  'Switch',
] as const;
export type OperationType = (typeof operationTypeNames)[number];

/**
 * How an EtcdOperation has ended.
 * Refused: the operator has changed nothing, and never begins again. Of those that have begun, only a Switch fails: it
 * is rolled back first.
 */
export type OperationResult = 'Succeeded' | 'Refused' | 'Failed';

/** The EtcdOperation types that require `spec.clusterID`, so that they never run for another etcd cluster. */
const typesNeedingClusterID: readonly OperationType[] = [
  'RecoverQuorum',
  'ReplaceMember',
  'Restore',
  'RestoreKeys',
  'Switch',
];
const typesNeedingMember: readonly OperationType[] = ['MoveLeader', 'ReplaceMember'];
const typesTakingMember: readonly OperationType[] = [...typesNeedingMember, 'Defragment'];

const isTypeCEL = (some: readonly OperationType[]): string => `self.type in ['${some.join("', '")}']`;

/** CEL: an optional field is immutable. */
const isUnchangedCEL = (field: string): string =>
  `has(self.${field}) == has(oldSelf.${field}) && (!has(self.${field}) || self.${field} == oldSelf.${field})`;

/** The CEL rules of an EtcdOperation's spec: what is immutable, and which fields each type takes. */
const specRules: readonly CELRule[] = [
  {
    rule: 'self.clusterName == oldSelf.clusterName && self.type == oldSelf.type && self.ignoreWindow == oldSelf.ignoreWindow',
    message: messages.operationKept,
  },
  unlessStored({
    rule: `(${isTypeCEL(typesNeedingClusterID)}) == has(self.clusterID)`,
    message: messages.operationClusterID,
  }),
  {
    rule: `has(self.member) ? ${isTypeCEL(typesTakingMember)} : !(${isTypeCEL(typesNeedingMember)})`,
    message: messages.operationMember,
  },
  { rule: "!has(self.compact) || self.type == 'Defragment'", message: messages.operationCompact },
  { rule: "(self.type == 'Restore') == has(self.restore)", message: messages.operationRestore },
  unlessStored({
    rule: "(self.type == 'RestoreKeys') == has(self.restoreKeys) && (self.type == 'ListChanges') == has(self.listChanges)",
    message: messages.operationKeys,
  }),
  ...['restoreKeys', 'listChanges', 'check', 'usage'].map((field) => ({
    rule: `!has(self.${field}) || (has(oldSelf.${field}) && self.${field} == oldSelf.${field})`,
    message: messages.operationTaskKept,
  })),
  {
    rule: ['clusterID', 'member', 'compact', 'restore', 'survivor', 'givenUp'].map(isUnchangedCEL).join(' && '),
    message: messages.operationTaskKept,
  },
  {
    rule: "self.type == 'RecoverQuorum' || (!has(self.survivor) && !has(self.givenUp))",
    message: messages.operationRecovery,
  },
  { rule: "!has(self.check) || self.type == 'CheckPerformance'", message: messages.operationCheck },
  { rule: "!has(self.usage) || self.type == 'AnalyzeUsage'", message: messages.operationUsage },
  ...['check', 'usage'].map((field) => ({
    rule: `!has(oldSelf.${field}) || has(self.${field})`,
    message: messages.operationTaskKept,
  })),
];

const operationSpecSchema = object(
  'The task and its cluster. Only ttlAfterFinished can change later.',
  {
    clusterName: text('Name of an EtcdCluster in the same namespace.', {
      maxLength: maxClusterNameLength,
      rules: [{ rule: `self.matches('${patterns.clusterName}')`, message: messages.operationCluster }],
    }),
    type: choice(
      'AnalyzeUsage: reports what fills the database, and what is written most. The status gets the totals, and a Secret the names of keys. CheckIntegrity: the operator compares the data of all members now. CheckPerformance: a Pod writes to the cluster for some time, and measures latency and throughput. Afterwards the operator deletes what the Pod has written. Defragment: members give unused space of their databases back to the disk, one at a time, the leader last. ListChanges: the status gets the newest changes of one key in the history. MoveLeader: another member becomes the leader. RecoverQuorum: after a loss of quorum, the cluster continues with the data that is left. The old PVCs stay. ReplaceMember: a new member replaces the one that you name. Restart: the operator restarts the voters one at a time, the leader last. New members replace a single voter, and members with storage in memory. Restore: the data of a snapshot replaces the data of the cluster. The old PVCs stay. RestoreKeys: keys of an earlier point in time come back into the running cluster. Other keys stay. RotateCertificates: the cluster gets new CAs, and certificates of them. This needs two rolling restarts, in maintenance windows. Switch: the cutover of a live migration. A cluster with spec.standby stops the writes of its source, replicates the last ones, compares the data, and takes over.',
      operationTypeNames,
    ),
    ignoreWindow: flag(
      'For Restart and Defragment: start now, and do not wait for a maintenance window. Warning: this also applies every waiting change of the EtcdCluster, including another version. For CheckPerformance: faults happen also outside of the windows. Default: false.',
      { default: false },
    ),
    member: Type.Optional(
      text(
        'A member, as in status.members of the EtcdCluster. MoveLeader: the next leader. ReplaceMember: the member that leaves. Defragment: the only member to defragment. Default for Defragment: all.',
        {
          minLength: 1,
          maxLength: 63,
        },
      ),
    ),
    compact: Type.Optional(
      flag(
        'For the type Defragment: first delete the old values of all keys, also if etcd.autoCompaction keeps them longer. Clients that read or watch from an old revision must list again.',
      ),
    ),
    clusterID: Type.Optional(
      text(
        'For the types RecoverQuorum, ReplaceMember, Restore, RestoreKeys and Switch: the cluster ID, as in status.clusterID of the EtcdCluster. With another ID, the operator refuses the task. So the task never runs for another etcd cluster. A Restore or RecoverQuorum changes the ID, so applying it again changes nothing.',
        { minLength: 1, maxLength: 32 },
      ),
    ),
    restore: Type.Optional(inPlaceRestoreSchema),
    restoreKeys: Type.Optional(restoreKeysSchema),
    listChanges: Type.Optional(listChangesSchema),
    check: Type.Optional(checkSchema),
    usage: Type.Optional(usageSchema),
    survivor: Type.Optional(
      text(
        'For the type RecoverQuorum: the member whose data the cluster continues with. If no member has data: the PVC in status.quorumLoss.oldPVC of the EtcdCluster. Default: the member that has most.',
        { minLength: 1, maxLength: 63 },
      ),
    ),
    givenUp: Type.Optional(
      list(
        'For the type RecoverQuorum: members that can come back, and whose data you give up. Warning: if such a member still runs, clients that reach it can write there, and these writes are lost.',
        text('Name of a member.', { maxLength: 63 }),
        9,
      ),
    ),
    ttlAfterFinished: Type.Optional(
      durationSchema(
        'The operator deletes the EtcdOperation this long after its end, such as 1h or 7d. It stays if Argo CD or Flux would create it again: see docs/gitops.md. Default: never.',
        messages.operationTtl,
      ),
    ),
  },
  { rules: specRules },
);

const operationStatusSchema = object(
  'The progress. Only the operator writes it.',
  {
    observedGeneration,
    clusterUID: Type.Optional(
      text('UID of the EtcdCluster. The task never runs on a later cluster with the same name.', { maxLength: 64 }),
    ),
    startTime: Type.Optional(time('When the operator started the task.')),
    completionTime: Type.Optional(
      time('When the task ended. The task never runs again after this time. Written once.'),
    ),
    result: Type.Optional(
      openEnum<OperationResult>(
        'Succeeded, Refused or Failed. Failed: a CheckPerformance with the verdict Unclear or WritesLost, or an AnalyzeUsage without a report. Refused: the task was not done, or not completely, as after the rollback of a Switch. Absent until the task has ended.',
      ),
    ),
    message: Type.Optional(text('The progress, and what the task waits for.', { maxLength: 4096 })),
    progress: Type.Optional(progressSchema),
    ...keysStatusFields,
    check: Type.Optional(checkStatusSchema),
    usage: Type.Optional(usageReportSchema),
    conditions: Type.Optional(
      list(
        'Ready, Reconciling, Stalled, Complete. ForeignEndpoint and TTLIgnored only as warnings.',
        conditionSchema,
        16,
        ['type'],
      ),
    ),
  },
  {
    default: { observedGeneration: -1 },
    rules: [
      {
        rule: '!has(oldSelf.completionTime) || (has(self.completionTime) && self.completionTime == oldSelf.completionTime)',
        message: messages.completionKept,
      },
    ],
  },
);

export const etcdOperation = object(
  'A task for an etcd cluster that runs once.',
  { spec: operationSpecSchema, status: Type.Optional(operationStatusSchema) },
  {
    rules: [{ rule: `size(self.metadata.name) <= ${maxOperationNameLength}`, message: messages.operationName }],
  },
);

export type EtcdOperationSpec = Static<typeof operationSpecSchema>;
export type EtcdOperationStatus = Static<typeof operationStatusSchema>;

export interface EtcdOperation extends KubeObject {
  spec: EtcdOperationSpec;
  status?: EtcdOperationStatus | undefined;
}
