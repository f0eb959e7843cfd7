// What an old cluster with the same name left: PVCs, and Pods that still run. The operator adopts the members, ignores the PVCs, or asks
// the user. It never mixes old members with new members.
import { bootstrapRestoreOf } from '../../../../crd/helpers/from-backup.ts';
import { annotations, labels } from '../../../../crd/labels.ts';
import { formatShortList } from '../../../../values/sentence.ts';
import { clusterName, latchedClusterID } from '../../assess/identity.ts';
import { formatMemberNames } from '../../assess/members.ts';
import { memberLabels } from '../../desired/names.ts';
import { ownerReferences } from '../../desired/user-fields.ts';
import { kubectl, clusterResourceRef } from '../../gates/commands.ts';
import { actIfAny, stalled, type Rule, type RuleVerdict } from '../../gates/rule.ts';
import { waitForOldCluster } from '../../gates/terminating.ts';
import type { RetainedObject } from '../../observed/claim.ts';
import type { Observed } from '../../observed/observed.ts';
import { stepTargetOf, type Step } from '../../steps/step.ts';

/** The rule for PVCs and Pods that a deleted cluster with the same name has left: adopt them, ignore them, or ask the user. */
export const retainedRule: Rule = {
  name: 'retained',
  does: 'Takes over PVCs and Pods of an old cluster with the same name, or asks what to do with them.',
  avoids: 'A new cluster starts beside, or over, the data of an old one.',
  decide(o) {
    // The notes on the PVCs say which cluster this is, also without the status. Objects with the same cluster ID belong to it: an earlier
    // adoption was interrupted, so it is finished whatever the spec says now.
    const clusterID = latchedClusterID(o);
    if (clusterID !== undefined) return adoptMembers(o, clusterID) ?? restorePodOwners(o);
    if (o.cluster.status?.bootstrap !== undefined) return undefined;
    return (
      stallOnLostStatus(o) ?? (o.retained.length === 0 ? undefined : (deleteUnusedClaims(o) ?? decideOnOldCluster(o)))
    );
  },
};

/** Stalls if members exist without a bootstrap record. Some have possibly started: a second start with new names would create a second cluster. */
function stallOnLostStatus(o: Observed): RuleVerdict | undefined {
  const objects = o.members.flatMap(({ name, claim, pod }) =>
    claim !== undefined ? [`pvc/${name}`] : pod !== undefined ? [`pod/${name}`] : [],
  );
  if (objects.length === 0) return undefined;
  return stalled(
    'StatusLost',
    'The status was lost while the cluster was being created, so the operator cannot continue. No client has written data yet.',
    {
      action: `Run ${kubectl(o, `delete ${clusterResourceRef(o)} ${objects.join(' ')}`)}, and create the cluster again.`,
      lacks: 'everything',
    },
  );
}

/** Deletes the PVCs of an old cluster that never started, for example because its spec was wrong. No member ever ran on them. */
function deleteUnusedClaims(o: Observed): RuleVerdict | undefined {
  const unused = o.retained.filter(
    (r) => isUnusedClaim(r) && !o.retained.some((pod) => pod !== r && pod.name === r.name),
  );
  const names = formatMemberNames(unused);
  return actIfAny(
    'DeletingUnusedPVCs',
    `The operator deletes PVCs that an old cluster left, and that no member ever used: ${names}.`,
    unused.map(({ name, uid }): Step => ({ kind: 'DeleteClaim', member: name, uid })),
  );
}

/**
 * Whether no member ever ran on this PVC. The operator notes the version when it creates a PVC, and the UID of the PVC before a member can start there.
 * A restore that was interrupted leaves the note No: no member can use that data.
 */
const isUnusedClaim = ({ kind, deleting, latch }: RetainedObject): boolean =>
  kind === 'Claim' &&
  !deleting &&
  latch.version !== undefined &&
  (latch.restored === undefined || latch.restored === 'No') &&
  [latch.claimUID, latch.clusterID, latch.memberID, latch.started, latch.removed].every((note) => note === undefined);

