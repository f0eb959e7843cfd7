// The steps of a CA rotation that lock out an application that has not reloaded its files: when each is due, and how
// long the user can hold it. Pure.
// Danger avoided: somebody forgets a hold, and a certificate or its CA expires.
import { isCARotationHeld } from '../../crd/labels.ts';
import { isInvalidCA } from '../../pki/authority.ts';
import { parseCertificateBundle, type CertificateFacts } from '../../pki/certificate.ts';
import { renewalOverdueAt } from '../../pki/renewal.ts';
import { secretPropagationMs } from '../../values/platform-times.ts';
import { hash } from '../../values/hash.ts';
import { earlierTime, parseTimeMs } from '../../values/time.ts';
import {
  certificateDurationMs,
  createdAt,
  hasValidCA,
  isExternallyIssued,
  isNoBetter,
  renewBeforeMs,
} from './assess.ts';
import { clientCertificatesOf } from './authority-notes.ts';
import type { ObservedCertificates } from './observed.ts';
import { sidesInUse, type TlsSide } from './wanted.ts';

const dayMs = 24 * 3_600_000;

/**
 * By when applications must have reloaded `ca.crt` or `tls.crt` for one step of a CA rotation. Times are milliseconds
 * since the epoch.
 */
export interface ReloadDeadline {
  /** What applications must have reloaded. */
  readonly file: 'ca.crt' | 'tls.crt';
  /** Since when the Secrets have what is needed. */
  readonly availableAt: number;
  /** The earliest time of the step. It can also wait for members, and for the Secrets of EtcdUsers. */
  readonly dueAt: number;
  /** When a hold of the step ends. */
  readonly holdLimit: number;
}

/** Whether the user's annotation holds this step of a CA rotation now. */
export const isRotationStepHeld = (
  { cluster, now }: ObservedCertificates,
  deadline: ReloadDeadline | undefined,
): boolean =>
  deadline !== undefined &&
  isCARotationHeld(cluster) &&
  sidesInUse(cluster).includes('client') &&
  now < deadline.holdLimit;

/**
 * By when applications must reload `ca.crt`: before the next CA issues the certificate of the members. During a hold,
 * the current CA goes on renewing all certificates.
 */
export function switchDeadline(o: ObservedCertificates): ReloadDeadline | undefined {
  const { issuer, next } = o.authorities.client;
  if (issuer === undefined || next === undefined || isExternallyIssued(o, { name: 'server' })) return undefined;
  return {
    file: 'ca.crt',
    availableAt: createdAt(o, next),
    dueAt: switchTime(o, issuer, next),
    holdLimit: lastSafeIssuance(o),
  };
}

/**
 * When the next CA can issue certificates. Applications get as long as a certificate is valid to load it, at most a
 * year, but not if a key is lost or possibly stolen. A rotation that has begun late ends before the current CA does.
 */
export function switchTime(
  o: ObservedCertificates,
  issuer: CertificateFacts | undefined,
  next: CertificateFacts,
): number {
  const earliest = createdAt(o, next) + secretPropagationMs;
  if (issuer === undefined || o.rotationAskedAt !== undefined) return earliest;
  const planned = createdAt(o, next) + Math.min(certificateDurationMs(o), maxDistributionMs);
  return Math.max(earliest, Math.min(planned, issuer.endsAt - marginMs(o)));
}

/**
 * Until when members trust the former CA after a switch now: until all its certificates have expired. A CA that somebody
 * has deleted or overwritten gets less, and a person who asks for another CA does not want to wait at all.
 */
export function formerTrustEndAfterSwitch(o: ObservedCertificates, side: TlsSide): number {
  const { issuer } = o.authorities[side];
  // The time of the request is in the past also if all clocks are ahead now.
  if (o.rotationAskedAt !== undefined) return Math.min(o.rotationAskedAt, earlierTime(o));
  if (issuer !== undefined) return Math.min(o.now + certificateDurationMs(o), issuer.endsAt);
  return hasValidCA(o, side) ? o.now + marginMs(o) : earlierTime(o);
}

/** How long before its expiry members give up a certificate of a former CA. Late, since some applications know only that CA. */
export const formerRenewBeforeMs = (o: ObservedCertificates): number => Math.min(renewBeforeMs(o) / 2, 15 * dayMs);

