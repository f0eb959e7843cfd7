// The whole status of an EtcdCluster, from an observation and its plan. Pure.
import type { EtcdClusterStatus, StepStatus } from '../../../crd/schema/etcdcluster.ts';
import { failuresTolerated } from '../../../etcd/quorum.ts';
import { compareVersionStrings } from '../../../etcd/upgrade-path.ts';
import { formatBytes, formatExactBytes } from '../../../values/quantity.ts';
import { sinceOrNow, parseTimeMs, rfc3339 } from '../../../values/time.ts';
import { withoutUndefined } from '../../../values/without-undefined.ts';
import { activeVoterCount } from '../assess/announcement.ts';
import { awaitsAuth, isAuthOn } from '../assess/auth/auth.ts';
import { awaitsCorrectedUsers } from '../assess/auth/correction.ts';
import { authSwitchStatus } from '../assess/auth/first-switch.ts';
import { tenantsStatus } from '../assess/auth/tenants.ts';
import {
  areFirstMembersFinal,
  clusterName,
  latchedClusterID,
  latchedVersion,
  originalUIDOf,
} from '../assess/identity.ts';
import { formatAlarms } from '../assess/integrity/alarms.ts';
import { reachableAnswerOf, leaderOf, presumedVoters, voterCount } from '../assess/members.ts';
import { readyVoters } from '../assess/serving.ts';
import { areZonesKnown, domainFailuresTolerated } from '../assess/membership/placement.ts';
import { serializeLastGoodSpec, nextCanary } from '../assess/rollout/canary.ts';
import { nextRecordedStorage } from '../assess/storage/shrink.ts';
import { neededSpace, throttledSize } from '../assess/storage/space.ts';
import { tlsInEffect } from '../assess/tls/tls.ts';
import { upgradePath } from '../assess/versions/upgrade-path.ts';
import { windowClosedNow, effectiveSize, wantedSize } from '../assess/wanted.ts';
import { memberSelector } from '../desired/services.ts';
import { isEditDeferred, effectiveSpecOf } from '../observed/effective-spec.ts';
import { grownSizeOf } from '../observed/grown-size.ts';
import type { Observed } from '../observed/observed.ts';
import type { Plan } from '../plan.ts';
import { revocationStatusOf } from '../rules/auth/revocation.report.ts';
import { nextFailedJoins } from '../rules/membership/failed-joins.ts';
import { formerDomainsStatus } from '../rules/network/domain.report.ts';
import { highestSeen, quorumLossStatusOf, recoveriesOf } from '../rules/outages/quorum-loss.report.ts';
import { quorumOutageOf } from '../rules/outages/quorum.rule.ts';
import { downgradeStatusOf } from '../rules/rollout/downgrade.rule.ts';
import { credentialsStatus } from '../rules/recovery/credentials.report.ts';
import { stepsOf } from '../rules/shared/rule.ts';
import { stepTargetOf, type Step } from '../steps/step.ts';
import { backupStatusOf, historyIntegrityOf } from './backup.ts';
import { clusterConditions, lastSnapshotStatus } from './conditions.ts';
import { memberStatuses } from './members.ts';
import { networkPolicyStatus } from './network-policy.ts';
import { withOutageAdvice } from './outage.ts';
import { clusterPhaseOf, rolloutStatus } from './phase.ts';
import { rebalanceStatusOf } from './placement.ts';
import { planHistory, planStatus, withOutageImpact, type ReportedFailure } from './plan.ts';
import { standbyStatusOf, standbyStatusOverlay } from './standby/standby.ts';
import { switchStatusOf } from './standby/switch.ts';
import { tlsStatus } from './tls.ts';
import { warningsOf } from './warnings.ts';

