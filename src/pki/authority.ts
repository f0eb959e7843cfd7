// CA rotation, one step at a time: members first trust the next CA, then it issues certificates, and later they drop
// the former one. Pure.
// Danger avoided: members whose certificates come from a CA that other members do not trust. They refuse each other.
import type { CertificateFacts } from './certificate.ts';
import { laterTime, earlierTime, isInFuture, type ClockReading } from '../values/time.ts';
import type { Lifetime } from './issue.ts';

/** The CAs of one side of a cluster: of its peers, or of its clients. */
export interface CAState {
  /** Issues certificates. Absent until the first CA is trusted, after its key was lost, and if it is not valid. */
  readonly issuer?: CertificateFacts;
  /** Issues certificates as soon as every member trusts it. */
  readonly next?: CertificateFacts;
  /** Earlier CAs. Members trust them as long as certificates of them can be in use. */
  readonly former: readonly CertificateFacts[];
  /** Until then, members trust the former CAs in any case; milliseconds since the epoch. */
  readonly formerUntil?: number;
}

/** The facts that decide the next step of a CA rotation, such as which CAs each member trusts. */
export interface CARotationInputs {
  /** The time by the earlier of the two clocks, so that one wrong clock ends no CA. */
  readonly now: number;
  /** The digests of the CAs that each member trusts: one list for each member that runs with certificates. */
  readonly trusted: readonly (readonly string[])[];
  /** A person asks for another CA. */
  readonly isAsked: boolean;
  /** Applications have had the time to read the next CA. Otherwise they refuse the new certificates of the members. */
  readonly isNextKnown: boolean;
  /** A member or an application possibly still shows a certificate of a former CA. */
  readonly isFormerInUse: boolean;
}

/**
 * `Prepare`: create the next CA. `Switch`: the next CA issues certificates now. `Forget`: no longer trust the former
 * CAs.
 */
export type CARotationStep = 'Prepare' | 'Switch' | 'Forget';

/** Certificates are valid from this long before they are created: the clocks of nodes differ. */
export const certificateBackdateMs = 300_000;

/** The validity of a new certificate. It holds by both clocks, because either can be the one that members share. */
export const lifetimeOf = (clock: ClockReading, durationMs: number): Lifetime => ({
  startsAt: earlierTime(clock) - certificateBackdateMs,
  endsAt: laterTime(clock) + durationMs,
});

const yearMs = 365 * 24 * 3_600_000;

/** The lifetime of a CA. The certificates that it issues have a much shorter one. */
export const caLifetimeMs = 10 * yearMs;
/** How long before its expiry the operator renews a CA. */
const caRenewBeforeMs = 2 * yearMs;

/** Whether the operator has created this CA, and no person has supplied it. */
export const isOwnCA = ({ subject }: Pick<CertificateFacts, 'subject'>): boolean =>
  / (peer|client) CA [\da-f]{8}$/.test(subject);

/**
 * Whether no certificate of this CA works, by either clock. One of the operator is not valid yet if all clocks were
 * ahead when it was created. A supplied one was valid when it was accepted, so then the clocks are behind now.
 */
export const isInvalidCA = (ca: CertificateFacts, clock: ClockReading): boolean =>
  ca.endsAt <= earlierTime(clock) || (isOwnCA(ca) && isInFuture(ca.startsAt, laterTime(clock)));

/** The next step of the CA rotation. Undefined: the CAs stay. */
export function nextCARotationStep(authority: CAState, inputs: CARotationInputs): CARotationStep | undefined {
  const { now, isAsked, isFormerInUse } = inputs;
  const { issuer, next } = authority;
  if (isNextPremature(authority, now)) return 'Prepare';
  if (next !== undefined && isTrustedEverywhere(next, inputs)) return 'Switch';
  if (next === undefined && (issuer === undefined || isAsked || isCAExpiring(issuer, now))) return 'Prepare';
  // The next CA can wait for a year, which must not keep an earlier one trusted.
  return issuer !== undefined && isFormerExpired(authority, now) && !isFormerInUse ? 'Forget' : undefined;
}

/** Whether the next CA is not valid yet, after a clock was ahead. Its certificates would replace those that work. */
const isNextPremature = ({ issuer, next }: CAState, now: number): boolean =>
  issuer !== undefined && next !== undefined && next.startsAt > now;

const isFormerExpired = ({ former, formerUntil = 0 }: CAState, now: number): boolean =>
  former.length > 0 && now >= formerUntil;

/** Whether the CA expires so soon that it must be replaced. */
export const isCAExpiring = ({ endsAt }: Pick<CertificateFacts, 'endsAt'>, now: number): boolean =>
  now >= endsAt - caRenewBeforeMs;

/** Whether all members trust this CA, and applications have had the time to read it. */
const isTrustedEverywhere = ({ digest }: CertificateFacts, { trusted, isNextKnown }: CARotationInputs): boolean =>
  isNextKnown && trusted.every((digests) => digests.includes(digest));
