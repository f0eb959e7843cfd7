// Executes the steps of a certificate plan. Each writes one Secret or ConfigMap, except the steps of a canary.
import { randomBytes } from 'node:crypto';
import { serializeClientCertificates } from '../../crd/helpers/issued-certificates.ts';
import { serializePeerTrust } from '../../crd/helpers/peer-trust.ts';
import { serializeRestartNeed } from '../../crd/helpers/restart-need.ts';
import { serializeRotationNotice } from '../../crd/helpers/rotation-notice.ts';
import { annotations } from '../../crd/labels.ts';
import type { EtcdCluster } from '../../crd/schema/etcdcluster.ts';
import { etcdClusters } from '../../crd/kinds.ts';
import { tlsNames } from '../../crd/tls-names.ts';
import { Bug } from '../../errors.ts';
import type { Kube } from '../../kube/kube.ts';
import {
  configMapKind,
  secretKind,
  type ConfigMap,
  type Kind,
  type KubeObject,
  type Secret,
} from '../../kube/objects.ts';
import { lifetimeOf, caLifetimeMs, isCAExpiring, isInvalidCA, isOwnCA } from '../../pki/authority.ts';
import { firstCertificateOf, splitPEMCertificates, certificateFacts, type KeyPair } from '../../pki/certificate.ts';
import {
  secretFieldText,
  encodeSecretData,
  issuerFirstBundleOf,
  keyPairOf,
  tlsFilesOf,
} from '../../pki/secret-data.ts';
import { issueAuthority, issueLeaf } from '../../pki/issue.ts';
import { readSuppliedAuthority } from '../../pki/supplied-authority.ts';
import { rfc3339, type ClockReading } from '../../values/time.ts';
import type { ObservedWithKeys } from './observe.ts';
import { certManagerCertificateKind, desiredCertificateSpec } from './cert-manager.ts';
import { certificateDurationMs, outlivesCluster } from './assess.ts';
import { wantedAuthorityNotes } from './authority-notes.ts';
import { ownCAMarkOf } from './leftover.ts';
import { formerTrustEndAfterSwitch } from './deadlines.ts';
import type { CertificateStep, NextPairStep } from './steps.ts';
import {
  trustConfigMapData,
  isAuthorityOwner,
  isOwnedBy,
  joinPemBundles,
  certificateMetadataOf,
  ownerIdentityOf,
  certificateRefusalOf,
  storedForSide,
} from './stored.ts';
import { beginCanary, endCanary, passCanary, triggerKubeletSync } from './canary-io.ts';
import { needsPeerProbes } from './peer-plan.ts';
import { issuedSecretName, wantedLeaves, type DesiredLeafSecret, type TlsSide } from './wanted.ts';
import {
  nameAndNamespaceOf,
  clusterOwnedMetadata,
  tlsPairDataOf,
  withPreconditions,
  writeLeaf,
  writeSecret,
} from './write.ts';

type StepOf<K> = Extract<CertificateStep, { kind: K }>;

type StepExecutors = {
  readonly [K in CertificateStep['kind']]: (kube: Kube, seen: ObservedWithKeys, step: StepOf<K>) => Promise<unknown>;
};

const stepExecutors: StepExecutors = {
  ChangeAuthority: changeAuthority,
  KeepAuthority: (kube, seen, { side }) => writeAuthority(kube, seen, side, {}),
  Issue: writeNextPair,
  BringBack: (kube, seen, { leaf }) => writeLeaf(kube, seen, leaf, tlsPairDataOf(seen.stored.lost[leaf.name])),
  WriteBundle: (kube, seen, { leaf }) => writeAndSync(kube, seen, leaf, {}),
  Publish: publishTrustBundle,
  Delete: (kube, { stored }, { leaf }) => deleteIfFound(kube, secretKind, stored.leaves[leaf.name]),
  Withdraw: (kube, { stored }, { leaf }) => deleteIfFound(kube, secretKind, stored.leaves[leaf.name]),
  Unpublish: (kube, { stored }) => deleteIfFound(kube, configMapKind, stored.trust),
  DropAuthority: (kube, { stored }) => deleteIfFound(kube, secretKind, stored.authorities.client),
  Copy: writeNextPair,
  BeginCanary: async (kube, seen, step) => beginCanary(kube, seen, step, await nextPair(seen, step.due)),
  PassCanary: passCanary,
  EndCanary: endCanary,
  Request: requestFromCertManager,
};

