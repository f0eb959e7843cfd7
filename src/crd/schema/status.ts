// The schema of `status`. Words such as reasons and phases are not enumerated, so that an older CRD never refuses a
// newer report.
import { Type, type Static } from '@sinclair/typebox';
import { maxAlsoEntries } from '../helpers/also-limit.ts';
import {
  bootstrapStatusSchema,
  credentialsStatusSchema,
  deferredSpecHashSchema,
  restoreStatusSchema,
} from './bootstrap-status.ts';
import { checkRecordSchema } from './check.ts';
import { backupStatusSchema, historyIntegrityFields } from './history.ts';
import { memberStatusSchema } from './member-status.ts';
import { messages } from './messages.ts';
import { phases, type Phase } from './phases.ts';
import { rebalanceStatusSchema } from './placement.ts';
import { progressSchema } from './progress.ts';
import { authStatusSchema, authSwitchSchema, tenantsStatusSchema } from './auth.ts';
import { retiredDescription } from './retired.ts';
import { revocationStatusSchema } from './revocation.ts';
import {
  highestRaftIndexSchema,
  highestRevisionSchema,
  quorumLossStatusSchema,
  recoveryRecordSchema,
} from './quorum-loss.ts';
import { flag, integer, list, object, size, text, time, openEnum, type CELRule } from './schema.ts';
import { certificateTimeFields } from './tls.ts';
import { storageStatusFields } from './storage.ts';
import { canReseedStandbyCEL, standbyPhaseForwardRule, standbyStatusSchema } from './standby.ts';
import { switchStatusSchema } from './switch.ts';

/** Whether the operator acts, waits, needs a person, or has nothing to do. */
export type PlanKind = 'Act' | 'Wait' | 'Stalled' | 'Settled';
export type ConditionStatus = 'True' | 'False' | 'Unknown';

const shortText = { maxLength: 1024 };

const planFields = {
  kind: openEnum<PlanKind>(
    'Act: the operator changes something. Wait: the operator waits for something. Stalled: a person must act. Settled: nothing to do.',
  ),
  reason: text('The reason in one word. docs/reasons.md explains each.', { maxLength: 128 }),
  message: text('The impact and its cause.', shortText),
};

const otherReasonSchema = object('Another reason that holds at the same time.', {
  reason: text('The reason in one word.', { maxLength: 128 }),
  message: text('The impact and its cause.', shortText),
  action: Type.Optional(text('What you must do.', shortText)),
  progress: Type.Optional(progressSchema),
});

const planSchema = object('What the operator does now, and why.', {
  ...planFields,
  next: Type.Optional(text('What happens next, and when.', shortText)),
  action: Type.Optional(
    text('What you must do, with the complete command. Absent where you have nothing to do.', shortText),
  ),
  also: Type.Optional(
    list('Other reasons that hold at the same time, and then warnings.', otherReasonSchema, maxAlsoEntries),
  ),
  sinceTime: time('When this became the plan.'),
  untilTime: Type.Optional(time('When the wait ends, or the operator acts.')),
  progress: Type.Optional(progressSchema),
});

const pastPlanSchema = object('An earlier plan.', { ...planFields, sinceTime: time('When this became the plan.') });

const rolloutStatusSchema = object(
  'How many members have a change of the spec, or a restart. Absent while all members have the current spec.',
  {
    from: Type.Optional(
      text('The oldest version of a voter. Absent where the version does not change.', { maxLength: 32 }),
    ),
    to: Type.Optional(text('The version that the spec asks for.', { maxLength: 32 })),
    next: Type.Optional(
      text('The next version on the way: etcd changes one minor version at a time.', { maxLength: 32 }),
    ),
    hop: Type.Optional(text(retiredDescription, { maxLength: 32 })),
    updated: integer('Number of voters that have the current spec and the next version.'),
    member: Type.Optional(text('The member that restarts now.', { maxLength: 63 })),
    snapshot: Type.Optional(
      text('The EtcdSnapshot with the data from before the change of the version.', { maxLength: 63 }),
    ),
  },
);

const rolloutCanarySchema = object(
  'The first member that gets a change of the spec. The other members get the change when a member runs with it.',
  {
    member: text('Name of the member.', { maxLength: 63 }),
    specHash: text('Identifies the spec.', { maxLength: 32 }),
  },
);

const failedJoinsSchema = object(
  'New members that were removed one after another before they became voters. Absent after a promotion or an edit of the spec.',
  {
    count: integer('How many have failed in a row.'),
    generation: integer('The generation of the spec with which they failed.'),
    member: text('Name of the last one.', { maxLength: 63 }),
    reason: openEnum<'DatabaseFull' | 'NotJoined'>('Why it was removed: DatabaseFull or NotJoined.'),
    message: text('The cause in words.', { maxLength: 1024 }),
    time: time('When it was removed.'),
  },
);

const memberHashSchema = object('The data of a member.', {
  name: text('Name of the member.', { maxLength: 63 }),
  hash: text('A hash of all keys and values. Members with the same hash have the same data.', { maxLength: 32 }),
});

