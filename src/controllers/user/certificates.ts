// `status.certificates` of an EtcdUser: until when the files work that an application has read from its Secret. Pure.
import { replacedCertificatesOf, withCertificate } from '../../crd/helpers/issued-certificates.ts';
import type { EtcdUserStatus } from '../../crd/schema/etcduser.ts';
import type { EventContent } from '../../kube/events.ts';
import { certificateBackdateMs } from '../../pki/authority.ts';
import { parseTimeMs, rfc3339 } from '../../values/time.ts';
import type { ObservedUser, ObservedUserSecret } from './observed.ts';
import { clipText } from './refusals.ts';

type UserCertificates = NonNullable<EtcdUserStatus['certificates']>;

const entryOf = ({ certificate, values }: ObservedUserSecret): UserCertificates[number] | undefined =>
  certificate && {
    issueTime: rfc3339(certificate.startsAt + certificateBackdateMs),
    expiryTime: rfc3339(certificate.endsAt),
    issuer: certificate.issuer,
    username: values['username'] ?? '',
  };

/**
 * The certificates that still work, with that of this Secret as the last. `formerLoginEnd`: when the previous user of
 * the account goes, in milliseconds since the epoch.
 */
export function workingCertificatesOf(
  { user, offer, now }: ObservedUser,
  secret: ObservedUserSecret,
  formerLoginEnd = Infinity,
): UserCertificates {
  const current = entryOf(secret);
  const given = offer?.grant?.given;
  const loginEndOf = (username: string): number => {
    if (username === given?.current.username) return Infinity;
    return username === given?.previous?.username ? formerLoginEnd : now;
  };
  const replaced = (user.status?.certificates ?? [])
    // A later time is that of a clock that was ahead.
    .filter(({ issueTime }) => current === undefined || parseTimeMs(issueTime) < parseTimeMs(current.issueTime))
    .filter(({ issuer }) => offer?.trustedIssuers.includes(issuer))
    .map((each) => ({
      ...each,
      expiryTime: rfc3339(Math.min(parseTimeMs(each.expiryTime), loginEndOf(each.username))),
    }));
  return [...withCertificate(replaced, current, now)];
}

/** Whether the status has no list yet, although the Secret has a certificate that works: 0.5.0 has written both. */
export const isCertificateUnlisted = ({ user, secret, now }: ObservedUser): boolean =>
  user.status?.secret !== undefined &&
  user.status.certificates === undefined &&
  (secret?.certificate?.endsAt ?? 0) > now;

/** The Event for a new certificate in the Secret, if an earlier one still works. */
export function renewalEventOf(
  before: EtcdUserStatus | undefined,
  after: EtcdUserStatus | undefined,
): EventContent | undefined {
  const { certificates = [], binding } = after ?? {};
  const replaced = replacedCertificatesOf(certificates).at(-1);
  if (replaced === undefined || certificates.at(-1)?.issueTime === before?.certificates?.at(-1)?.issueTime)
    return undefined;
  // An open connection keeps its user, also in an application that reads its files again.
  const who =
    replaced.username === after?.username ? 'Applications that read it only at their start' : 'Its applications';
  return {
    type: 'Normal',
    reason: 'CertificateIssued',
    message: `Secret ${clipText(binding?.name ?? '', 50)} has a new certificate. ${who} must restart before the replaced one ends at ${replaced.expiryTime}.`,
  };
}