export const executeCertificateStep = <K extends CertificateStep['kind']>(
  kube: Kube,
  seen: ObservedWithKeys,
  step: StepOf<K>,
): Promise<unknown> => stepExecutors[step.kind](kube, seen, step);

/**
 * Executes one step of a CA rotation in the CA's Secret: prepares the next CA, switches to it, or forgets the former
 * one.
 */
async function changeAuthority(
  kube: Kube,
  seen: ObservedWithKeys,
  { side, step }: StepOf<'ChangeAuthority'>,
): Promise<unknown> {
  const secret = seen.stored.authorities[side];
  if (step === 'Prepare') return prepareNextAuthority(kube, seen, side);
  if (secret === undefined) throw new Bug(`no Secret of the ${side} CA for the step ${step}`);
  if (step === 'Forget') return writeAuthority(kube, seen, side, { 'former.crt': '' });
  const digest = seen.observed.authorities[side].next?.digest ?? '';
  const isSupplied = secret.metadata?.annotations?.[annotations.suppliedCA] === digest;
  return writeAuthority(kube, seen, side, promoteNextAuthority(secret), {
    [annotations.ownCA]: isSupplied ? '' : ownCAMarkOf(secret, digest),
    [annotations.formerUntil]: rfc3339(formerTrustEndAfterSwitch(seen.observed, side)),
  });
}

/** Writes the next CA: a usable one that a person has written into the Secret, or else a new one. */
async function prepareNextAuthority(kube: Kube, seen: ObservedWithKeys, side: TlsSide): Promise<unknown> {
  const { now, cluster, authorities } = seen.observed;
  const { issuer, bundle } = authorities[side];
  const { found: supplied, why = '' } = await suppliedAuthorityOf(seen, side);
  // The name shows which CA a certificate comes from, so each CA has its own.
  const commonName = `${cluster.metadata?.name ?? ''} ${side} CA ${randomBytes(4).toString('hex')}`;
  // `createdAt` recognizes the operator's CAs by this name, and dates them by this end.
  const lifetime = { ...lifetimeOf(seen.observed, caLifetimeMs), endsAt: now + caLifetimeMs };
  const next = supplied ?? (await issueAuthority(commonName, lifetime));
  const digest = certificateFacts(next.certificate)?.digest ?? '';
  const former = splitPEMCertificates(bundle).filter((block) => certificateFacts(block)?.digest !== digest);
  const rest = issuer === undefined ? { ...emptyKeyPair, 'former.crt': former.join('') } : {};
  const annotated = { [annotations.refusedCA]: why, ...(supplied && { [annotations.suppliedCA]: digest }) };
  return writeAuthority(kube, seen, side, { ...rest, 'next.crt': next.certificate, 'next.key': next.key }, annotated);
}

/** The CA that a person has written into the Secret, or why another one replaces it. Empty if there is none. */
async function suppliedAuthorityOf(
  { observed: o, stored }: ObservedWithKeys,
  side: TlsSide,
): Promise<{ readonly found?: KeyPair; readonly why?: string }> {
  const { data, metadata } = stored.authorities[side] ?? {};
  const { issuer } = o.authorities[side];
  if (issuer !== undefined) {
    const why = isCAExpiring(issuer, o.now) ? 'it expires within two years' : 'an EtcdOperation asks for another CA';
    return issuer.digest === metadata?.annotations?.[annotations.suppliedCA] ? { why } : {};
  }
  if (!canBeSupplied(secretFieldText(data, 'tls.crt'), o)) return {};
  const names = wantedLeaves(o.cluster, o.domain).flatMap((leaf) => (leaf.side === side ? leaf.names : []));
  return readSuppliedAuthority(tlsFilesOf(data), names, o.now);
}

/** Whether this text can come from a person. A CA of the operator that is not valid is replaced without a warning. */
function canBeSupplied(certificate: string, clock: ClockReading): boolean {
  const facts = certificateFacts(certificate);
  return facts === undefined ? certificate !== '' : !(isOwnCA(facts) && isInvalidCA(facts, clock));
}

/** Empty `tls.crt` and `tls.key` entries. Kubernetes demands these fields in a TLS Secret. */
const emptyKeyPair = { 'tls.crt': '', 'tls.key': '' };

