// Questions about an observation that both the plan and the deadlines for applications ask. Pure.
import { certificateLifetimesOf } from '../../crd/helpers/certificate-lifetimes.ts';
import { retainsCredentials } from '../../crd/helpers/kept-credentials.ts';
import { caLifetimeMs, certificateBackdateMs, isInvalidCA, isOwnCA } from '../../pki/authority.ts';
import type { CertificateFacts } from '../../pki/certificate.ts';
import { isRenewalOverdue } from '../../pki/renewal.ts';
import { isInFuture, type ClockReading } from '../../values/time.ts';
import type { ObservedCertificates, ObservedLeaf } from './observed.ts';
import { sidesInUse, wantedLeaves, type DesiredLeafSecret, type TlsSide } from './wanted.ts';

/**
 * When a CA was created. The operator backdates its own CAs further while clocks disagree, so they are dated by their
 * expiry, unless the API server's clock has been set back since.
 */
export function createdAt({ now }: ClockReading, ca: CertificateFacts): number {
  const byEnd = ca.endsAt - caLifetimeMs;
  return Math.max(ca.startsAt + certificateBackdateMs, isOwnCA(ca) && !isInFuture(byEnd, now) ? byEnd : 0);
}

/** Whether a certificate of the current CA or of a former one can still work. If not, a change locks nobody out. */
export function hasValidCA(o: ObservedCertificates, side: TlsSide): boolean {
  const { issuer, former } = o.authorities[side];
  return issuer !== undefined || former.some((ca) => !isInvalidCA(ca, o));
}

/**
 * The leaf certificates to maintain. A user is published before it gets one, so the operator finds each certificate
 * again that it has to delete.
 */
export const leavesInUse = (o: ObservedCertificates): readonly DesiredLeafSecret[] =>
  wantedLeaves(o.cluster, o.domain)
    .filter(({ side }) => sidesInUse(o.cluster).includes(side))
    .filter(({ name, commonName }) => !name.startsWith('user-') || o.published?.users.includes(commonName) === true)
    .filter(({ name, secret }) => !o.taken.includes(`Secret/${secret}`) && o.withheld?.includes(name) !== true);

/**
 * Whether the Secret of this CA has no owner of ours, so that it outlives the cluster as its backups do. Otherwise the
 * EtcdCluster and each PVC own it: Kubernetes deletes it after the last of them, and a cluster that adopts the PVCs finds
 * it.
 */
export const outlivesCluster = ({ cluster }: ObservedCertificates, side: TlsSide): boolean =>
  side === 'client' && retainsCredentials(cluster);

export function hasWantedOwners(o: ObservedCertificates, side: TlsSide): boolean {
  const { owners } = o.authorities[side];
  return outlivesCluster(o, side) ? owners.length === 0 : o.owners.every(({ uid }) => owners.includes(uid));
}

/** Whether this is the server certificate, and cert-manager or the user provides it. */
export const isExternallyIssued = (
  { cluster: { spec } }: ObservedCertificates,
  { name }: Pick<DesiredLeafSecret, 'name'>,
): boolean => name === 'server' && spec.tls !== undefined && spec.tls.client.issuer.type !== 'Operator';

/**
 * Whether an external issuer's certificate is the one that members have, or about to expire before the one that members
 * show: somebody has restored an older Secret.
 */
export function isNoBetter(
  { certificate: next, files }: ObservedLeaf,
  shown: ObservedLeaf | undefined,
  now: number,
): boolean {
  const before = shown?.certificate;
  const endsEarlier = next !== undefined && before !== undefined && next.endsAt < before.endsAt;
  return files === shown?.files || (endsEarlier && isRenewalOverdue(next, now));
}

export const certificateDurationMs = ({ cluster }: ObservedCertificates): number =>
  certificateLifetimesOf(cluster.spec.tls).duration;

export const renewBeforeMs = ({ cluster }: ObservedCertificates): number =>
  certificateLifetimesOf(cluster.spec.tls).renewBefore;