const integrityStatusSchema = object(
  'What the operator knows about the data of the members. Absent before the first comparison.',
  {
    comparedTime: Type.Optional(
      time('When the operator last compared the data of the voters. After a start, a majority of them is enough.'),
    ),
    members: Type.Optional(list('What this comparison found.', memberHashSchema, 32, ['name'])),
    keptPVCs: Type.Optional(
      list(
        'PVCs of members that had other data than most voters. Only you delete them.',
        text('Name of a PVC.', { maxLength: 63 }),
        32,
      ),
    ),
    ...historyIntegrityFields,
  },
);

const lastSnapshotSchema = object('The newest good snapshot that a schedule has taken.', {
  name: text('Name of the EtcdSnapshot.', { maxLength: 63 }),
  time: time('When the snapshot began. The snapshot has all earlier writes.'),
});

const tlsStatusSchema = object('How the members use TLS. Without members: how they will. Absent without TLS.', {
  peerMode: openEnum(
    'Connections between members: Disabled, Changing or Require. Changing: members change one after another.',
  ),
  clientMode: openEnum('Connections with clients: Disabled, Changing, Allow or Require.'),
  previousPeerMode: Type.Optional(
    openEnum(
      'While peerMode is Changing: the last mode that all members had. Without a mode in the spec, they return to it.',
    ),
  ),
  previousClientMode: Type.Optional(openEnum('While clientMode is Changing: the last mode that all members had.')),
  clientSecret: Type.Optional(
    text('The Secret with a certificate for applications: tls.crt, tls.key, and ca.crt to check the members.'),
  ),
  message: Type.Optional(text('What you can do next.', shortText)),
});

const stepStatusSchema = object(
  'The write that the operator makes now. After a restart of the operator it is finished first.',
  {
    kind: text('What the operator writes.'),
    target: text('The members or objects that the write changes.', { maxLength: 4096 }),
    sinceTime: time('When the operator started.'),
  },
);

export const conditionSchema = object('One aspect of the state.', {
  type: text('Name of the condition.', { maxLength: 316 }),
  status: openEnum<ConditionStatus>('True, False or Unknown.'),
  reason: text('The reason in one word.', { maxLength: 1024 }),
  message: text('The reason in a sentence.', { maxLength: 32768 }),
  lastTransitionTime: time('When the status changed last.'),
  observedGeneration: Type.Optional(
    Type.Unsafe<number>({
      type: 'integer',
      format: 'int64',
      description: 'The generation of the spec that this condition is about.',
    }),
  ),
});

export const observedGeneration = Type.Unsafe<number>({
  type: 'integer',
  format: 'int64',
  default: -1,
  description: 'The generation of the spec that this status is about. -1: the operator has not seen the object yet.',
});

/**
 * CEL: this status update changes `status.recoveries`. A restore or quorum recovery is recorded there in the same
 * update that begins it.
 */
const beginsRecoveryCEL = 'has(self.recoveries) && (!has(oldSelf.recoveries) || self.recoveries != oldSelf.recoveries)';

/** The CEL rules that keep the cluster ID and bootstrap status from changing, and a standby's phase from going back. */
const writeOnceRules: readonly CELRule[] = [
  {
    rule: `!has(oldSelf.clusterID) || (has(self.clusterID) && self.clusterID == oldSelf.clusterID) || (${beginsRecoveryCEL}) || (${canReseedStandbyCEL})`,
    message: messages.clusterIDKept,
  },
  {
    rule: `!has(oldSelf.bootstrap) || !has(oldSelf.bootstrap.startTime) || (has(self.bootstrap) && self.bootstrap == oldSelf.bootstrap) || (${beginsRecoveryCEL}) || (${canReseedStandbyCEL})`,
    message: messages.bootstrapKept,
  },
  standbyPhaseForwardRule,
];