/** Adopts Pods that still run. Otherwise follows `spec.bootstrap.retainedClaims`, or asks the user to set it. */
function decideOnOldCluster(o: Observed): RuleVerdict | undefined {
  const running = o.retained.filter(isOrphanedPod);
  // Deleted with cascade=orphan and created again: the members never stopped, so the user need not ask for them.
  if (running.length > 0) return adoptIfUnambiguous(o, clusterIDsOfPods(o, running));
  const choice = o.cluster.spec.bootstrap?.retainedClaims;
  if (choice === 'Ignore') return undefined;
  const deleted = o.retained.filter((r) => r.deleting || r.kind === 'Pod');
  if (deleted.length > 0) return waitForOldCluster(o, deleted.map(retainedResourceRef), 'everything');
  return choice === 'Adopt'
    ? adoptIfUnambiguous(o, latchedClusterIDs(o.retained.filter((r) => isClaimOfMember(o, r))))
    : stallForRetainedClaimsChoice(o);
}

/** Whether this is a Pod of an old cluster that has lost its owner, and is not terminating. */
const isOrphanedPod = (r: RetainedObject): boolean => r.kind === 'Pod' && r.orphaned && !r.deleting;

/** Whether this is the PVC of a member that etcd knew and that was not removed. While the Pod of a member still runs, its removal was only planned. */
const isClaimOfMember = (o: Observed, r: RetainedObject): boolean =>
  r.kind === 'Claim' &&
  r.latch.clusterID !== undefined &&
  !hasLatchOfOtherClaim(r) &&
  (r.latch.removed === undefined || o.retained.some((pod) => isOrphanedPod(pod) && pod.name === r.name));

/**
 * Whether a retained PVC's annotations name the UID of another PVC, as on a clone or after a restore from a backup. No member starts there, so
 * it would be a voter that stays down.
 */
const hasLatchOfOtherClaim = ({ uid, latch }: RetainedObject): boolean =>
  latch.claimUID !== undefined && latch.claimUID !== uid;

/** The distinct etcd cluster IDs in the annotations of these PVCs and Pods, which a deleted cluster has left. */
const latchedClusterIDs = (all: readonly RetainedObject[]): readonly string[] => [
  ...new Set(all.flatMap((r) => r.latch.clusterID ?? [])),
];

/** The etcd cluster IDs of these Pods. The ID is noted on the PVC with the name of the Pod, or with storage in memory on the Pod. */
const clusterIDsOfPods = (o: Observed, pods: readonly RetainedObject[]): readonly string[] =>
  latchedClusterIDs(o.retained.filter((r) => pods.some(({ name }) => name === r.name)));

/** Adopts the old cluster if there is exactly one cluster ID, and stalls otherwise. */
function adoptIfUnambiguous(o: Observed, ids: readonly string[]): RuleVerdict | undefined {
  const [id, ...others] = ids;
  if (id === undefined) return stallOnNothingToAdopt(o);
  return others.length === 0 ? adoptMembers(o, id) : stallOnSeveralOldClusters(o, ids);
}

/** Adopts the PVCs and Pods of this etcd cluster. Changes labels and owner only, so no member restarts. PVCs come first: they say which member a Pod is. */
function adoptMembers(o: Observed, id: string): RuleVerdict | undefined {
  const claims = o.retained.filter(
    (r) => r.latch.clusterID === id && isClaimOfMember(o, r) && !isUnprotectedDeletedClaim(o, r),
  );
  const names = new Set([...claims, ...o.members].map(({ name }) => name));
  const pods = o.retained.filter((r) => r.kind === 'Pod' && (r.latch.clusterID === id || names.has(r.name)));
  const cluster = clusterName(o);
  const steps = [...claims, ...pods].map(({ kind, name, uid }): Step => {
    const metadata = { labels: memberLabels(cluster, name) };
    return kind === 'Claim'
      ? { kind: 'AdoptClaim', member: name, uid, metadata }
      : { kind: 'AdoptPod', member: name, uid, metadata: { ...metadata, ownerReferences: ownerReferences(cluster) } };
  });
  const left = o.retained.filter((r) => !claims.includes(r) && !pods.includes(r));
  const adopted = formatShortList([...new Set(steps.map(stepTargetOf))]);
  const rest = left.length === 0 ? '' : ` Not taken over: ${formatNotAdopted(left)}.`;
  return actIfAny('Adopting', `The operator takes over members of the old cluster: ${adopted}.${rest}`, steps);
}

/** Sets missing owner references of Pods. A Pod without an owner outlives the cluster, and would look like a deletion with cascade=orphan. */
function restorePodOwners(o: Observed): RuleVerdict | undefined {
  const cluster = clusterName(o);
  const steps = o.members.flatMap(({ name, pod }): Step[] => {
    if (pod?.orphaned !== true || pod.deleting) return [];
    const metadata = { labels: memberLabels(cluster, name), ownerReferences: ownerReferences(cluster) };
    return [{ kind: 'AdoptPod', member: name, uid: pod.uid, metadata }];
  });
  const names = formatShortList(steps.map(stepTargetOf));
  return actIfAny('Adopting', `The operator sets the missing owner reference of Pod ${names}.`, steps);
}

