// Questions about an observation that both the plan and the deadlines for applications ask. Pure.
import { certificateLifetimesOf } from '../../crd/helpers/certificate-lifetimes.ts';
import { caLifetimeMs, certificateBackdateMs, isInvalidCA, isOwnCA } from '../../pki/authority.ts';
import type { CertificateFacts } from '../../pki/certificate.ts';
import { isRenewalOverdue } from '../../pki/renewal.ts';
import { isInFuture, type ClockReading } from '../../values/time.ts';
import type { ObservedCertificates, ObservedLeaf } from './observed.ts';
import type { DesiredLeafSecret, TlsSide } from './wanted.ts';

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
