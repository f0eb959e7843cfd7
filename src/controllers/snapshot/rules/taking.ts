// Takes a snapshot: an agent copies the database of a healthy follower into the store. Pure.
import { encryptedEnding, folderOf, namesOf } from '../../../agent/protocol/names.ts';
import type { SnapshotTask } from '../../../agent/protocol/task.ts';
import { isWanted } from '../../../agent/protocol/wanted.ts';
import type { EtcdCluster } from '../../../crd/schema/etcdcluster.ts';
import type { EtcdSnapshot } from '../../../crd/schema/etcdsnapshot.ts';
import { isStandby } from '../../../crd/schema/phases.ts';
import { reasons } from '../../../crd/reasons.ts';
import { hash } from '../../../values/hash.ts';
import { durationMs } from '../../../values/duration.ts';
import { same } from '../../../values/same.ts';
import { isJustCreated, rfc3339 } from '../../../values/time.ts';
import { withoutUndefined } from '../../../values/without-undefined.ts';
import { agentPods } from '../desired/agent-pod.ts';
import { attempt, remove, waiting, working, type Work } from './attempt.ts';
import type { MemberSeen, ObservedSnapshot } from '../observed.ts';
import type { SnapshotPlan, Stored } from '../progress.ts';
import { attemptOf, hasFinalizer, startedAt, storedAt } from '../assess/state.ts';
import { violationIn } from '../assess/destinations.ts';
import { uriOf } from '../assess/uri.ts';
import { verifying } from './verifying.ts';

/** Plans the next step of taking a snapshot, and fails it after `spec.timeout`. */
export function taking(o: ObservedSnapshot): SnapshotPlan {
  const decided = next(o);
  const { progress } = decided;
  if (progress === undefined || progress.kind === 'succeeded' || progress.kind === 'failed') return decided;
  const { timeout } = o.snapshot.spec;
  const leftMs = startedAt(o.snapshot, o.now) + durationMs(timeout) - o.now;
  if (leftMs > 0) return { ...decided, againMs: Math.min(decided.againMs ?? leftMs, leftMs) };
  // Between two attempts, the last failure says more than the next attempt.
  const words = progress.kind === 'stalled' ? progress.message : (lastWords(o) ?? progress.message);
  const message = `The snapshot was not complete after ${timeout}. ${words}`;
  return { progress: { ...progress, kind: 'failed', reason: 'SnapshotFailed', message }, steps: remove(o.agents) };
}

const lastWords = ({ snapshot }: ObservedSnapshot): string | undefined => snapshot.status?.lastFailure?.message;

/** What a snapshot is taken of, and how. */
interface Asked {
  readonly cluster: EtcdCluster;
  readonly how: Pick<SnapshotTask, 'destination' | 'compression' | 'recipients' | 'verify' | 'ignoreAlarms'>;
}

const ofCopy =
  'The cluster is a copy (spec.standby), and gives no snapshot before the takeover. Save its source instead.';

function next(o: ObservedSnapshot): SnapshotPlan {
  const { snapshot, cluster } = o;
  if (cluster === undefined) return withoutCluster(o);
  const location = storedAt(snapshot);
  if (location === undefined && isStandby(cluster)) return waiting('NoHealthyMember', ofCopy);
  // An edit has added the encryption after the data was stored.
  const isTooOpen = recipientsFor(o, cluster).length > 0 && snapshot.status?.uri?.endsWith(encryptedEnding) !== true;
  return location === undefined || isTooOpen || isOfOther(snapshot, location)
    ? take(o, cluster)
    : verifying(o, cluster, location);
}

/** Waits for a missing cluster. At first without `Stalled`, which would end the wait of a GitOps tool: the cluster can be created just after its snapshot. */
export function withoutCluster({ snapshot: { metadata, spec }, now }: ObservedSnapshot): SnapshotPlan {
  const reason = 'ClusterNotFound';
  const missing = `Namespace ${metadata?.namespace ?? ''} has no EtcdCluster ${spec.clusterName}`;
  const plan = waiting(reason, `${missing}. Create the cluster, or correct spec.clusterName.`);
  const progress = { kind: 'inProgress', reason, message: `${missing} yet.` } as const;
  return isJustCreated(metadata?.creationTimestamp, now) ? { ...plan, progress } : plan;
}