/** Computes the whole status of an EtcdCluster from an observation, its plan and the last failure. */
export function clusterStatusOf(o: Observed, plan: Plan, failure?: ReportedFailure): EtcdClusterStatus {
  const cluster = clusterName(o);
  const conditions = clusterConditions(o, plan, failure);
  return withoutUndefined<EtcdClusterStatus>({
    observedGeneration: o.cluster.metadata?.generation ?? 0,
    phase: clusterPhaseOf(o, plan, failure),
    ...tlsStatus(o),
    credentials: credentialsStatus(o),
    formerDomains: formerDomainsStatus(o),
    auth: authStatus(o),
    authSwitch: authSwitchStatus(o),
    revocation: revocationStatusOf(o, [...stepsOf(plan), ...(plan.quietAct?.steps ?? [])]),
    tenants: tenantsStatus(o),
    networkPolicy: networkPolicyStatus(o, plan),
    ...versionFields(o),
    ...memberCountFields(o),
    ...storageSizeFields(o),
    alarms: alarmsStatus(o),
    leader: leaderOf(o)?.name,
    selector: Object.entries(memberSelector(cluster))
      .map((label) => label.join('='))
      .join(),
    members: memberStatuses(o),
    ...fieldsOfFirstStep(o, stepsOf(plan)[0]),
    failedJoins: nextFailedJoins(o, stepsOf(plan)),
    nextWindowTime: nextWindowTime(o),
    trial: nextCanary(o, plannedRestart(plan)),
    lastSettings: serializeLastGoodSpec(o),
    plan: withOutageAdvice(o, planStatus(o, withOutageImpact(plan, conditions), failure, warningsOf(o)), conditions),
    history: planHistory(o, plan),
    step: plannedStepStatus(o, plan),
    ...identityStatusOf(o, plan),
    originalUID: originalUIDOf(o),
    highestRaftIndex: highestSeen(o, 'raftIndex', o.cluster.status?.highestRaftIndex),
    highestRevision: highestSeen(o, 'headerRevision', o.cluster.status?.highestRevision),
    integrity: integrityStatus(o),
    quorumLoss: quorumLossStatusOf(o),
    lastSnapshot: lastSnapshotStatus(o),
    backup: backupStatusOf(o),
    conditions,
    standby: standbyStatusOf(o, plan),
    switch: switchStatusOf(o, plan),
    ...standbyStatusOverlay(o, plan),
  });
}

/** `status.step`: the kind of the act's first step, the targets of all, and since when they are planned. */
function plannedStepStatus(o: Observed, plan: Plan): StepStatus | undefined {
  if (plan.kind !== 'act') return undefined;
  const kind = plan.steps[0].kind;
  const target = [...new Set(plan.steps.flatMap((step) => stepTargetOf(step).split(',')))].join(',');
  const before = o.cluster.status?.step;
  const isSame = before?.kind === kind && before.target === target;
  return { kind, target, sinceTime: sinceOrNow(isSame ? before.sinceTime : undefined, o.now) };
}

/**
 * The status fields that say which etcd cluster this is. After the start of the first member, only the restore of a
 * snapshot changes that.
 */
function identityStatusOf(o: Observed, plan: Plan): IdentityStatus {
  const { bootstrap, restore } = o.cluster.status ?? {};
  const deferredSpecHash = isEditDeferred(o) ? o.cluster.status?.deferredSpecHash : undefined;
  const before = { clusterID: latchedClusterID(o), bootstrap, restore, recoveries: recoveriesOf(o), deferredSpecHash };
  const [first] = stepsOf(plan);
  return first === undefined ? before : identityAfterStep(o, before, first, plan);
}

function identityAfterStep(o: Observed, before: IdentityStatus, first: Step, plan: Plan): IdentityStatus {
  const { recoveries } = o.cluster.status ?? {};
  if (first.kind === 'EndDeferral') return { ...before, deferredSpecHash: undefined };
  if (first.kind === 'RecordRestore') return { ...before, restore: first.restore };
  if (first.kind === 'ReplaceData') return identityAfterDataReplacement(first, recoveries);
  if (first.kind === 'AbandonRecovery') return identityBeforeLastRecovery(recoveries);
  // Adopted members take the place of first members that never started.
  if (plan.reason === 'Adopting' && !areFirstMembersFinal(o)) return { ...before, bootstrap: undefined };
  return first.kind === 'RecordBootstrap' ? { ...before, ...identityAfterNewBootstrap(o, first.bootstrap) } : before;
}

/**
 * The identity fields after a new bootstrap record. A recovery can begin again, with another version or first member.
 * The CRD accepts that only together with a change of the recovery: it gets a later time.
 */