/** The Secret's data after a CA switch: the next CA issues now, and members still trust the one before. */
function promoteNextAuthority(secret: Secret): Record<string, string> {
  const next = keyPairOf(secret.data, 'next');
  if (next === undefined) throw new Bug('no next CA');
  return {
    'tls.crt': next.certificate,
    'tls.key': next.key,
    'next.crt': '',
    'next.key': '',
    'former.crt': joinPemBundles(
      firstCertificateOf(keyPairOf(secret.data, 'tls')?.certificate ?? ''),
      secretFieldText(secret.data, 'former.crt'),
    ),
  };
}

async function writeNextPair(kube: Kube, seen: ObservedWithKeys, step: NextPairStep): Promise<void> {
  await writeAndSync(kube, seen, step.leaf, await nextPair(seen, step));
  // A server certificate that gets no canary is urgent: clients possibly wait for it.
  if (step.leaf.name === 'server') await triggerKubeletSync(kube, seen.stored.members, seen.observed.now);
}

/**
 * Writes a leaf's Secret. Has the kubelets refresh it at once if a change of the peer issuer or of the revocation list
 * waits for that.
 */
async function writeAndSync(
  kube: Kube,
  seen: ObservedWithKeys,
  leaf: DesiredLeafSecret,
  pair: Record<string, string>,
): Promise<void> {
  const { observed, stored } = seen;
  await writeLeaf(kube, seen, leaf, pair);
  if (leaf.name === 'peer' && needsPeerProbes(observed))
    await triggerKubeletSync(kube, stored.peer.members, observed.now);
}

/** A leaf's next `tls.crt` and `tls.key`: issued by the operator's CA, or copied from another issuer's Secret. */
async function nextPair(
  { observed, stored }: ObservedWithKeys,
  { kind, leaf }: NextPairStep,
): Promise<Record<string, string>> {
  if (kind === 'Copy') return tlsPairDataOf(storedForSide(stored, leaf.side).issued);
  const secret = stored.authorities[leaf.side];
  const authority = keyPairOf(secret?.data, 'tls');
  if (authority === undefined) throw new Bug(`no CA for ${leaf.secret}`);
  const { commonName, names } = leaf;
  const lifetime = lifetimeOf(observed, certificateDurationMs(observed));
  const pair = await issueLeaf(authority, { commonName, names, ...lifetime });
  // A client that knows only the root needs the CAs in between.
  const between = splitPEMCertificates(leaf.name === 'server' ? authority.certificate : '').filter(isIntermediate);
  return { 'tls.crt': pair.certificate + between.join(''), 'tls.key': pair.key };
}

const isIntermediate = (block: string): boolean => certificateFacts(block)?.subject !== certificateFacts(block)?.issuer;

function requestFromCertManager(kube: Kube, seen: ObservedWithKeys, { leaf }: StepOf<'Request'>): Promise<unknown> {
  const { cluster } = seen.observed;
  const spec = desiredCertificateSpec(cluster, leaf);
  const found = storedForSide(seen.stored, leaf.side).request;
  if (found !== undefined)
    return kube.patch(certManagerCertificateKind, nameAndNamespaceOf(found), {
      metadata: withPreconditions(found, {}),
      spec,
    });
  const metadata = clusterOwnedMetadata(seen, issuedSecretName(cluster, leaf.side) ?? '');
  return kube.create(certManagerCertificateKind, {
    apiVersion: certManagerCertificateKind.apiVersion,
    kind: certManagerCertificateKind.kind,
    metadata,
    ...(spec && { spec }),
  });
}

