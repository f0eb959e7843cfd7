// What the operator does next about the certificates of a cluster. CAs come first, then certificates, and then the
// ConfigMap that the members need. So a member never gets a certificate before all members trust its CA. Pure.
import { nextCARotationStep, type CAState, type CARotationStep } from '../../pki/authority.ts';
import {
  splitPEMCertificates,
  certificateFacts,
  parentsOf,
  parseCertificateBundle,
  type CertificateFacts,
} from '../../pki/certificate.ts';
import { hasCustomAddresses } from '../../crd/helpers/advertised.ts';
import { tlsNames } from '../../crd/tls-names.ts';
import { renewalReasonOf, type RenewalReason } from '../../pki/renewal.ts';
import { deepEqual } from '../../values/deep-equal.ts';
import { secretPropagationMs } from '../../values/platform-times.ts';
import { countRevoked } from '../../pki/revocation.ts';
import { timeSince, earlierTime, rfc3339 } from '../../values/time.ts';
import { createdAt, hasValidCA, isExternallyIssued, isNoBetter, renewBeforeMs } from './assess.ts';
import {
  copyDeadline,
  forgetDeadline,
  formerRenewBeforeMs,
  isRotationStepHeld,
  reissueDeadline,
  switchDeadline,
  switchTime,
} from './deadlines.ts';
import { expiryTimesOf } from './expiry.ts';
import { refusedCAOf, rotationNoticeOf } from './notice.ts';
import type { ObservedLeaf, ObservedCertificates, PublishedTrust } from './observed.ts';
import {
  awaitsFirstPeerCertificate,
  isFirstPeerCopyDue,
  isPeerCertificateRevoked,
  isPeerCopyDue,
  issuesPeerCertificate,
  nextPeerRevocationList,
  publishedPeerTrust,
  withExclusiveName,
} from './peer-plan.ts';
import { haveClientsReloaded, nextPropagationEnd } from './propagation.ts';
import { joinPemBundles } from './stored.ts';
import { sortCanariesLast, withCanary, type CertificateCanaryStep } from './canary.ts';
import {
  certificateUsers,
  externalPeerLeaf,
  isUserCertificateSecret,
  serverLeaf,
  sidesInUse,
  userLeaf,
  wantedLeaves,
  type TlsSide,
  type DesiredLeafSecret,
} from './wanted.ts';

export type NextPairStep =
  | { readonly kind: 'Issue'; readonly leaf: DesiredLeafSecret; readonly why: RenewalReason }
  /** Copies the certificate of another issuer. */
  | { readonly kind: 'Copy'; readonly leaf: DesiredLeafSecret };

export type CertificateStep =
  | NextPairStep
  | CertificateCanaryStep<NextPairStep>
  | { readonly kind: 'ChangeAuthority'; readonly side: TlsSide; readonly step: CARotationStep }
  /** Updates the owners of the CA's Secret, so that the CA lives as long as the PVCs of the members. */
  | { readonly kind: 'KeepAuthority'; readonly side: TlsSide }
  /** Writes a deleted certificate again, because its CA is lost too. */
  | { readonly kind: 'BringBack'; readonly leaf: DesiredLeafSecret }
  /** Asks cert-manager for a certificate. */
  | { readonly kind: 'Request'; readonly leaf: DesiredLeafSecret }
  /** The certificate stays, and only the files beside it change. */
  | { readonly kind: 'WriteBundle'; readonly leaf: DesiredLeafSecret }
  /** Deletes the certificate of a user that the spec no longer lists. */
  | { readonly kind: 'Delete'; readonly leaf: DesiredLeafSecret }
  | { readonly kind: 'Publish'; readonly published: PublishedTrust; readonly problems: readonly string[] };

/**
 * Plans the next steps for a cluster's CAs and certificates, which do not depend on each other. Empty: nothing to do.
 */
export function planCertificates(o: ObservedCertificates): readonly CertificateStep[] {
  const sides = sidesInUse(o.cluster);
  if (o.taken.some((object) => !isUserCertificateSecret(o.cluster, object))) return publishIfChanged(o, o.published);
  const groups = [
    sides.flatMap((side) => authoritySteps(o, side)),
    sides.flatMap((side) => requestSteps(o, side)),
    sortCanariesLast(leavesInUse(o).flatMap((leaf) => leafSteps(o, leaf))),
    formerUserLeaves(o).map((leaf) => ({ kind: 'Delete', leaf }) as const),
    publishSteps(o, sides),
  ];
  return groups.find((steps) => steps.length > 0) ?? [];
}

function requestSteps(o: ObservedCertificates, side: TlsSide): readonly CertificateStep[] {
  const { isRequested } = side === 'peer' ? o.peer : o;
  return isRequested ? [] : [{ kind: 'Request', leaf: side === 'peer' ? externalPeerLeaf(o) : serverLeaf(o) }];
}

