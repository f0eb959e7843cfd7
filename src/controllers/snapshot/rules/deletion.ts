// Deletes the data of a snapshot before its object, if the spec says so and nothing speaks against it. Pure.
import type { DeletionTask } from '../../../agent/protocol/task.ts';
import type { Destination } from '../../../crd/schema/destination.ts';
import type { Reason } from '../../../crd/reasons.ts';
import { hash } from '../../../values/hash.ts';
import { editedWay, isSameStore, otherWay } from '../../../crd/helpers/same-store.ts';
import { isStoredFor, type Violation } from '../../../crd/helpers/destination-policy.ts';
import { violationIn } from '../assess/destinations.ts';
import { attempt, beginAgent, remove, waiting, type Work } from './attempt.ts';
import type { Keeps, ObservedSnapshot } from '../observed.ts';
import { turnOf, withEditAdvice } from './ways.ts';
import type { SnapshotPlan, Stored } from '../progress.ts';
import { deletedAt, hasDeletionBegun, limitMinutes, placeOf } from '../assess/state.ts';

export function deletion(o: ObservedSnapshot): SnapshotPlan {
  const { spec } = o.snapshot;
  const location = placeOf(o.snapshot);
  if (location === undefined) return release(o, 'DeletingSnapshot', 'No data is deleted with this EtcdSnapshot.');
  if (spec.deletionPolicy !== 'Delete') return keep(o, 'the deletion policy is Retain');
  if (o.isNeededAsNewest === true)
    return waiting(
      'KeepingData',
      'The EtcdSnapshot waits for the deletions of older ones. Its data stays as long as it is the newest good snapshot.',
    );
  if (o.keeps !== undefined) return keep(o, whys[o.keeps]);
  if (o.isRestored === true)
    return waiting('DeletingSnapshot', 'The data is deleted when no open restore names this EtcdSnapshot any more.');
  return deleteData(o, location);
}

function deleteData(o: ObservedSnapshot, location: Stored['location']): SnapshotPlan {
  const { snapshot } = o;
  const { destination } = location;
  const violation = isStoredFor(snapshot.spec.clusterName, snapshot) ? undefined : violationIn(o, { destination });
  if (violation !== undefined) return keep(o, `it was stored for another cluster, and ${violation.cause}`);
  const decided = attempt(o, workOf(o, location));
  if (snapshot.status?.location === undefined && isHopeless(o, decided))
    return release(o, 'KeepingData', 'The store possibly has a part of the data: the operator could not delete it.');
  const refused = editedWay(destination, snapshot) && violationOfEdit(o);
  const ignored = refused === undefined ? '' : `The operator ignores spec.destination: ${refused.cause}. `;
  return withEditAdvice(decided, `${ignored}To delete only the object, set \`deletionPolicy\` to Retain.`);
}

const violationOfEdit = (o: ObservedSnapshot): Violation | undefined =>
  violationIn(o, { destination: o.snapshot.spec.destination });

const keep = (o: ObservedSnapshot, why: string): SnapshotPlan =>
  hasDeletionBegun(o.snapshot)
    ? release(o, 'DeletingSnapshot', `The deletion stops: ${why}. An agent has possibly deleted data already.`)
    : release(o, 'KeepingData', `The data stays in the store: ${why}.`);

/** Whether to stop deleting incomplete data. A wrong store never had any, so the EtcdSnapshot does not wait until somebody corrects the store. */
const isHopeless = ({ now, snapshot }: ObservedSnapshot, { progress }: SnapshotPlan): boolean =>
  progress?.kind === 'stalled' || (progress?.reason !== 'DeletingSnapshot' && now - deletedAt(snapshot) >= patienceMs);

/** How long the deletion of incomplete data is retried, for a store that is briefly down. */
const patienceMs = 60_000;

/** Why the data stays, for the status. Danger avoided: the last backup is lost with the namespace, with the operator, or by a mistake. */
const whys: Readonly<Record<Keeps, string>> = {
  Namespace: 'the whole namespace is being deleted',
  Kind: 'the CRD of snapshots is being deleted',
  Newest: 'this is the newest good snapshot of its cluster',
  Copy: 'this EtcdSnapshot came back from a backup, and its original possibly still needs the data',
  Unknown: 'the operator is not allowed to read whether the namespace or the CRD is being deleted',
};

/** Other access paths to the data, with today's identity: the author of an EtcdSnapshot must not get an earlier one for a destination of their choice. */
function waysOfToday(o: ObservedSnapshot, stored: Stored['location']): Stored['location'][] {
  const { snapshot, cluster } = o;
  if (snapshot.status?.location === undefined) return [];
  const { destination: known, manifest, serviceAccountName: earlier } = stored;
  const { destination: ofCluster, agent } = cluster?.spec.backup ?? {};
  const destination = allowedEdit(o, known) ?? otherWay(known, ofCluster);
  if (destination !== undefined) return [{ destination, manifest }];
  return isReplaced(earlier, agent?.serviceAccountName) ? [{ destination: known, manifest }] : [];
}

const allowedEdit = (o: ObservedSnapshot, known: Destination): Destination | undefined =>
  violationOfEdit(o) === undefined ? editedWay(known, o.snapshot) : undefined;

const isReplaced = (earlier: string | undefined, today = earlier): boolean =>
  earlier !== undefined && earlier !== today;

function workOf(o: ObservedSnapshot, stored: Stored['location']): Work {
  const others = waysOfToday(o, stored);
  const { way: location, hasOtherStore } = turnOf(o, stored, others);
  const { destination, manifest, serviceAccountName } = location;
  const hasMoved = others.some((other) => !isSameStore(other.destination, stored.destination));
  const task: DeletionTask = { kind: 'Delete', destination, manifest, ...(hasMoved ? { mustExist: true } : {}) };
  const work: Work = {
    kind: 'Delete',
    content: hash(hasMoved ? [location, task] : location),
    hasOtherStore,
    limitMinutes,
    reason: 'DeletingSnapshot',
    doing: 'An agent deletes the data from the store.',
    done: ({ warning = '' }) => release(o, 'DeletingSnapshot', `The data is deleted from the store. ${warning}`.trim()),
    begin: (name) => beginAgent(o, work, { name, task, serviceAccountName }),
  };
  return work;
}

const release = (o: ObservedSnapshot, reason: Reason, message: string): SnapshotPlan => ({
  progress: { kind: 'inProgress', reason, message },
  steps: [...remove(o.agents), { kind: 'SetFinalizer', present: false }],
});
