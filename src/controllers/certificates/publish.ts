// What the trust ConfigMap is to say: the CAs for the members, and the facts for the status of the cluster. Pure.
import { hasCustomAddresses } from '../../crd/helpers/advertised.ts';
import { tlsNames } from '../../crd/tls-names.ts';
import { parseCertificateBundle } from '../../pki/certificate.ts';
import { countRevoked } from '../../pki/revocation.ts';
import { deepEqual } from '../../values/deep-equal.ts';
import { rfc3339 } from '../../values/time.ts';
import { createdAt, leavesInUse } from './assess.ts';
import { clientCertificatesOf } from './authority-notes.ts';
import { expiryTimesOf } from './expiry.ts';
import { refusedCAOf, rotationNoticeOf } from './notice.ts';
import type { ObservedCertificates, PublishedTrust } from './observed.ts';
import { awaitsFirstPeerCertificate, publishedPeerTrust } from './peer-plan.ts';
import type { CertificateStep } from './steps.ts';
import { clientFactsOf } from './stored.ts';
import { certificateUsers, type TlsSide } from './wanted.ts';

/** The CAs that members trust. Undefined while one of the spec is missing. */
export function trustBundleOf({ authorities, trustedCAs }: ObservedCertificates, side: TlsSide): string | undefined {
  if (side === 'peer') return authorities.peer.bundle;
  return trustedCAs === undefined ? undefined : authorities.client.bundle + trustedCAs;
}

/**
 * Whether the trust ConfigMap has no CA for this side (peer or client TLS), so that no member uses its certificates
 * yet.
 */
export const isUnpublished = ({ published }: ObservedCertificates, side: TlsSide): boolean =>
  (published?.bundles[side] ?? '') === '';

/**
 * Whether a newly enabled side (peer or client TLS) still lacks a certificate. If it were published, members would
 * restart, and wait for a certificate that does not exist.
 */
const isIncomplete = (o: ObservedCertificates, side: TlsSide): boolean =>
  (side === 'peer' && awaitsFirstPeerCertificate(o)) ||
  (isUnpublished(o, side) &&
    leavesInUse(o).some((leaf) => leaf.side === side && o.leaves[leaf.name]?.certificate === undefined));

const nothingPublished: PublishedTrust = {
  bundles: { peer: '', client: '' },
  endsAt: undefined,
  trustingSince: undefined,
  users: [],
  notice: undefined,
};

/**
 * The step that updates the trust ConfigMap, if needed. Problems are published also while there is no certificate:
 * often they are the cause.
 */
export function publishSteps(o: ObservedCertificates, sides: readonly TlsSide[]): readonly CertificateStep[] {
  return publishIfChanged(o, publishable(o, sides) ?? o.published);
}

/** The step that writes the trust ConfigMap, unless it is up to date or belongs to others. */
export function publishIfChanged(o: ObservedCertificates, published = nothingPublished): readonly CertificateStep[] {
  const { published: before = nothingPublished, problems, reported, wasRefused } = o;
  const isTaken = o.taken.includes(`ConfigMap/${tlsNames(o.cluster.metadata?.name ?? '').trust}`);
  const isCurrent =
    deepEqual([published, problems, o.needsPerson], [before, reported, o.askedPerson]) && wasRefused !== true;
  return isTaken || isCurrent ? [] : [{ kind: 'Publish', published, problems }];
}

/** What the trust ConfigMap should say. Undefined while something is missing. */
function publishable(o: ObservedCertificates, sides: readonly TlsSide[]): PublishedTrust | undefined {
  const bundleOf = (side: TlsSide) =>
    sides.includes(side) && !isIncomplete(o, side) ? (trustBundleOf(o, side) ?? o.published?.bundles[side]) : '';
  const peer = bundleOf('peer');
  const client = bundleOf('client');
  if (peer === undefined || client === undefined) return undefined;
  if (peer === '' && client === '') return nothingPublished;
  const users = sides.includes('client') ? [...certificateUsers(o.cluster)].sort() : [];
  return {
    bundles: { peer, client },
    ...expiryTimesOf(o, leavesInUse(o)),
    trustingSince: trustingSince(o, sides),
    users,
    notice: rotationNoticeOf(o),
    ...publishedServerNames(o, client),
    ...refusedCAOf(o, sides),
    ...(o.restartNeed && { restartNeed: o.restartNeed }),
    ...(client === '' ? {} : publishedRevocations(o)),
    ...(client === '' ? {} : clientFactsOf(clientCertificatesOf(o), o.authorities.client.isLeftover === true)),
    ...(peer === '' ? {} : publishedPeerTrust(o)),
  };
}

/**
 * The names in the server certificate, for the trust ConfigMap, so that the status can warn of a missing address.
 * Empty for a cluster without custom client addresses, which saves writes.
 */
function publishedServerNames(o: ObservedCertificates, clientBundle: string): Pick<PublishedTrust, 'serverNames'> {
  const serverNames = o.leaves.server?.certificate?.names.join();
  return serverNames && clientBundle !== '' && hasCustomAddresses(o.cluster.spec) ? { serverNames } : {};
}

/** Members keep their last list, but etcd reads it only while the spec names one. */
function publishedRevocations({ cluster, leaves }: ObservedCertificates): Pick<PublishedTrust, 'revokedClients'> {
  const isUsed = cluster.spec.tls?.client.revocationListSecret !== undefined;
  const revokedClients = isUsed ? countRevoked(leaves.server?.revocationList) : 0;
  return revokedClients === 0 ? {} : { revokedClients };
}

/**
 * When the oldest trusted CA was created. While members have other CAs than they are to trust, the earlier answer
 * stays.
 */
function trustingSince(o: ObservedCertificates, sides: readonly TlsSide[]): string | undefined {
  const bundles = { peer: o.authorities.peer.bundle + o.peer.issuerCAs, client: trustBundleOf(o, 'client') ?? '' };
  const wanted = (side: TlsSide) => parseCertificateBundle(bundles[side]).map(({ digest }) => digest);
  const isCurrent = sides.every((side) => o.trusted[side].every((digests) => deepEqual(digests, wanted(side))));
  if (!isCurrent) return o.published?.trustingSince;
  const trusted = sides.flatMap((side) => {
    const { issuer, next, former } = o.authorities[side];
    return [issuer, next, ...former].filter((each) => each !== undefined);
  });
  return trusted.length === 0 ? undefined : rfc3339(Math.min(...trusted.map((ca) => createdAt(o, ca))));
}
