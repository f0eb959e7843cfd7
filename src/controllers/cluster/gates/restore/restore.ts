// How a PVC gets its first data: of a snapshot, or of an old member after a loss of quorum. Old members can still serve meanwhile. The PVC has a note from its
// creation on, so no member starts there before the data is complete.
import { annotations } from '../../../../crd/labels.ts';
import { natureOf, type Reason } from '../../../../crd/reasons.ts';
import { dataAskedBy } from '../../../../crd/helpers/restored-data.ts';
import { needsAuthInData } from '../../../../crd/helpers/tenants.ts';
import { withJumpWarning } from '../../../../etcd/restore.ts';
import type { MemberTLS } from '../../../../etcd/tls-arguments.ts';
import type { Pod } from '../../../../kube/objects.ts';
import { retrying, withFullStop } from '../../../../values/sentence.ts';
import { isMadeSince, milliseconds, rfc3339, togetherMs } from '../../../../values/time.ts';
import { isCorrected, isLate, troubleOfWait } from '../../../agent-pod/state.ts';
import { editAdvice } from '../../../../crd/helpers/same-store.ts';
import { clusterName, latchedClusterID } from '../../assess/identity.ts';
import { survivorOf } from '../../assess/survivor.ts';
import { hasCertificates } from '../../assess/tls.ts';
import { specForMember } from '../../assess/volumes.ts';
import { desiredRestorePod, type RestorePodInput } from '../../desired/restore-pod.ts';
import type { Latch } from '../../observed/latch.ts';
import type { Member } from '../../observed/member.ts';
import type { Observed } from '../../observed/observed.ts';
import { warnedOfJump } from '../../observed/restore/reached.ts';
import type { Awaited, RestorePodFacts, RestoreSource } from '../../observed/restore/restore.ts';
import { latchStep } from '../../steps/claim.ts';
import type { Bootstrap } from '../../steps/cluster.ts';
import { deleteRestorePod } from '../../steps/other-pods.ts';
import { kubectl } from '../commands.ts';
import { act, actIfAny, stalled, wait, waitUntil, type Held, type Lacks, type Verdict } from '../rule.ts';
import { whyPodsStay } from '../terminating.ts';

/** What a restore is for: its bootstrap record, and the texts and needs for its verdicts. */
export interface Purpose {
  /** How the restored member starts. */
  readonly record: Bootstrap;
  /** The impact while the restore fails, for status messages. */
  readonly impact: string;
  /** What follows a good restore. */
  readonly next: string;
  /** Advice on how to name another snapshot. */
  readonly correct: string;
  /** What other rules wait for meanwhile. */
  readonly lacks: Lacks;
}

/** The job of a restore Pod, which runs beside the members: its messages, its Pod, and how its result is recorded. */
export interface Work {
  readonly doing: string;
  readonly done: string;
  readonly isDone: (m: Member) => boolean;
  /** Undefined while the operator does not know where the data is, or its own image. */
  readonly podFor: (m: Member) => Pod | undefined;
  /** The result of the Pod, as a latch for the PVC. */
  readonly notes: (pod: RestorePodFacts) => Latch;
}

/** Restores the data to the member's PVC with a restore Pod. Undefined when the PVC has the data, and the Pod that restored it is deleted. */
export const restoreData = (o: Observed, purpose: Purpose, m: Member): Verdict | undefined =>
  doWork(o, purpose, m, {
    doing: withJumpWarning(`The PVC ${m.name} gets ${dataIn(purpose.record)}.`, purpose.record),
    done: `The PVC ${m.name} has ${dataIn(purpose.record)}.`,
    isDone: ({ latch }) => latch.restored !== undefined && latch.restored !== 'No',
    podFor(member) {
      const input = restorePodInput(o, purpose.record, member);
      return input && desiredRestorePod(input);
    },
    notes: ({ manifest = 'Yes', lastEntry, reached, createdAt }) => ({
      restored: manifest,
      ...(reached === undefined
        ? {}
        : {
            reached: JSON.stringify({ ...warnedOfJump(reached, purpose.record.restore), readTime: rfc3339(createdAt) }),
          }),
      ...(lastEntry === undefined ? {} : { copiedEntry: lastEntry }),
    }),
  });

/**
 * Whether the EtcdSnapshot was recreated after the PVC. The operator creates the PVC only when the EtcdSnapshot exists, so a younger one only shares the
 * name of the one whose data the PVC gets.
 */
export const isOfDeletedSnapshot = ({ restore }: Observed, m: Member | undefined): boolean =>
  isMadeSince(restore?.snapshotCreatedAt ?? -Infinity, m?.claim?.createdAt ?? Infinity);

