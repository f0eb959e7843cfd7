// The state of a standby: which members it has, whose data they have, and whether they replicate the source. Pure.
import type { Base, FedCopy, Origin } from '../../../../agent/protocol/feed-task.ts';
import type { EtcdClusterSpec } from '../../../../crd/schema/etcdcluster.ts';
import { peerScheme } from '../../../../etcd/tls-arguments.ts';
import { milliseconds } from '../../../../values/time.ts';
import { votesOf } from '../../desired/standby/feeder.ts';
import { clientURL, peerURL } from '../../desired/names.ts';
import { identityOf, notedTLS, peerIdentity, wantedTLS } from '../../desired/tls.ts';
import { isSetAside } from '../../observed/latch.ts';
import type { Member } from '../../observed/member.ts';
import type { Observed } from '../../observed/observed.ts';
import { copyOf, type CopyOf, type Extent } from '../../observed/standby/standby.ts';
import { whyDataGone } from '../data.ts';
import { clusterName } from '../identity.ts';
import { isHibernated } from '../wanted.ts';

type Seen = Pick<Observed, 'standby'>;

/** Whether the cluster is a standby that has not taken over: its members have no leader of their own, or the operator has not seen one yet. */
export const isCopy = ({ standby }: Seen): boolean => standby !== undefined && standby.phase !== 'TakenOver';

/** A Switch (cutover) of the standby is in progress. */
export const isSwitching = ({ standby }: Seen): boolean =>
  standby !== undefined && ['Fencing', 'TakingBack', 'TakingOver'].includes(standby.phase);

/** The members are to follow the source, and no Switch is at work. */
export const isToFollow = (o: Observed): boolean => isCopy(o) && !isSwitching(o) && !isHibernated(o);

/** The snapshot that the feeder has now. */
export function baseOfFeeder({ standby }: Seen): Base | undefined {
  const { base } = standby?.state ?? {};
  return base !== undefined && 'id' in base ? base : undefined;
}

export const namesOfCopy = ({ cluster }: Observed): readonly string[] => cluster.status?.bootstrap?.members ?? [];

/** The members of the standby, without those from before its replication started over. */
export const copyMembers = (o: Observed): readonly Member[] =>
  o.members.filter(({ name }) => namesOfCopy(o).includes(name));

/** Whether the base snapshot is restored to the PVC of the member. */
export const hasBase = ({ claim, latch }: Member): boolean =>
  claim !== undefined && latch.restored !== undefined && latch.restored !== 'No';

/** The base that the PVCs of the standby were created for. */
export const baseOf = (o: Observed): CopyOf | undefined => copyMembers(o).flatMap((m) => copyOf(m.latch) ?? [])[0];

export function haveAllBase(o: Observed): boolean {
  const names = namesOfCopy(o);
  return names.length > 0 && copyMembers(o).filter(hasBase).length === names.length;
}

/** What the feeder says about these very members. */
export function copyState(o: Observed) {
  const { copy } = o.standby?.state ?? {};
  return copy !== undefined && copy.base === baseOf(o)?.base ? copy : undefined;
}

/** Whether the member runs, and the feeder reports a revision for it. */
export const follows = (o: Observed, { name, pod, latch }: Member): boolean =>
  !isSetAside(latch) &&
  pod?.container.state === 'running' &&
  !pod.deleting &&
  copyState(o)?.members.some((each) => each.name === name && each.revision !== undefined) === true;

export const followAll = (o: Observed): boolean =>
  copyState(o)?.revision !== undefined && haveAllBase(o) && copyMembers(o).every((m) => follows(o, m));

/** The replication lag, by the clock of the feeder. Undefined until the members have caught up once. */
export function delayOf(o: Observed): number | undefined {
  const { completeTime } = copyState(o) ?? {};
  return completeTime === undefined
    ? undefined
    : milliseconds(o.standby?.state?.time ?? '') - milliseconds(completeTime);
}

/** The revision up to which the members have replicated. The status has it for the time without a feeder. */
export const followedRevision = (o: Observed): number | undefined =>
  numberOf(copyState(o)?.revision) ?? o.cluster.status?.standby?.revision;

const numberOf = (digits: string | undefined): number | undefined =>
  digits === undefined ? undefined : Number(digits);

/** How far the PVC of this member has replicated the source. That of an earlier standby has its last revision in the note. */
export function extentOf(o: Observed, m: Member): CopyOf | undefined {
  const noted = copyOf(m.latch);
  if (noted === undefined || isSetAside(m.latch)) return noted;
  const revision = Math.max(noted.revision, followedRevision(o) ?? 0);
  return { ...noted, revision, term: Math.max(noted.term, o.cluster.status?.standby?.sourceTerm ?? 0) };
}

/** The furthest position of the source that any PVC has. Undefined if no PVC has data: then any source is right. */
export function keptExtent(o: Observed): Extent | undefined {
  const kept = o.members.filter((m) => hasBase(m) && m.claim?.deleting === false && whyDataGone(o, m) === undefined);
  const [most] = kept.flatMap((m) => extentOf(o, m) ?? []).sort((a, b) => b.revision - a.revision || b.term - a.term);
  return most;
}

/** Converts a position of the source to the form of the feeder's protocol. */
export const asOrigin = ({ clusterID, revision, term }: Extent): Origin => ({
  clusterID,
  revision: String(revision),
  term: String(term),
});

export const asExtent = ({ clusterID, revision, term }: Origin): Extent => ({
  clusterID,
  revision: Number(revision),
  term: Number(term),
});

/** The standby as the orders of the feeder describe it. Undefined until all members have the base. */
export const fedCopy = (o: Observed): FedCopy | undefined =>
  haveAllBase(o) && baseOf(o) !== undefined ? namedCopy(o) : undefined;

/** The base, members and votes of the standby, for the feeder. Also with members whose PVC is deleted: a fence must end even if no PVC is left. */
export function namedCopy(o: Observed): FedCopy {
  const [names, cluster] = [namesOfCopy(o), clusterName(o)];
  const first = copyMembers(o).find(({ latch }) => copyOf(latch) !== undefined);
  const extent = (first && extentOf(o, first)) ?? extentWithoutPVC(o);
  const tls = first === undefined ? wantedTLS(o.cluster.spec) : notedTLS(first.latch);
  const { serverName } = identityOf(cluster, tls);
  const scheme = tls.client === 'Off' ? 'http:' : 'https:';
  return {
    base: extent.base,
    origin: asOrigin(extent),
    members: names.map((name) => ({
      name,
      peerURL: peerURL(cluster, name, peerScheme(tls)),
      clientURL: clientURL(cluster, name, scheme),
    })),
    votes: votesOf(cluster, tls, names.length).map((vote) => vote.peerURL),
    ...(tls.peer === 'Off' ? {} : { peerName: peerIdentity(cluster) }),
    ...(serverName === undefined ? {} : { serverName }),
  };
}

function extentWithoutPVC({ cluster, standby }: Observed): CopyOf {
  const { sourceClusterID: clusterID = '', revision = 0, sourceTerm: term = 0 } = cluster.status?.standby ?? {};
  const { base = '' } = standby?.state?.copy ?? {};
  return { base, clusterID, revision, term };
}

/**
 * Whether the operator can still log in if the source has authentication on. With the users of the source, etcd knows the operator by its certificate, or
 * by the password of root.
 */
export function acceptsUsers(spec: EtcdClusterSpec): boolean {
  const knowsRoot = spec.auth?.enabled === true && spec.auth.rootPasswordSecret !== undefined;
  return wantedTLS(spec).client !== 'Off' && (spec.tls?.client.requireCertificate === true || knowsRoot);
}
