// What the operator does next about the certificates of a cluster. CAs come first, then certificates, and then the
// ConfigMap that the members need. So a member never gets a certificate before all members trust its CA. Pure.
import { nextCARotationStep, type CAState } from '../../pki/authority.ts';
import {
  splitPEMCertificates,
  certificateFacts,
  parentsOf,
  parseCertificateBundle,
  type CertificateFacts,
} from '../../pki/certificate.ts';
import { renewalReasonOf } from '../../pki/renewal.ts';
import { secretPropagationMs } from '../../values/platform-times.ts';
import { timeSince, earlierTime } from '../../values/time.ts';
import {
  createdAt,
  hasValidCA,
  hasWantedOwners,
  isExternallyIssued,
  isNoBetter,
  leavesInUse,
  renewBeforeMs,
} from './assess.ts';
import { hasAuthorityNotes } from './authority-notes.ts';
import { leftoverSteps } from './leftover.ts';
import {
  copyDeadline,
  forgetDeadline,
  formerRenewBeforeMs,
  isRotationStepHeld,
  reissueDeadline,
  switchDeadline,
  switchTime,
} from './deadlines.ts';
import type { ObservedLeaf, ObservedCertificates } from './observed.ts';
import {
  isFirstPeerCopyDue,
  isPeerCertificateRevoked,
  isPeerCopyDue,
  issuesPeerCertificate,
  nextPeerRevocationList,
  withExclusiveName,
} from './peer-plan.ts';
import { haveClientsReloaded, nextPropagationEnd } from './propagation.ts';
import { isUnpublished, publishIfChanged, publishSteps, trustBundleOf } from './publish.ts';
import type { CertificateStep, NextPairStep } from './steps.ts';
import { joinPemBundles } from './stored.ts';
import { sortCanariesLast, withCanary } from './canary.ts';
import {
  certificateUsers,
  externalPeerLeaf,
  isUserCertificateSecret,
  serverLeaf,
  sidesInUse,
  userLeaf,
  type TlsSide,
  type DesiredLeafSecret,
} from './wanted.ts';

/**
 * Plans the next steps for a cluster's CAs and certificates, which do not depend on each other. Empty: nothing to do.
 */
export function planCertificates(o: ObservedCertificates): readonly CertificateStep[] {
  const sides = sidesInUse(o.cluster);
  if (o.taken.some((object) => !isUserCertificateSecret(o.cluster, object))) return publishIfChanged(o, o.published);
  const ofLeftover = sides.includes('client') ? leftoverSteps(o) : undefined;
  if (ofLeftover !== undefined) return ofLeftover;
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

/** The client certificates that still exist for etcd users that the spec no longer lists. */
function formerUserLeaves({ cluster, published, leaves }: ObservedCertificates): readonly DesiredLeafSecret[] {
  const wanted = certificateUsers(cluster);
  const former = (published?.users ?? []).filter((user) => !wanted.includes(user));
  return former
    .map((user) => userLeaf(cluster.metadata?.name ?? '', user))
    .filter(({ name }) => leaves[name] !== undefined);
}

/** The next step for the peer or client CA: advances its rotation, or updates the metadata of its Secret. */
function authoritySteps(o: ObservedCertificates, side: TlsSide): readonly CertificateStep[] {
  const authority = o.authorities[side];
  // A write would make it this cluster's, whose source can still change.
  if (authority.isLeftover && authority.issuer !== undefined) return [];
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
  const isCurrent = hasWantedOwners(o, side) && (side === 'peer' || hasAuthorityNotes(o));
  return isCurrent ? [] : [{ kind: 'KeepAuthority', side }];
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
 * Whether members still serve another certificate than the latest from cert-manager or the user. Its root CA has
 * another name than the CA that issued it.
 */
const keepsFormerCertificate = (o: ObservedCertificates): boolean =>
  isExternallyIssued(o, { name: 'server' }) && o.issued?.certificate?.digest !== o.leaves.server?.certificate?.digest;