function identityAfterNewBootstrap({ cluster, now }: Observed, bootstrap: IdentityStatus['bootstrap']): IdentityStatus {
  const { bootstrap: { startTime } = {}, recoveries = [], clusterID } = cluster.status ?? {};
  if (startTime === undefined) return { bootstrap };
  const last = recoveries.at(-1);
  if (clusterID !== undefined || last === undefined) return {};
  const time = rfc3339(Math.max(now, parseTimeMs(last.time) + 1000));
  return { bootstrap, recoveries: [...recoveries.slice(0, -1), { ...last, time }] };
}

/**
 * The status fields `bootstrap` and `recoveries` once a restore or recovery replaces the data. The old cluster ID is
 * dropped.
 */
const identityAfterDataReplacement = (
  { bootstrap, recovery, deferredSpecHash }: Extract<Step, { kind: 'ReplaceData' }>,
  recoveries: EtcdClusterStatus['recoveries'] = [],
): IdentityStatus => ({ bootstrap, deferredSpecHash, recoveries: [...recoveries, recovery].slice(-16) });

/**
 * The identity fields after an abandoned recovery. The list stays also if it is empty: the CRD accepts the loss of
 * `bootstrap` only with a changed list.
 */
const identityBeforeLastRecovery = (recoveries: EtcdClusterStatus['recoveries'] = []): IdentityStatus => ({
  clusterID: recoveries.at(-1)?.clusterID,
  recoveries: recoveries.slice(0, -1),
});

/** The status fields that say which etcd cluster this is, and where its data came from. */
type IdentityStatus = {
  readonly [K in 'clusterID' | 'bootstrap' | 'restore' | 'recoveries' | 'deferredSpecHash']?:
    | EtcdClusterStatus[K]
    | undefined;
};

/** The status fields that record what the first step of the plan begins. */
const fieldsOfFirstStep = (o: Observed, first: Step | undefined) => ({
  rollout: rolloutStatus(o, first?.kind === 'CreateSnapshot' ? first.snapshot.metadata?.name : undefined),
  rebalance: rebalanceStatusOf(o, first),
  downgrade: downgradeStatusOf(o, first?.kind === 'EnableDowngrade' ? first.version : undefined),
  check: first?.kind === 'RecordCheck' ? first.note : o.cluster.status?.check,
});

export const plannedRestart = (plan: Plan): string | undefined =>
  plan.kind === 'act' && plan.reason === 'RestartingMember' ? stepTargetOf(plan.steps[0]) : undefined;

/** The status fields for the number of voters, how many are ready, and how many failures the cluster tolerates. */
function memberCountFields(o: Observed) {
  // A voter that another tool added counts too. The operator cannot check its health, so it counts as down.
  const size = o.membership.known ? voterCount(o) : presumedVoters(o).length;
  const ready = readyVoters(o).length;
  return {
    size,
    wantedSize: effectiveSize(o),
    readyMembers: ready,
    membersReady: `${String(ready)}/${String(wantedSize(o))}`,
    ...(quorumOutageOf(o)?.state === 'operatorCutOff' ? {} : faultToleranceFields(o, size)),
  };
}

/** How many members, nodes and zones can fail now. */
const faultToleranceFields = (o: Observed, size: number) => ({
  failuresTolerated: size === 0 ? 0 : Math.max(0, failuresTolerated(size, activeVoterCount(o))),
  nodeFailuresTolerated: domainFailuresTolerated(o, 'node'),
  zoneFailuresTolerated: areZonesKnown(o) ? domainFailuresTolerated(o, 'zone') : undefined,
});

/** `version`, the oldest that runs, and `targetVersion`. */
function versionFields(o: Observed) {
  const running = o.members.map((m) => reachableAnswerOf(m)?.version).filter((v) => v !== undefined);
  return {
    version: running.sort(compareVersionStrings)[0] ?? o.cluster.status?.version,
    targetVersion:
      upgradePath(o)?.path.at(-1) ?? latchedVersion(o) ?? effectiveSpecOf(o).version ?? o.settings.defaultVersion,
  };
}