/**
 * The leaf certificates to maintain. A user is published before it gets one, so the operator finds each certificate
 * again that it has to delete.
 */
const leavesInUse = (o: ObservedCertificates): readonly DesiredLeafSecret[] =>
  wantedLeaves(o.cluster, o.domain)
    .filter(({ side }) => sidesInUse(o.cluster).includes(side))
    .filter(({ name, commonName }) => !name.startsWith('user-') || o.published?.users.includes(commonName) === true)
    .filter(({ name, secret }) => !o.taken.includes(`Secret/${secret}`) && o.withheld?.includes(name) !== true);

/** The client certificates that still exist for etcd users that the spec no longer lists. */
function formerUserLeaves({ cluster, published, leaves }: ObservedCertificates): readonly DesiredLeafSecret[] {
  const wanted = certificateUsers(cluster);
  const former = (published?.users ?? []).filter((user) => !wanted.includes(user));
  return former
    .map((user) => userLeaf(cluster.metadata?.name ?? '', user))
    .filter(({ name }) => leaves[name] !== undefined);
}

/** The next step for the peer or client CA: advances its rotation, or updates the owners of its Secret. */
function authoritySteps(o: ObservedCertificates, side: TlsSide): readonly CertificateStep[] {
  const authority = o.authorities[side];
  // Members learn of the next CA before they are asked whether they trust it.
  const isPublished = isUnpublished(o, side) || o.published?.bundles[side] === trustBundleOf(o, side);
  const step = nextCARotationStep(authority, {
    now: earlierTime(o),
    trusted: o.trusted[side],
    isAsked: isRotationRequested(o, authority),
    isNextKnown: isNextAuthorityDistributed(o, side) && !isSwitchHeld(o, authority),
    isFormerInUse: isAnyFormerInUse(o) || isRotationStepHeld(o, forgetDeadline(o)),
  });
  if (step !== undefined && (step !== 'Switch' || isPublished)) return [{ kind: 'ChangeAuthority', side, step }];
  return hasOwners(o, authority.owners) ? [] : [{ kind: 'KeepAuthority', side }];
}

/**
 * Whether the user holds the switch to the next CA. Never after the loss of a key: nothing could renew the
 * certificates.
 */
const isSwitchHeld = (o: ObservedCertificates, { issuer }: CAState): boolean =>
  issuer !== undefined && isRotationStepHeld(o, switchDeadline(o));

/** Whether a RotateCertificates operation is newer than the CA that issues now. */
const isRotationRequested = (o: ObservedCertificates, { issuer }: CAState): boolean =>
  issuer !== undefined && createdAt(o, issuer) < (o.rotationAskedAt ?? 0);

/**
 * Whether applications have had time to load the next CA, which they get in the Secret with their certificate. Many
 * read it only when they start. Both sides change together, because members restart for each change.
 */
function isNextAuthorityDistributed(o: ObservedCertificates, side: TlsSide): boolean {
  const { issuer, next } = o.authorities[side];
  // Applications read the next CA beside their certificate. Without the Secret, only the next CA can issue another one.
  const isFirst = !hasValidCA(o, side) || (issuer === undefined && o.leaves.client === undefined);
  if (next === undefined || isFirst || !sidesInUse(o.cluster).includes('client')) return true;
  return isInClientBundle(o, side, next) && o.now >= switchTime(o, issuer, next);
}

/**
 * Whether applications have had time to reload their Secrets and, for client TLS, the CA bundle in the client Secret
 * has the next CA.
 */
const isInClientBundle = (o: ObservedCertificates, side: TlsSide, next: CertificateFacts): boolean =>
  haveClientsReloaded(o) &&
  (side === 'peer' ||
    parseCertificateBundle(o.leaves.client?.bundle ?? '').some(({ digest }) => digest === next.digest));

/**
 * Whether peer or client TLS still uses a former CA after its planned trust period. Both drop their former CAs
 * together, or members would restart twice.
 */
const isAnyFormerInUse = (o: ObservedCertificates): boolean =>
  sidesInUse(o.cluster).some((side) => {
    const { former, formerUntil = 0 } = o.authorities[side];
    return former.length > 0 && o.now >= formerUntil && isFormerInUse(o, side);
  });

/**
 * Whether anybody possibly still uses a certificate of a former CA. Kubelets and applications read a new one a while
 * after it was written. What members show is also probed.
 */