export const snapshotRecreated = 'The EtcdSnapshot was deleted and created again, so the restore begins again.';

/** Creates, monitors and finally deletes the Pod of a job. Undefined when the job is done, and its Pod is deleted. */
export function doWork(o: Observed, purpose: Purpose, m: Member, work: Work): Verdict | undefined {
  const { restorePod: pod } = m;
  if (work.isDone(m)) return pod === undefined ? undefined : deleteWorker(purpose, m);
  const wanted = work.podFor(m);
  if (pod !== undefined)
    return withLastError(m, wanted, watch(o, purpose, { ...m, restorePod: pod }, { ...work, wanted }));
  return wanted === undefined
    ? whatIsMissing(o, purpose)
    : withLastError(m, wanted, createPod(purpose, m, wanted, work));
}

/** Adds the last failure to the verdict while the same job is retried: its cause is probably still there. */
function withLastError(m: Member, wanted: Pod | undefined, verdict: Verdict | undefined): Verdict | undefined {
  const { failedRestore, restorePod: { state = 'working', deleting = false } = {} } = m;
  if (verdict === undefined || failedRestore === undefined || (state !== 'working' && !deleting)) return verdict;
  return failedRestore.podHash === hashOf(wanted) ? { ...verdict, next: retrying(failedRestore.message) } : verdict;
}

const hashOf = (pod: Pod | undefined): string | undefined => pod?.metadata?.annotations?.[annotations.podHash];

/** The verdict for an existing restore Pod: record its result, replace it, retry, or wait. */
function watch(
  o: Observed,
  purpose: Purpose,
  m: Member & { readonly restorePod: RestorePodFacts },
  work: Work & { readonly wanted: Pod | undefined },
): Verdict | undefined {
  const { restorePod: pod, name } = m;
  if (pod.deleting) {
    const message = `An earlier Pod that restored to the PVC ${name} is terminating.`;
    return { ...waitForData(purpose, message), ...whyPodsStay(o, [{ pod }]) };
  }
  if (pod.state === 'done') return actIfAny(reasonOf(purpose), work.done, latchStep(m, work.notes(pod)));
  if (isOutdated(o, pod, work.wanted)) {
    // Not always after an edit of the spec: a recovery can go back to an earlier patch by itself.
    const message = 'The restore begins again, because its Pod needs another image or other settings.';
    return actIfAny(reasonOf(purpose), message, deleteRestorePod(m));
  }
  return pod.state === 'failed' ? tryAgain(o, purpose, m, pod) : working(o, purpose, m, { ...pod, doing: work.doing });
}

/** Whether the restore Pod must be replaced by the wanted one. If that is unknown, the existing one goes on. */
function isOutdated({ now }: Observed, pod: RestorePodFacts, wanted: Pod | undefined): boolean {
  if (wanted === undefined) return false;
  const isOtherWork = hashOf(wanted) !== pod.podHash;
  return isOtherWork || (pod.wait !== undefined && isCorrected(pod.wait, wanted, now));
}

const isRecovery = ({ record }: Purpose): boolean => record.survivors !== undefined;
/** The status reason while the restore or recovery is in progress. */
const reasonOf = (purpose: Purpose): Reason => (isRecovery(purpose) ? 'RecoveringQuorum' : 'RestoringSnapshot');
export const dataIn = ({ survivors, restore }: Bootstrap): string =>
  survivors === undefined ? dataAskedBy(restore) : 'the data that was left';

function deleteWorker(purpose: Purpose, m: Member): Verdict {
  const message = 'The operator deletes the Pod that has read or restored the data.';
  return actIfAny(reasonOf(purpose), message, deleteRestorePod(m)) ?? waitForData(purpose, message);
}

/** All that the restore Pod of the member is built from. Undefined while the operator does not know where the data is, or its own image. */
export function restorePodInput(o: Observed, record: Bootstrap, m: Member): RestorePodInput | undefined {
  const { location, program } = o.restore ?? {};
  const { restore, token, version } = record;
  if (program === undefined) return undefined;
  const [cluster, spec] = [clusterName(o), specForMember(o, m)];
  const { recoveries = [], highestRaftIndex: replacedIndex } = o.cluster.status ?? {};
  const replaced = recoveries.length;
  const place = { member: m.name, peerURL: m.peerURL, replaced, replacedIndex, needsAuth: needsAuthInData(o.cluster) };
  const input = { cluster, spec, settings: o.settings, version, token, program, ...place };
  const survivor = survivorOf(o, record);
  // After a loss of quorum, the list already has this recovery.
  if (survivor !== undefined)
    return { ...input, survivor, ...(restore && { restore }), replaced: Math.max(0, replaced - 1) };
  return location && restore && { ...input, restore, location, terms: termsOf(o) };
}