/** When the next maintenance window opens. Undefined while one is open, or none ever opens. */
function nextWindowTime(o: Observed): string | undefined {
  const until = windowClosedNow(o)?.until;
  return until === undefined ? undefined : rfc3339(until);
}

/** `status.alarms`. Undefined, not empty, without an alarm: `kubectl describe` then leaves the field out. */
function alarmsStatus(o: Observed): string[] | undefined {
  const found = formatAlarms(o);
  return found.length === 0 ? undefined : found.slice(0, 32);
}

/** The status fields for database size, quota and volume size. */
function storageSizeFields(o: Observed) {
  const answers = o.members.map(reachableAnswerOf).filter((a) => a !== undefined);
  const { status } = o.cluster;
  const largest = Math.max(0, ...answers.map((a) => a.dbSize));
  const quota = answers.map((a) => a.quota).find((q) => q !== undefined);
  return {
    dbSize: answers.length === 0 ? status?.dbSize : throttledSize(o, status?.dbSize, formatBytes(largest)),
    quota: quota === undefined ? status?.quota : formatBytes(quota),
    neededStorageSize: neededSpace(o)?.storageSize,
    grownSize: grownSizeOf(o),
    volumeSize: smallestVolumeSize(o),
    recordedStorage: nextRecordedStorage(o),
  };
}

/**
 * The size of the smallest volume of a voter. Admission lets users set `storage.size` back to this. The smallest volume
 * counts: no database is larger than its quota there, because one alarm stops the writes of all members.
 */
function smallestVolumeSize(o: Observed): string | undefined {
  const sizes = presumedVoters(o).flatMap(({ claim }) =>
    claim?.requested === undefined ? [] : Math.min(claim.requested, claim.capacity ?? Infinity),
  );
  return sizes.length === 0 ? undefined : formatExactBytes(Math.min(...sizes));
}

/**
 * `status.auth`: whether etcd has authentication on. Undefined until clients are let in for the first time:
 * `awaitsAuth` relies on that.
 */
function authStatus(o: Observed): EtcdClusterStatus['auth'] {
  if (latchedClusterID(o) === undefined || awaitsAuth(o)) return undefined;
  const correction = awaitsCorrectedUsers(o) ? { correcting: true } : {};
  if (o.auth !== undefined) return { enabled: isAuthOn(o), ...correction };
  if (o.members.some(({ answer }) => answer.asksForUser === true)) return { enabled: true, ...correction };
  // Without https, nothing would correct a stale value.
  return tlsInEffect(o).some(({ client }) => client !== 'Off') ? o.cluster.status?.auth : undefined;
}

// `status.integrity`: the hashes of the last comparison, and the PVCs with other data.

/** The type of `status.integrity`: the results of comparing the members' data. */
type IntegrityStatusFields = NonNullable<EtcdClusterStatus['integrity']>;

/** `status.integrity`: the last comparison of the members' data, and the PVCs that are kept as corrupt. */
function integrityStatus(o: Observed): IntegrityStatusFields | undefined {
  const { comparedTime, members } = o.cluster.status?.integrity ?? {};
  const kept = o.members.filter(({ claim, latch }) => claim !== undefined && latch.removed === 'Corrupt');
  const integrity: IntegrityStatusFields = {
    ...(comparedTime === undefined || members === undefined ? {} : { comparedTime, members }),
    ...lastComparison(o),
    ...historyIntegrityOf(o),
    ...(kept.length === 0 ? {} : { keptPVCs: kept.map(({ name }) => name) }),
  };
  return Object.keys(integrity).length === 0 ? undefined : integrity;
}

/** Time and hashes of the last data comparison. The operator remembers it only as long as there is a reason for it. */
function lastComparison({ comparison, members }: Observed): Pick<IntegrityStatusFields, 'comparedTime' | 'members'> {
  const found = members.flatMap(({ name, pod }) => {
    const hash = comparison?.hashes[pod?.containerID ?? ''] ?? '';
    return hash === '' ? [] : [{ name, hash }];
  });
  return comparison === undefined || found.length === 0 ? {} : { comparedTime: rfc3339(comparison.at), members: found };
}