function isFormerInUse(o: ObservedCertificates, side: TlsSide): boolean {
  const { former } = o.authorities[side];
  const isOld = (issuer: string | undefined) => former.some(({ subject }) => subject === issuer);
  const leaves = leavesInUse(o).flatMap((leaf) => (leaf.side === side ? (o.leaves[leaf.name] ?? []) : []));
  return (
    leaves.some(
      ({ certificate, writtenAt }) => isOld(certificate?.issuer) || timeSince(o.now, writtenAt) < secretPropagationMs,
    ) ||
    o.shown[side].some(isOld) ||
    (side === 'client' && o.leaves.client !== undefined && !haveClientsReloaded(o))
  );
}

const hasOwners = ({ owners: wanted }: Pick<ObservedCertificates, 'owners'>, owners: readonly string[]): boolean =>
  wanted.every(({ uid }) => owners.includes(uid));

/** The CAs that members trust. Undefined while one of the spec is missing. */
function trustBundleOf({ authorities, trustedCAs }: ObservedCertificates, side: TlsSide): string | undefined {
  if (side === 'peer') return authorities.peer.bundle;
  return trustedCAs === undefined ? undefined : authorities.client.bundle + trustedCAs;
}

/**
 * The next step for one leaf certificate: renews it, restores its deleted Secret, or updates the CA bundle beside it.
 */
function leafSteps(o: ObservedCertificates, leaf: DesiredLeafSecret): readonly CertificateStep[] {
  const due = nextPairStep(o, leaf);
  if (due !== undefined && due.kind !== 'BeginCanary') return [due];
  if (isLostWithCA(o, leaf)) return [{ kind: 'BringBack', leaf }];
  if (!hasBundle(o, leaf, o.leaves[leaf.name])) return [{ kind: 'WriteBundle', leaf }];
  return due === undefined ? [] : [due];
}

function nextPairStep(o: ObservedCertificates, leaf: DesiredLeafSecret): CertificateStep | undefined {
  if (leaf.name === 'server') return withCanary(o, 'client', nextServerCertificateStep);
  if (leaf.name !== 'peer') return issueIfDue(o, leaf);
  const copy = { kind: 'Copy', leaf } as const;
  if (isFirstPeerCopyDue(o)) return copy;
  return (
    ownPeerStep(o, withExclusiveName(o, leaf)) ??
    withCanary(o, 'peer', (each) => (isPeerCopyDue(each) ? copy : undefined))
  );
}

/** Peer certificates of the operator need no canary: they are all alike, and members always trust their CA. */
function ownPeerStep(o: ObservedCertificates, leaf: DesiredLeafSecret): NextPairStep | undefined {
  if (!issuesPeerCertificate(o) || o.authorities.peer.issuer === undefined) return undefined;
  return issueIfDue(o, leaf) ?? (isPeerCertificateRevoked(o) ? { kind: 'Issue', leaf, why: 'Revoked' } : undefined);
}

/** Whether a leaf's Secret has the current CA bundle and revocation list. True also if there is no Secret. */
const hasBundle = (o: ObservedCertificates, leaf: DesiredLeafSecret, found: ObservedLeaf | undefined): boolean =>
  found === undefined || (found.bundle === caBundleForLeaf(o, leaf) && hasRevocationList(o, leaf, found));

/**
 * The step that gives members their next server certificate. Undefined: they keep the one that they show their clients.
 */
export function nextServerCertificateStep(o: ObservedCertificates): NextPairStep | undefined {
  const leaf = serverLeaf(o);
  return isExternallyIssued(o, leaf) ? copyIfDue(o, leaf) : issueIfDue(o, leaf);
}

/**
 * Whether a deleted certificate must be written again because its CA is lost too. Until the next CA is trusted, no Pod
 * could start without it.
 */
const isLostWithCA = (o: ObservedCertificates, leaf: DesiredLeafSecret): boolean =>
  !isExternallyIssued(o, leaf) && o.authorities[leaf.side].issuer === undefined && o.lost.includes(leaf.name);

/** The step that issues a leaf certificate from the operator's CA, if it is missing or needs renewal. */
function issueIfDue(o: ObservedCertificates, leaf: DesiredLeafSecret): NextPairStep | undefined {
  const { issuer } = o.authorities[leaf.side];
  if (issuer === undefined) return undefined;
  const { names } = leaf;
  const former = leaf.name === 'server' ? formerIssuer(o) : undefined;
  const wanted =
    former === undefined
      ? { issuer: issuer.subject, names, renewBefore: renewBeforeMs(o) }
      : { issuer: former, names, renewBefore: formerRenewBeforeMs(o) };
  const why = renewalReasonOf(o.leaves[leaf.name]?.certificate, { ...wanted, issuerEndsAt: issuer.endsAt }, o.now);
  return why && { kind: 'Issue', leaf, why };
}

/**
 * The subject of the former CA that issued the server certificate, while members should keep that certificate.
 * Otherwise undefined. They keep it for as long as possible, since many applications read CAs only when they start.
 */