/**
 * The terms of a restore in place: when its EtcdOperation was created, or `orLess` without one. The spec asks for such a restore only where no member
 * has data.
 */
function termsOf({ cluster, restoreAsked }: Observed): { readonly orLess?: true; readonly askedTime?: string } {
  const { restore } = cluster.status ?? {};
  if (restore === undefined) return {};
  if (restore.operation === undefined) return { orLess: true };
  return restoreAsked === undefined ? {} : { askedTime: rfc3339(restoreAsked.createdAt) };
}

/** A wait while the restore is in progress. */
export const waitForData = (purpose: Purpose, message: string): Held =>
  wait(reasonOf(purpose), message, { next: purpose.next, lacks: purpose.lacks });

type Details = Pick<Held, 'next' | 'action'>;

/** A wait for a restore that cannot go on; a stall if the reason needs a person. */
function cannotRestore({ impact, lacks }: Purpose, reason: Reason, why: string, details: Details): Held {
  const hold = natureOf(reason) === 'person' ? stalled : wait;
  return hold(reason, `${impact}: ${why}.`, { ...details, lacks });
}

/** Why the restore cannot begin: the snapshot or the operator's own image is unknown. */
export function whatIsMissing(o: Observed, purpose: Purpose): Held | undefined {
  const { restore: source = {} } = o;
  if (source.location === undefined && !isRecovery(purpose)) return noSnapshot(o, purpose, source);
  return source.program === undefined ? unknownImage(purpose.impact, purpose.lacks) : undefined;
}

/** Why the operator does not know where the snapshot is: it is restricted, ambiguous, missing or incomplete. */
function noSnapshot(o: Observed, purpose: Purpose, { unclear, awaited, restricted }: RestoreSource): Held {
  if (restricted !== undefined)
    return cannotRestore(purpose, 'DestinationRestricted', restricted, { action: liftRestriction });
  if (unclear !== undefined)
    return cannotRestore(purpose, 'SnapshotUnclear', unclear, {
      action: `${purpose.correct} There, set \`source\` to Snapshot, and \`snapshotName\` to the one that you want.`,
    });
  // Nobody wants to go back to what the cluster has at the next run, possibly in the night.
  const isOfLater = purpose.record.restore?.source === 'Schedule' && awaited?.clusterName === clusterName(o).name;
  return awaited === undefined || isOfLater ? notThere(o, purpose) : notComplete(o, purpose, awaited);
}

const liftRestriction = 'Delete the EtcdOperation, or set spec.backup.restrictDestination to false until it is over.';

const withoutObject = ({ correct }: Purpose): string =>
  `${correct} To restore a snapshot without its EtcdSnapshot, set \`source\` to Location.`;

/** Waits briefly for a missing snapshot, then reports it as not found: only time tells a wrong name from an object that is still to be created. */
function notThere(o: Observed, purpose: Purpose): Held {
  const { snapshotName, scheduleName = '' } = purpose.record.restore ?? {};
  const missing =
    snapshotName === undefined
      ? `EtcdSnapshotSchedule ${scheduleName} (scheduleName) has no good snapshot`
      : `the operator finds no EtcdSnapshot ${snapshotName} (snapshotName)`;
  const until = (o.restoreAsked?.createdAt ?? milliseconds(o.cluster.metadata?.creationTimestamp ?? '')) + togetherMs;
  const next = 'The restore begins by itself when the snapshot exists and is complete.';
  return o.now < until
    ? wait('SnapshotNotFound', `${purpose.impact}: ${missing} yet.`, { next, until, lacks: purpose.lacks })
    : cannotRestore(purpose, 'SnapshotNotFound', missing, { next, action: withoutObject(purpose) });
}

function notComplete(o: Observed, purpose: Purpose, { object, clusterName: saved, trouble }: Awaited): Held {
  if (saved === clusterName(o).name && latchedClusterID(o) === undefined)
    return cannotRestore(purpose, 'RestoreFailed', `${object} waits for this very cluster`, {
      action: withoutObject(purpose),
    });
  const next = 'The restore begins by itself when the snapshot is complete.';
  const why = `${object} is not complete`;
  if (trouble === undefined) return cannotRestore(purpose, 'WaitingForSource', `${why} yet`, { next });
  const message = `${purpose.impact}: ${why}. ${withFullStop(trouble.words)}`;
  const details = { next, lacks: purpose.lacks };
  return trouble.needsPerson
    ? stalled('RestoreFailed', message, { ...details, action: `Fix the cause: see ${object}. ${purpose.correct}` })
    : wait('WaitingForSource', message, details);
}