export const clusterStatusSchema = object(
  'What the operator sees and does. Only the operator writes it.',
  {
    observedGeneration,
    phase: Type.Optional(openEnum<Phase>(`The state in one word, the first that applies: ${phases.join(', ')}.`)),
    clusterID: Type.Optional(text('Cluster ID in hexadecimal, as etcd prints it. Written once.', { maxLength: 32 })),
    endpoint: Type.Optional(text('The URL for clients.', { maxLength: 512 })),
    formerDomains: Type.Optional(
      list(
        'Other cluster domains that a member or the endpoint has used. The certificates keep their names until you remove this field.',
        text('A DNS domain.', { maxLength: 253 }),
        8,
      ),
    ),
    externalEndpoints: Type.Optional(
      list(
        'The URLs for clients outside Kubernetes: from service.advertiseURLs, or else of the load balancer.',
        text('A client URL.', { maxLength: 512 }),
        8,
      ),
    ),
    nodePort: Type.Optional(integer('The port for clients on each node.')),
    version: Type.Optional(text('The oldest version that a member runs.', { maxLength: 32 })),
    targetVersion: Type.Optional(text('The version that all members are going to run.', { maxLength: 32 })),
    size: Type.Optional(integer('Number of voters.')),
    wantedSize: Type.Optional(integer('Number of voters that the last valid spec asks for.')),
    readyMembers: Type.Optional(integer('Number of healthy voters whose Pod is Ready.')),
    membersReady: Type.Optional(text('Ready voters and wanted voters, such as 3/3.')),
    failuresTolerated: Type.Optional(
      integer('How many more voters the cluster can lose before it accepts no writes. Absent where this is unknown.'),
    ),
    nodeFailuresTolerated: Type.Optional(
      integer(
        'How many nodes can fail now, in the worst case, without a stop of writes. Absent where this is unknown.',
      ),
    ),
    zoneFailuresTolerated: Type.Optional(integer('How many zones can fail now. Absent if that is unknown.')),
    leader: Type.Optional(text('Name of the leader.')),
    selector: Type.Optional(
      text('Label selector of the Pods of all members, for the scale subresource.', { maxLength: 512 }),
    ),
    dbSize: Type.Optional(size('Size of the largest database of a member.')),
    quota: Type.Optional(size('Size at which etcd stops accepting writes.')),
    ...storageStatusFields,
    alarms: Type.Optional(
      list('The alarms that etcd has raised.', text('Such as NOSPACE, with the member that etcd names.'), 32),
    ),
    members: Type.Optional(list('The members, by name.', memberStatusSchema, 32, ['name'])),
    rollout: Type.Optional(rolloutStatusSchema),
    rebalance: Type.Optional(rebalanceStatusSchema),
    failedJoins: Type.Optional(failedJoinsSchema),
    nextWindowTime: Type.Optional(
      time('When the next maintenance window opens. Absent while changes can reach the members.'),
    ),
    trial: Type.Optional(rolloutCanarySchema),
    lastSettings: Type.Optional(
      text(
        'The settings of Pods in the last spec with which all members ran, as JSON. Lost Pods get them until a change of the spec is known to work.',
        { maxLength: 262_144 },
      ),
    ),
    deferredSpecHash: deferredSpecHashSchema,
    downgrade: Type.Optional(
      text('The minor version of the downgrade that this operator has enabled.', { maxLength: 32 }),
    ),
    plan: Type.Optional(planSchema),
    bootstrap: Type.Optional(bootstrapStatusSchema),
    restore: Type.Optional(restoreStatusSchema),
    standby: Type.Optional(standbyStatusSchema),
    switch: Type.Optional(switchStatusSchema),
    check: Type.Optional(checkRecordSchema),
    quorumLoss: Type.Optional(quorumLossStatusSchema),
    recoveries: Type.Optional(
      list('The last 16 times that the data of the cluster was replaced.', recoveryRecordSchema, 16),
    ),
    highestRaftIndex: highestRaftIndexSchema,
    highestRevision: highestRevisionSchema,
    originalUID: Type.Optional(text('After an adoption of PVCs: the UID of the first EtcdCluster that had this data.')),
    revisionFromClock: Type.Optional(flag(retiredDescription)),
    integrity: Type.Optional(integrityStatusSchema),
    lastSnapshot: Type.Optional(lastSnapshotSchema),
    backup: Type.Optional(backupStatusSchema),
    tls: Type.Optional(tlsStatusSchema),
    auth: Type.Optional(authStatusSchema),
    authSwitch: Type.Optional(authSwitchSchema),
    revocation: Type.Optional(revocationStatusSchema),
    tenants: Type.Optional(tenantsStatusSchema),
    networkPolicy: Type.Optional(text('Name of the NetworkPolicy that the operator has created, or creates now.')),
    ...certificateTimeFields,
    credentials: Type.Optional(credentialsStatusSchema),
    step: Type.Optional(stepStatusSchema),
    history: Type.Optional(list('The last 20 plans, the newest first.', pastPlanSchema, 20)),
    conditions: Type.Optional(
      list(
        'Ready, Reconciling, Stalled, Available, WritesStopped, UpToDate, Degraded, BackedUp, ReadyToSwitch.',
        conditionSchema,
        32,
        ['type'],
      ),
    ),
  },
  { default: { observedGeneration: -1 }, rules: writeOnceRules },
);

export type EtcdClusterStatus = Static<typeof clusterStatusSchema>;
export type MemberStatus = Static<typeof memberStatusSchema>;
export type PlanStatus = Static<typeof planSchema>;
export type PastPlan = Static<typeof pastPlanSchema>;
export type BootstrapStatus = Static<typeof bootstrapStatusSchema>;
export type RestoreStatus = Static<typeof restoreStatusSchema>;
/** The record of an earlier etcd cluster, whose data a restore or a quorum recovery has replaced. */
export type RecoveryStatus = Static<typeof recoveryRecordSchema>;
export type QuorumLossStatus = Static<typeof quorumLossStatusSchema>;
/** The write that the operator makes now. It is in the status so that a restarted operator finishes it first. */
export type StepStatus = Static<typeof stepStatusSchema>;
export type Condition = Static<typeof conditionSchema>;
