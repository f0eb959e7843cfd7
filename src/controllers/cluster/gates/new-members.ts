// Scheduling priority and etcd version of new members, and the settings of the first members. Pure.
import type { Restore } from '../../../crd/schema/restore.ts';
import { olderFirst } from '../../../etcd/upgrade-path.ts';
import { mayHavePod } from '../assess/data.ts';
import { areFirstMembersFinal, isFormer, isNewMember, wasKnown } from '../assess/identity.ts';
import { isOnDeadNode, isVoter } from '../assess/members.ts';
import { versionsOf } from '../assess/upgrade-path.ts';
import type { Member } from '../observed/member.ts';
import type { Observed } from '../observed/observed.ts';
import type { Bootstrap } from '../steps/cluster.ts';
import { leavingOf, neverReturns } from './leaving.ts';
import { versionAllowedNow } from './version-gate.ts';

// Capacity for Pods: room on a node, and room in a quota. A new member must never take the capacity that an existing member needs, also
// without quorum.

/** Whether the member is new, also without quorum. Without a membership list, the ticket decides: a new member has none. First members are never new. */
export function isNew(o: Observed, m: Member): boolean {
  if (o.membership.known) return isNewMember(o, m);
  const isFirst = o.cluster.status?.bootstrap?.members.includes(m.name) === true;
  return areFirstMembersFinal(o) && m.ticket === undefined && !wasKnown(m) && !isFirst;
}

/** Whether the member is neither new, removed nor lost for good. */
const isKnown = (o: Observed, m: Member): boolean => !isNew(o, m) && !isFormer(o, m) && !neverReturns(o, m);

/** Established members whose Pod gets no node, or whose Pod Kubernetes refuses. */
export const withoutPlace = (o: Observed): readonly Member[] =>
  o.members.filter((m) => lacksPlace(o, m) && isKnown(o, m));

/** Whether the member's Pod is unschedulable, or its creation is refused. */
const lacksPlace = (o: Observed, m: Member): boolean =>
  m.pod === undefined ? isRefused(o, m) : m.pod.unschedulableSince !== undefined && !m.pod.deleting;

const isRefused = (o: Observed, m: Member): boolean => o.refused?.plan === 'CreatingPods' && mayHavePod(o, m);

/** Whether every established member has a node. Only then are Pods of new members created again. */
export const haveAllPlaces = (o: Observed): boolean => o.members.every((m) => hasPlace(o, m) || !isKnown(o, m));

const hasPlace = (o: Observed, m: Member): boolean =>
  m.pod === undefined ? !mayHavePod(o, m) : m.pod.node !== undefined && !givesPlaceUp(o, m);

/** Whether the Pod is terminating, so that the member's next Pod needs the same capacity. A dead node has none to free. */
const givesPlaceUp = (o: Observed, m: Member): boolean => m.pod?.deleting === true && !isOnDeadNode(o, m);

// The version with which a new member starts.

/**
 * The etcd version for a new member. The replacement of an outdated member has the next version. Other new members have the oldest version of the voters
 * that stay: all members can talk to it. Voters that leave do not count, because the cluster version can rise without them. If a voter is changing its
 * version, the newer one counts.
 */
export function versionOfNew(o: Observed): string | undefined {
  const voters = o.members.filter((m) => isVoter(m) && m.latch.version !== undefined);
  const outdated = voters.find((m) => leavingOf(o, m)?.kind === 'Outdated');
  if (outdated !== undefined) return versionAllowedNow(o, outdated);
  const staying = voters.filter((m) => leavingOf(o, m) === undefined);
  const all = staying.length > 0 ? staying : voters;
  return all.flatMap((m) => [...versionsOf(m)].sort(olderFirst).at(-1) ?? []).sort(olderFirst)[0];
}

// What the spec asks of the first members of an etcd cluster, and what cannot change on a PVC or a Pod.

/** The settings of the first members that come from the spec. */
export type Choice = Pick<Bootstrap, 'version' | 'size' | 'storage' | 'restore'>;

/** Whether the cluster bootstraps without data of a snapshot or of an old member. */
export const startsEmpty = ({ restore, survivors }: Bootstrap): boolean =>
  restore === undefined && survivors === undefined;

/** The bootstrap settings that the spec asks for. A restore starts with one member. */
export function firstMembersOf({ cluster: { spec }, settings }: Observed, restore?: Restore): Choice {
  const { medium, size, storageClassName } = spec.storage;
  const storage = { medium, size, ...(storageClassName === undefined ? {} : { storageClassName }) };
  const version = spec.version ?? settings.defaultVersion;
  return restore === undefined ? { version, size: spec.size, storage } : { version, size: 1, storage, restore };
}
