// The certificates that one Secret for applications has had, and that still work. A process that has read its files
// once goes on using the certificate of its start, so a replaced one is remembered until it ends. Pure.
import { parseTimeMs, rfc3339 } from '../../values/time.ts';
import { isSecretName } from '../schema/patterns.ts';
import type { ClientCertificate, IssuedCertificate } from '../schema/tls.ts';

const byIssueTime = (a: IssuedCertificate, b: IssuedCertificate): number =>
  parseTimeMs(a.issueTime) - parseTimeMs(b.issueTime);

/** The most entries for one Secret. */
export const maxRememberedCertificates = 4;

/**
 * The list with the certificate that the Secret has now, and without those that have ended. The oldest comes first.
 * Beyond the limit, an entry also stands for the next one: it ends earlier, so no date is too late.
 */
export function withCertificate<T extends IssuedCertificate>(
  known: readonly T[],
  current: T | undefined,
  now: number,
): readonly T[] {
  const isKnown = known.some(({ issueTime }) => issueTime === current?.issueTime);
  return [...known, ...(current === undefined || isKnown ? [] : [current])]
    .filter(({ expiryTime }) => parseTimeMs(expiryTime) > now)
    .toSorted(byIssueTime)
    .filter((_, index, all) => index < maxRememberedCertificates - 1 || index === all.length - 1);
}

/** The certificates that the Secret no longer has, the oldest first. */
export const replacedCertificatesOf = <T extends IssuedCertificate>(known: readonly T[]): readonly T[] =>
  known.toSorted(byIssueTime).slice(0, -1);

/** The certificate that the Secret had at this time. Undefined: it has ended, or is older than the list. */
export const certificateAt = <T extends IssuedCertificate>(known: readonly T[], time: number): T | undefined =>
  known.toSorted(byIssueTime).findLast(({ issueTime }) => parseTimeMs(issueTime) <= time);

/** A certificate in the notes of the client CA and of the trust ConfigMap. `issuer`: a hash of the name of its CA. */
export type NotedCertificate = ClientCertificate & { readonly issuer: string };

export const serializeClientCertificates = (all: readonly NotedCertificate[] = []): string =>
  all.map(({ secret, issueTime, expiryTime, issuer }) => [secret, issueTime, expiryTime, issuer].join(' ')).join('\n');

/** Leaves out damaged lines: the status would be refused with them. */
export const parseClientCertificates = (note = ''): readonly NotedCertificate[] =>
  note.split('\n').flatMap((line) => {
    const [secret = '', issueTime = '', expiryTime = '', issuer = ''] = line.split(' ');
    const [from, to] = [parseTimeMs(issueTime), parseTimeMs(expiryTime)];
    return isSecretName(secret) && from <= to
      ? [{ secret, issueTime: rfc3339(from), expiryTime: rfc3339(to), issuer }]
      : [];
  });