/** An edit has changed the cluster after the data was stored. */
const isOfOther = ({ metadata, spec }: EtcdSnapshot, { destination, manifest }: Stored['location']): boolean =>
  !manifest.startsWith(folderOf(destination, { namespace: metadata?.namespace ?? '', name: spec.clusterName }));

const recipientsFor = ({ snapshot }: ObservedSnapshot, { spec }: EtcdCluster): readonly string[] =>
  (snapshot.spec.encryption ?? spec.backup?.encryption)?.recipients ?? [];

const lacksKey = ({ spec }: EtcdSnapshot, recipients: readonly string[]): boolean =>
  spec.verify === 'Restore' && recipients.length > 0 && spec.decryptionSecret === undefined;

function take(o: ObservedSnapshot, cluster: EtcdCluster): SnapshotPlan {
  const { snapshot } = o;
  const { clusterName, deletionPolicy, compression, verify, ignoreAlarms } = snapshot.spec;
  const destination = snapshot.spec.destination ?? cluster.spec.backup?.destination;
  if (destination === undefined) {
    return waiting('NoDestination', `Neither this EtcdSnapshot nor EtcdCluster ${clusterName} has a destination.`);
  }
  const violation = violationIn(o, snapshot.spec);
  if (violation !== undefined) {
    const message = `No snapshot is taken: ${violation.cause}. Remove spec.${violation.field} from this EtcdSnapshot.`;
    return { ...waiting('DestinationRestricted', message), steps: remove(o.agents) };
  }
  const recipients = recipientsFor(o, cluster);
  if (lacksKey(snapshot, recipients)) return waiting('CannotVerify', reasons.CannotVerify.meaning);
  const work = workOf(o, { cluster, how: { destination, compression, recipients, verify, ignoreAlarms } });
  const present = deletionPolicy === 'Delete';
  // Before the first byte is stored: otherwise the EtcdSnapshot could be deleted and leave its data.
  if (present !== hasFinalizer(snapshot)) return working(work, '', [{ kind: 'SetFinalizer', present }]);
  return attempt(o, work);
}

/** Whether the last attempt had another destination. That can be the cluster's, and its edit is none of the EtcdSnapshot. */
function isCorrected({ snapshot: { status } }: ObservedSnapshot, { how }: Asked): boolean {
  const last = status?.incompleteLocation?.destination;
  return last !== undefined && !same(last, how.destination);
}

function workOf(o: ObservedSnapshot, asked: Asked): Work {
  const { clusterName } = o.snapshot.spec;
  const work: Work = {
    kind: 'Snapshot',
    content: hash([clusterName, asked.how]),
    hasOtherStore: isCorrected(o, asked),
    reason: 'TakingSnapshot',
    doing: `An agent saves EtcdCluster ${clusterName}.`,
    done({ manifest, manifestName, warning }) {
      if (manifest === undefined || manifestName === undefined) return undefined;
      if (manifest.cluster.name !== clusterName || !isWanted(manifest, asked.how)) return undefined;
      // The destination in the spec has possibly changed since the agent began.
      const place = o.snapshot.status?.incompleteLocation ?? locationOf(asked, manifestName);
      return complete(o, { manifest, location: { ...place, manifest: manifestName } }, warning);
    },
    begin: (name) => begin(o, asked, work, name),
  };
  return work;
}