function formerIssuer(o: ObservedCertificates): string | undefined {
  const { client } = o.authorities;
  const issuer = o.leaves.server?.certificate?.issuer;
  const isFormer = client.former.some(({ subject }) => subject === issuer);
  return isFormer && (o.now < (client.formerUntil ?? 0) || isRotationStepHeld(o, reissueDeadline(o)))
    ? issuer
    : undefined;
}

/** Whether the Secret has the current revocation list. A list that was deleted still counts. */
function hasRevocationList(o: ObservedCertificates, { name }: DesiredLeafSecret, found: ObservedLeaf): boolean {
  if (name === 'peer') return nextPeerRevocationList(o) === undefined;
  return name !== 'server' || o.revocationList === undefined || found.revocationList === o.revocationList;
}

/**
 * When the next wait for kubelets and applications to read a Secret ends, if there is one; milliseconds since the
 * epoch.
 */
export function nextPropagationEndOf(o: ObservedCertificates): number | undefined {
  const { peer, client } = o.authorities;
  return nextPropagationEnd(
    o,
    [peer.next, client.next].flatMap((next) => (next ? createdAt(o, next) : [])),
  );
}

/**
 * The step that copies the server certificate of cert-manager or the user to the members' Secret, once clients know its
 * CA. At once if the current one is missing or has expired: it is of no use to clients.
 */
function copyIfDue(o: ObservedCertificates, leaf: DesiredLeafSecret): NextPairStep | undefined {
  const { now, issued, leaves } = o;
  const shown = leaves.server?.certificate;
  if (issued === undefined || isNoBetter(issued, leaves.server, now)) return undefined;
  const isUseless = shown === undefined || shown.endsAt <= now;
  const isKnown =
    issued.locksNobodyOut || (isKnownToClients(o, issued.bundle) && !isRotationStepHeld(o, copyDeadline(o)));
  return isUseless || isKnown ? { kind: 'Copy', leaf } : undefined;
}

/** Whether the client Secret has all these CAs, and applications have had time to reload it. */
const isKnownToClients = (o: ObservedCertificates, authorities: string): boolean =>
  haveClientsReloaded(o) && splitPEMCertificates(authorities).every((block) => o.leaves.client?.bundle.includes(block));

/** The `ca.crt` bundle in the Secret of a leaf certificate, with which others verify the members. */
export function caBundleForLeaf(o: ObservedCertificates, { side }: DesiredLeafSecret): string {
  const own = o.authorities[side].bundle;
  if (side === 'peer') return own + o.peer.issuerCAs;
  const { server, client } = o.leaves;
  const known = joinPemBundles(own, ...parentsOfClientCAs(o), o.issued?.bundle ?? '');
  // The former CA stays in the bundle while any member can still show the former certificate.
  const isShown = (block: string) => certificateFacts(block)?.subject === server?.certificate?.issuer;
  const isChanging = timeSince(o.now, server?.writtenAt ?? 0) < secretPropagationMs || keepsFormerCertificate(o);
  return joinPemBundles(
    known,
    ...splitPEMCertificates(client?.bundle ?? '').filter((block) => isChanging || isShown(block)),
  );
}

/** OpenSSL accepts an intermediate CA only with its root. That of a former CA is left only in the client Secret. */
const parentsOfClientCAs = ({ authorities: { client }, leaves }: ObservedCertificates): readonly string[] =>
  parentsOf(client.bundle, splitPEMCertificates(client.chains + (leaves.client?.bundle ?? ''))).toSorted();

/**
 * Whether the trust ConfigMap has no CA for this side (peer or client TLS), so that no member uses its certificates
 * yet.
 */
const isUnpublished = ({ published }: ObservedCertificates, side: TlsSide): boolean =>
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
 * Whether members still serve another certificate than the latest from cert-manager or the user. Its root CA has
 * another name than the CA that issued it.
 */
const keepsFormerCertificate = (o: ObservedCertificates): boolean =>
  isExternallyIssued(o, { name: 'server' }) && o.issued?.certificate?.digest !== o.leaves.server?.certificate?.digest;

/**
 * The step that updates the trust ConfigMap, if needed. Problems are published also while there is no certificate:
 * often they are the cause.
 */
function publishSteps(o: ObservedCertificates, sides: readonly TlsSide[]): readonly CertificateStep[] {
  return publishIfChanged(o, publishable(o, sides) ?? o.published);
}

/** The step that writes the trust ConfigMap, unless it is up to date or belongs to others. */
function publishIfChanged(o: ObservedCertificates, published = nothingPublished): readonly CertificateStep[] {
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
    ...(client === '' ? {} : publishedRevocations(o)),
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