/** Writes the Secret of a CA, with its owners and notes. */
function writeAuthority(
  kube: Kube,
  seen: ObservedWithKeys,
  side: TlsSide,
  values: Readonly<Record<string, string>>,
  moreAnnotations: Readonly<Record<string, string>> = {},
): Promise<unknown> {
  const { observed, stored } = seen;
  const names = tlsNames(observed.cluster.metadata?.name ?? '');
  const found = stored.authorities[side];
  const before = found?.metadata?.ownerReferences ?? [];
  const added = observed.owners.filter(({ uid }) => !before.some((each) => each.uid === uid));
  const metadata = certificateMetadataOf(
    observed.cluster,
    side === 'peer' ? names.peerAuthority : names.clientAuthority,
  );
  const notes = side === 'client' ? wantedAuthorityNotes(observed) : {};
  const annotated = { ...metadata, annotations: { ...metadata.annotations, ...notes, ...moreAnnotations } };
  const ownerReferences = outlivesCluster(observed, side)
    ? before.filter((each) => !isAuthorityOwner(each))
    : [...before, ...added];
  const data = encodeSecretData({
    ...values,
    'bundle.crt': issuerFirstBundleOf({ ...found?.data, ...encodeSecretData(values) }),
  });
  return writeSecret(kube, found, { ...annotated, ownerReferences }, data);
}

/** Writes the trust ConfigMap: the CA bundles for the members, with expiry, users and problems in its annotations. */
function publishTrustBundle(
  kube: Kube,
  seen: ObservedWithKeys,
  { published, problems }: StepOf<'Publish'>,
): Promise<unknown> {
  const { trust } = seen.stored;
  const owned = clusterOwnedMetadata(seen, tlsNames(seen.observed.cluster.metadata?.name ?? '').trust);
  const { endsAt, overdueAt, trustingSince, users, notice } = published;
  const annotated = {
    ...(endsAt === undefined ? {} : { [annotations.certificatesEnd]: endsAt }),
    ...(overdueAt === undefined ? {} : { [annotations.certificatesOverdue]: overdueAt }),
    ...(trustingSince === undefined ? {} : { [annotations.trustingSince]: trustingSince }),
    [annotations.serverNames]: published.serverNames ?? '',
    [annotations.peerTrust]: serializePeerTrust(published.peerTrust),
    [annotations.refusedCA]: published.refusedCA ?? '',
    [annotations.revokedClients]: String(published.revokedClients ?? ''),
    [annotations.rotationNotice]: serializeRotationNotice(notice),
    [annotations.certificateUsers]: users.join(),
    [annotations.certificateProblems]: problems.join('\n'),
    [annotations.certificatesNeedPerson]: String(seen.observed.needsPerson),
    [annotations.certificateRefusal]: '',
    [annotations.immutableSecret]: '',
    [annotations.restartNeed]: serializeRestartNeed(published.restartNeed),
    [annotations.clientCertificates]: serializeClientCertificates(published.clientCertificates),
    [annotations.leftoverCA]: String(published.hasLeftoverCA ?? ''),
  };
  const metadata = { ...owned, annotations: { ...owned.annotations, ...annotated } };
  const data = trustConfigMapData(published);
  if (trust !== undefined)
    return kube.patch(configMapKind, nameAndNamespaceOf(trust), { metadata: withPreconditions(trust, metadata), data });
  return kube.create(configMapKind, { apiVersion: 'v1', kind: 'ConfigMap', metadata, data });
}

/**
 * Writes Kubernetes' refusal (`text`) into an annotation of the trust ConfigMap. Its CAs stay, and the next good
 * reconcile removes the annotation.
 */
export async function recordCertificateRefusal(
  kube: Kube,
  cluster: EtcdCluster,
  found: ConfigMap | undefined,
  { text, immutableSecret = '' }: { readonly text: string; readonly immutableSecret?: string | undefined },
): Promise<unknown> {
  const annotated = { [annotations.certificateRefusal]: text, [annotations.immutableSecret]: immutableSecret };
  if (found !== undefined) {
    if (!isOwnedBy(cluster, found) || certificateRefusalOf(found) === text) return undefined;
    return kube.patch(configMapKind, nameAndNamespaceOf(found), {
      metadata: withPreconditions(found, { annotations: annotated }),
    });
  }
  const metadata = certificateMetadataOf(cluster, tlsNames(cluster.metadata?.name ?? '').trust);
  return kube.create(configMapKind, {
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: {
      ...metadata,
      annotations: { ...metadata.annotations, ...annotated },
      ownerReferences: [ownerIdentityOf(etcdClusters, cluster)],
    },
  });
}

/** Deletes the object if it was observed, and still has the same UID. */
async function deleteIfFound(kube: Kube, kind: Kind<KubeObject>, found: KubeObject | undefined): Promise<unknown> {
  return found && kube.delete(kind, nameAndNamespaceOf(found), found.metadata?.uid ?? '');
}