function begin(o: ObservedSnapshot, asked: Asked, work: Work, name: string): SnapshotPlan {
  const { snapshot, program } = o;
  const { cluster } = asked;
  const member = memberOf(o);
  const task = member && taskOf(o, asked, member, name);
  if (member === undefined || task === undefined) {
    const { clusterName } = snapshot.spec;
    return waiting('NoHealthyMember', `EtcdCluster ${clusterName} has no healthy member that can send a snapshot.`);
  }
  if (!asked.how.ignoreAlarms && isDisputed(cluster))
    return waiting('HeldByCorrupt', 'The members have different data, and no majority has the same.');
  if (program === undefined) return waiting('UnknownImage', 'The operator does not know its own image.');
  const pods = agentPods({ snapshot, spec: cluster.spec, program, name, content: work.content, task });
  const lifetime = { startsAt: o.now, endsAt: o.now + durationMs(snapshot.spec.timeout) + startMs };
  const certificate = member.hasTLS ? { certificate: { cluster: snapshot.spec.clusterName, ...lifetime } } : {};
  const plan = working(work, '', [{ kind: 'CreateAgent', ...pods, ...certificate }]);
  // Before the first byte is stored: otherwise nothing would say where to look for it.
  const incomplete = locationOf(asked, namesOf(task).manifest);
  return { ...plan, progress: { ...plan.progress, incomplete } };
}

/** Extra lifetime of the agent's certificate: a node that grows on demand needs some minutes. */
const startMs = 300_000;

/** The agent's task. Undefined if the cluster was never created. `agent`: the name of its Pod, and of the Secret with its certificate. */
function taskOf(
  o: ObservedSnapshot,
  { cluster, how }: Asked,
  member: MemberSeen,
  agent: string,
): SnapshotTask | undefined {
  const clusterID = cluster.status?.clusterID;
  if (clusterID === undefined) return undefined;
  const { namespace = '', name = '', uid = '' } = o.snapshot.metadata ?? {};
  const { host, serverName, id, hasTLS } = member;
  return {
    kind: 'Snapshot',
    snapshot: { namespace, name, uid },
    cluster: { namespace, name: o.snapshot.spec.clusterName, id: clusterID },
    member: { name: member.name, host, serverName, id, ...(hasTLS ? { tls: agent } : {}) },
    ...how,
    startTime: rfc3339(o.now),
    earliestTime: rfc3339(startedAt(o.snapshot, o.now)),
  };
}

/** The member to save: a follower, because the hash of a large database blocks its member for seconds. Another one after each failure. */
function memberOf({ members, snapshot }: ObservedSnapshot): MemberSeen | undefined {
  const followers = members.filter(({ isLeader }) => !isLeader);
  const candidates = followers.length > 0 ? followers : members;
  return candidates[(attemptOf(snapshot) - 1) % candidates.length];
}

const locationOf = ({ cluster, how }: Asked, manifest: string): Stored['location'] =>
  withoutUndefined<Stored['location']>({
    destination: how.destination,
    manifest,
    serviceAccountName: cluster.spec.backup?.agent?.serviceAccountName,
  });

function complete(o: ObservedSnapshot, stored: Stored, warning = ''): SnapshotPlan {
  const { revision, object } = stored.manifest;
  const message = `Revision ${revision} is in ${uriOf(stored.location.destination, object.name)}. ${warning}`.trim();
  if (o.snapshot.spec.verify === 'Restore') {
    return {
      progress: { kind: 'inProgress', reason: 'VerifyingSnapshot', message, stored },
      steps: remove(o.agents),
      againMs: 0,
    };
  }
  return {
    progress: { kind: 'succeeded', reason: 'SnapshotComplete', message, stored },
    steps: remove(o.agents),
  };
}

/** Nobody knows which data is right: the status says that data differs, and in the last comparison no majority had the same. */
function isDisputed({ status }: EtcdCluster): boolean {
  const { plan, integrity } = status ?? {};
  const isReported = [plan, ...(plan?.also ?? [])].some((each) => each?.reason === 'Corrupt');
  const hashes = (integrity?.members ?? []).map(({ hash }) => hash);
  const isMajority = (hash: string): boolean => 2 * hashes.filter((each) => each === hash).length > hashes.length;
  return isReported && hashes.length > 0 && !hashes.some(isMajority);
}