/** Stalls because the operator does not know its own image, in which the agents run. */
export const unknownImage = (impact: string, lacks: Lacks): Held =>
  stalled('UnknownImage', `${impact}: the operator does not know its own image, and cannot restore data.`, {
    action:
      'Run the operator with the variables POD_NAME and POD_NAMESPACE, and allow it to read its Pod. Outside of a Pod, set --agent-image.',
    lacks,
  });

/**
 * Waits for the certificates of the new member, without which it gets no Pod. A member without TLS is no alternative: with users in its data, the
 * operator has no access. So the old members are stopped only after this.
 */
export const waitForCertificates = (o: Observed, tls: MemberTLS, impact: string): Held | undefined =>
  hasCertificates(o, tls)
    ? undefined
    : wait('WaitingForCertificates', `${impact}: the certificates of the new member do not exist yet.`, {
        next: 'The operator does not stop the old members before that.',
        lacks: [],
      });

const createPod = (purpose: Purpose, { name }: Member, pod: Pod, { doing }: Work): Verdict =>
  act(reasonOf(purpose), doing, [{ kind: 'CreateRestorePod', member: name, pod }]);

/** How long a failed restore Pod stays, so that users can read its logs. */
const pauseMs = 60_000;

/** Reports the failure, and deletes the failed Pod after `restoreRetryDelayMs`. */
function tryAgain(o: Observed, purpose: Purpose, m: Member, pod: RestorePodFacts): Verdict | undefined {
  const until = (pod.endedAt ?? pod.createdAt) + pauseMs;
  if (o.now < until) return waitUntil(until, failed(o, purpose, m, pod));
  return actIfAny(
    reasonOf(purpose),
    `The restore begins again. The last one failed: ${whyFailed(pod)}.`,
    deleteRestorePod(m),
  );
}

const failed = (o: Observed, purpose: Purpose, m: Member, pod: RestorePodFacts): Held =>
  cannotRestore(purpose, pod.reason ?? 'RestoreFailed', whyFailed(pod), {
    next: 'The operator tries again every minute.',
    action: `${[whatToFix(o, pod.reason, purpose.record), purpose.correct].join(' ').trim()} For details run ${kubectl(o, `describe pod ${m.name}-restore`)}.`,
  });

/** The Pod's message, without the last full stop. */
const whyFailed = ({ message }: RestorePodFacts): string => message.replace(/[\s.]+$/, '');

function whatToFix(o: Observed, reason: Reason | undefined, { restore }: Bootstrap): string {
  if (reason === 'SnapshotUnclear') return 'Name the snapshot that you want: set `location.manifest`.';
  if (reason === 'MomentNotCovered') return 'Set `time` or `revision` to a moment that the history has.';
  if (reason === 'SnapshotLacksAuth')
    return 'Use a later snapshot, or restore into a new cluster without `auth.delegations`.';
  const isOfStore = reason === 'StoreRefused' || reason === 'StoreUnreachable';
  return `Fix what the message names. ${isOfStore && restore?.source !== 'Location' ? adviceOnEdit(o) : ''}`.trim();
}

/** Tells whether editing `destination` in the EtcdSnapshot can fix a store error. */
const adviceOnEdit = ({ restore: { restricted } = {} }: Observed): string =>
  restricted === undefined ? editAdvice : `The operator ignores \`destination\` in the EtcdSnapshot: ${restricted}.`;

/** The wait for an unfinished restore Pod, with the reason if it does not start or its node is down. */
function working(o: Observed, purpose: Purpose, m: Member, pod: RestorePodFacts & Pick<Work, 'doing'>): Held {
  const { node = '' } = pod;
  if (o.nodes[node]?.ready === false) {
    const message = `The restore to the PVC ${m.name} waits for node ${node}, which does not answer.`;
    return { ...waitForData(purpose, message), ...whyPodsStay(o, [{ pod }]) };
  }
  const message = pod.message === '' && pod.wait !== undefined ? troubleOfWait(pod.wait, o.now) : pod.message;
  if (message === '') return waitForData(purpose, pod.doing);
  if (isLate(pod.wait ?? { since: pod.createdAt }, o.now)) {
    const next = 'Kubernetes goes on trying. After a change of its settings, the operator replaces the Pod.';
    return { ...failed(o, purpose, m, { ...pod, message }), next };
  }
  return waitForData(purpose, `The Pod that restores the data does not run yet: ${message}.`);
}