/**
 * By when applications must reload `ca.crt`: before members give up a certificate of a former CA, which nothing can
 * renew.
 */
export function reissueDeadline(o: ObservedCertificates): ReloadDeadline | undefined {
  const shown = o.leaves.server?.certificate;
  const isFormer = o.authorities.client.former.some(({ subject }) => subject === shown?.issuer);
  if (shown === undefined || !isFormer || isExternallyIssued(o, { name: 'server' })) return undefined;
  const renewAt = shown.endsAt - formerRenewBeforeMs(o);
  return {
    file: 'ca.crt',
    availableAt: newCertificatesSince(o),
    dueAt: Math.min(renewAt, formerTrustEnd(o)),
    holdLimit: Math.min(renewAt, lastSafeIssuance(o)),
  };
}

/**
 * By when applications must reload `ca.crt`: before members get a certificate from another CA of cert-manager or of the
 * user.
 */
export function copyDeadline({
  now,
  issued,
  leaves: { server, client },
}: ObservedCertificates): ReloadDeadline | undefined {
  if (issued === undefined || issued.locksNobodyOut || isNoBetter(issued, server, now)) return undefined;
  if (server?.certificate === undefined || client === undefined) return undefined;
  const { certificate } = server;
  return {
    file: 'ca.crt',
    availableAt: client.writtenAt,
    dueAt: Math.min(client.writtenAt + secretPropagationMs, certificate.endsAt),
    holdLimit: Math.min(...[certificate, ...parseCertificateBundle(client.bundle)].map(renewalOverdueAt)),
  };
}

/**
 * By when applications must reload `tls.crt`: before members refuse the client certificates of a former CA. Until
 * `formerUntil`, ordinary renewals replace those.
 */
export function forgetDeadline(o: ObservedCertificates): ReloadDeadline | undefined {
  const { issuer, former } = o.authorities.client;
  if (issuer === undefined || former.length === 0 || o.now < formerTrustEnd(o)) return undefined;
  const writtenAt = Math.max(...[o.leaves.client, o.leaves.server].map((leaf) => leaf?.writtenAt ?? 0));
  const availableAt = newCertificatesSince(o);
  // Applications are locked out until they read the new CA.
  if (former.every((ca) => isInvalidCA(ca, o))) return { file: 'ca.crt', availableAt, dueAt: writtenAt, holdLimit: 0 };
  if (o.cluster.spec.tls?.client.requireCertificate === false) return undefined;
  return { file: 'tls.crt', availableAt, dueAt: writtenAt + secretPropagationMs, holdLimit: lastSafeIssuance(o) };
}

/** Since when applications get certificates of the newest CA. Before the switch to it: since when they get that CA. */
function newCertificatesSince(o: ObservedCertificates): number {
  const { issuer, next = issuer } = o.authorities.client;
  if (next === undefined) return 0;
  const first = clientCertificatesOf(o).find((each) => issuer !== undefined && each.issuer === hash(issuer.subject));
  return first === undefined ? createdAt(o, next) : parseTimeMs(first.issueTime);
}

/**
 * Until when members trust the former client CAs in any case. After the loss of a key, the coming switch sets this
 * time, so it is a lower bound.
 */
function formerTrustEnd(o: ObservedCertificates): number {
  const { issuer, next, formerUntil = 0 } = o.authorities.client;
  if (issuer !== undefined || next === undefined) return formerUntil;
  return createdAt(o, next) + (o.rotationAskedAt === undefined ? marginMs(o) : secretPropagationMs);
}

/** The time until which a rotation can wait for applications: a margin before the first CA in use expires. */
function lastSafeIssuance(o: ObservedCertificates): number {
  const inUse = sidesInUse(o.cluster).flatMap((side) => [o.authorities[side].issuer, ...o.authorities[side].former]);
  return Math.min(...inUse.flatMap((each) => each?.endsAt ?? [])) - marginMs(o);
}

/** What is left of a CA when its rotation stops waiting, and how long a CA stays trusted whose key is lost. */
const marginMs = (o: ObservedCertificates): number => Math.min(certificateDurationMs(o), 90 * dayMs);

/**
 * The longest wait for applications to load the next CA. A rotation begins two years before a CA expires, so the last
 * certificates of that CA are valid for a year too.
 */
const maxDistributionMs = 365 * dayMs;
