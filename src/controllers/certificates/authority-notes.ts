// What the Secret of the client CA remembers for applications. It outlives a cluster that has a store, so these notes
// hold after a recovery. Pure.
import {
  parseClientCertificates,
  serializeClientCertificates,
  withCertificate,
  type NotedCertificate,
} from '../../crd/helpers/issued-certificates.ts';
import { wantedTenantsNote } from '../../crd/helpers/tenants.ts';
import { annotations } from '../../crd/labels.ts';
import { certificateBackdateMs } from '../../pki/authority.ts';
import { hash } from '../../values/hash.ts';
import { earlierTime, parseTimeMs, rfc3339 } from '../../values/time.ts';
import { createdAt } from './assess.ts';
import type { ObservedCertificates } from './observed.ts';
import { isApplicationLeaf, wantedLeaves } from './wanted.ts';

type Notes = Readonly<Record<string, string>>;

/** The annotations that the Secret of the client CA is to have. An empty one is the same as none. */
export const wantedAuthorityNotes = (o: ObservedCertificates): Notes => ({
  [annotations.clientCertificates]: serializeClientCertificates(clientCertificatesOf(o)),
  [annotations.rotationRequested]: isRequestedRotationOpen(o) ? rfc3339(o.rotationAskedAt ?? 0) : '',
  [annotations.tenants]: wantedTenantsNote(o.cluster, o.authorities.client.notes[annotations.tenants]),
});

export const hasAuthorityNotes = (o: ObservedCertificates): boolean =>
  Object.entries(wantedAuthorityNotes(o)).every(([name, text]) => (o.authorities.client.notes[name] ?? '') === text);

/**
 * The certificates for applications that still work: those in the Secrets, and those that these have replaced. The trust
 * ConfigMap has them too, for the status, and so they survive the loss of either object.
 */
export function clientCertificatesOf(o: ObservedCertificates): readonly NotedCertificate[] {
  const { notes, issuer, former } = o.authorities.client;
  const trusted = [...former, ...(issuer === undefined ? [] : [issuer])].map(({ subject }) => hash(subject));
  const noted = parseClientCertificates(notes[annotations.clientCertificates]);
  const known = noted.length > 0 ? noted : (o.published?.clientCertificates ?? []);
  return wantedLeaves(o.cluster, o.domain)
    .filter(isApplicationLeaf)
    .flatMap(({ name, secret }) => {
      const found = o.leaves[name]?.certificate;
      const current = found && {
        secret,
        issueTime: rfc3339(found.startsAt + certificateBackdateMs),
        expiryTime: rfc3339(found.endsAt),
        issuer: hash(found.issuer),
      };
      const earlier = known.filter((each) => each.secret === secret && trusted.includes(each.issuer));
      return withCertificate(earlier, current, earlierTime(o));
    })
    .filter((each) => trusted.includes(each.issuer));
}

/** When a rotation was requested that has not ended, by the notes of the client CA. NaN if there is none. */
export const notedRotationRequest = (notes: Notes = {}): number =>
  parseTimeMs(notes[annotations.rotationRequested] ?? '');

/** Whether members can still trust a client CA from before the request. */
function isRequestedRotationOpen(o: ObservedCertificates): boolean {
  const { issuer, next, former } = o.authorities.client;
  if (o.rotationAskedAt === undefined || issuer === undefined) return o.rotationAskedAt !== undefined;
  return next !== undefined || former.length > 0 || createdAt(o, issuer) < o.rotationAskedAt;
}