/** Whether the PVC is being deleted, and no Pod protects it. */
const isUnprotectedDeletedClaim = (o: Observed, r: RetainedObject): boolean =>
  r.deleting && ![...o.retained, ...o.members].some((other) => other !== r && other.name === r.name && hasPod(other));

/** Whether this retained object is a Pod, or this member has one. */
const hasPod = (other: RetainedObject | Observed['members'][number]): boolean =>
  'kind' in other ? other.kind === 'Pod' : other.pod !== undefined;

/** Lists objects that are not adopted, with their reasons. Two at most, because a message is short. */
const formatNotAdopted = (left: readonly RetainedObject[]): string =>
  formatShortList(
    left.map((r) => `${retainedResourceRef(r)} (${notAdoptedCause(r)})`),
    1,
  );

/** Why the operator does not adopt this PVC or Pod of an old cluster, for messages. */
function notAdoptedCause(r: RetainedObject): string {
  if (r.deleting) return 'being deleted';
  if (r.kind === 'Claim' && hasLatchOfOtherClaim(r)) return 'a copy of another PVC';
  if (r.latch.removed === 'Superseded') return 'other data has replaced its data';
  if (r.latch.removed !== undefined) return 'its member was removed';
  return r.latch.clusterID === undefined ? 'never started' : 'of another cluster';
}

/** Stalls if the PVCs belong to several etcd clusters: they do not say which was the last. */
function stallOnSeveralOldClusters(o: Observed, ids: readonly string[]): RuleVerdict {
  const groups = ids.map((id) =>
    formatShortList(
      o.retained.filter((r) => r.latch.clusterID === id).map(({ name }) => name),
      2,
    ),
  );
  return stalled(
    'SeveralOldClusters',
    `The new cluster does not start. The PVCs belong to ${String(ids.length)} old clusters, and the operator can take over only one: ${groups.join('; or ')}.`,
    {
      action: `Keep the PVCs of one cluster, and delete the others. To keep their data, remove the label instead: ${kubectl(o, `label pvc NAME ${labels.cluster}-`)}.`,
      lacks: 'everything',
    },
  );
}

/** Stalls a new cluster that is to adopt what an old one has left, if none of that belongs to a usable member. */
function stallOnNothingToAdopt(o: Observed): RuleVerdict {
  const pods = o.retained.filter(({ kind }) => kind === 'Pod').map(retainedResourceRef);
  const first = pods.length === 0 ? '' : `run ${kubectl(o, `delete ${pods.join(' ')}`)}, and `;
  const old = o.retained.filter((r) => r.latch.removed === 'Superseded' && !r.deleting && !hasLatchOfOtherClaim(r));
  const takeOver = kubectl(o, `annotate pvc ${old.map(({ name }) => name).join(' ')} ${annotations.removed}-`);
  return stalled(
    'RetainedPVCs',
    `The new cluster does not start: the operator cannot take over what the old cluster left: ${formatNotAdopted(o.retained)}.`,
    {
      action: `${old.length === 0 ? '' : `To continue with the old data, run ${takeOver}. `}To start with an empty cluster, ${first}set spec.bootstrap.retainedClaims to Ignore.`,
      lacks: 'everything',
    },
  );
}

/** Stalls until the user sets `spec.bootstrap.retainedClaims`. */
const stallForRetainedClaimsChoice = (o: Observed): RuleVerdict =>
  stalled(
    'RetainedPVCs',
    `The new cluster does not start: an old cluster with the same name left PVCs, possibly with data: ${formatMemberNames(o.retained)}.`,
    {
      action:
        bootstrapRestoreOf(o.cluster) === undefined
          ? 'To continue with the old data, set spec.bootstrap.retainedClaims to Adopt. To start with an empty cluster beside the PVCs, set it to Ignore.'
          : 'To start with the backup beside the PVCs, set spec.bootstrap.retainedClaims to Ignore. To continue with the old data, set it to Adopt and remove any spec.bootstrap.restore.',
      lacks: 'everything',
    },
  );

/** The PVC or Pod as a kubectl argument. */
const retainedResourceRef = ({ kind, name }: RetainedObject): string => `${kind === 'Claim' ? 'pvc' : 'pod'}/${name}`;
