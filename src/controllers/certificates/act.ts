// Executes the steps of a certificate plan. Each writes one Secret or ConfigMap, except in a trial.
import { randomBytes } from 'node:crypto';
import { annotations } from '../../crd/labels.ts';
import type { EtcdCluster } from '../../crd/schema/etcdcluster.ts';
import { etcdClusters } from '../../crd/kinds.ts';
import { tlsNames } from '../../crd/tls-names.ts';
import { Bug } from '../../errors.ts';
import type { Kube } from '../../kube/kube.ts';
import { configMaps, secrets, type ConfigMap, type Secret } from '../../kube/objects.ts';
import { authorityMs, earlierMs, isEnding } from '../../pki/authority.ts';
import { authorityIn, blocksIn, certificateFacts, type KeyPair } from '../../pki/certificate.ts';
import { decode, encode, issuerFirst, pairIn } from '../../pki/secret-data.ts';
import { issueAuthority, issueLeaf } from '../../pki/issue.ts';
import { rfc3339 } from '../../values/time.ts';
import type { ObservedWithKeys } from './observe.ts';
import { requests, wantedRequest } from './cert-manager.ts';
import { durationOf, type CertificateStep, type NextPair } from './plan.ts';
import { dataOf, isOwnedBy, joined, metadataOf, ownerOf, refusalIn } from './stored.ts';
import { beginTrial, endTrial, passTrial, tellKubelets } from './trial-io.ts';
import type { Side } from './wanted.ts';
import { at, ownedMetadata, pairOf, versionOf, writeLeaf, writeSecret } from './write.ts';

type Do<K> = Extract<CertificateStep, { kind: K }>;

type Execute = {
  readonly [K in CertificateStep['kind']]: (kube: Kube, seen: ObservedWithKeys, step: Do<K>) => Promise<unknown>;
};

const executions: Execute = {
  ChangeAuthority: changeAuthority,
  KeepAuthority: (kube, seen, { side }) => writeAuthority(kube, seen, side, {}),
  Issue: writeNext,
  BringBack: (kube, seen, { leaf }) => writeLeaf(kube, seen, leaf, pairOf(seen.stored.lost[leaf.name])),
  WriteBundle: (kube, seen, { leaf }) => writeLeaf(kube, seen, leaf, {}),
  Publish: publish,
  Delete: remove,
  Copy: writeNext,
  BeginTrial: async (kube, seen, { member, due }) => beginTrial(kube, seen, member, await nextPair(seen, due)),
  PassTrial: passTrial,
  EndTrial: endTrial,
  Request: request,
};

export const executeCertificateStep = <K extends CertificateStep['kind']>(
  kube: Kube,
  seen: ObservedWithKeys,
  step: Do<K>,
): Promise<unknown> => executions[step.kind](kube, seen, step);

async function changeAuthority(
  kube: Kube,
  seen: ObservedWithKeys,
  { side, step }: Do<'ChangeAuthority'>,
): Promise<unknown> {
  const secret = seen.stored.authorities[side];
  if (step === 'Prepare') return writeAuthority(kube, seen, side, await prepared(seen, side));
  if (secret === undefined) throw new Bug(`no Secret of the ${side} CA for the step ${step}`);
  if (step === 'Forget') return writeAuthority(kube, seen, side, { 'former.crt': '' });
  return writeAuthority(kube, seen, side, switched(secret), { [annotations.formerUntil]: formerUntil(seen) });
}

async function prepared({ observed, stored }: ObservedWithKeys, side: Side): Promise<Record<string, string>> {
  const { now, cluster, authorities } = observed;
  const { issuer, bundle, isChanged } = authorities[side];
  const theirs = isChanged === true ? pairIn(stored.authorities[side]?.data, 'tls') : undefined;
  // The name shows which CA a certificate comes from, so each CA has its own.
  const commonName = `${cluster.metadata?.name ?? ''} ${side} CA ${randomBytes(4).toString('hex')}`;
  const next =
    (theirs && usableAuthority(theirs, now)) ??
    (await issueAuthority(commonName, { startsAt: now - earlierMs, endsAt: now + authorityMs }));
  const { digest } = certificateFacts(next.certificate) ?? {};
  const former = blocksIn(bundle).filter((block) => certificateFacts(block)?.digest !== digest);
  const rest = issuer === undefined ? { ...noPair, 'former.crt': former.join('') } : {};
  return { ...rest, 'next.crt': next.certificate, 'next.key': next.key };
}

/** The CA that a person has written into the Secret, if it is usable. It can be any certificate, and one that expires soon would be replaced at once. */
function usableAuthority(pair: KeyPair, now: number): KeyPair | undefined {
  const facts = certificateFacts(pair.certificate);
  return facts === undefined || facts.startsAt > now || isEnding(facts, now) ? undefined : authorityIn(pair);
}

/** Kubernetes demands these fields in a TLS Secret. */
const noPair = { 'tls.crt': '', 'tls.key': '' };

/** The Secret's data after a CA switch: the next CA issues now, and members still trust the one before. */
function switched(secret: Secret): Record<string, string> {
  const next = pairIn(secret.data, 'next');
  if (next === undefined) throw new Bug('no next CA');
  return {
    'tls.crt': next.certificate,
    'tls.key': next.key,
    'next.crt': '',
    'next.key': '',
    'former.crt': joined(pairIn(secret.data, 'tls')?.certificate ?? '', decode(secret.data, 'former.crt')),
  };
}

/** Until when the former CA stays trusted: until all its certificates have expired. A person who asks for another CA does not want to wait for that. */
const formerUntil = ({ observed }: ObservedWithKeys): string =>
  rfc3339(observed.now + (observed.rotationAskedAt === undefined ? durationOf(observed) : 0));

async function writeNext(kube: Kube, seen: ObservedWithKeys, step: NextPair): Promise<void> {
  await writeLeaf(kube, seen, step.leaf, await nextPair(seen, step));
  // Without a trial, clients possibly wait for it.
  if (step.leaf.name === 'server') await tellKubelets(kube, seen.stored.members, seen.observed.now);
}

async function nextPair(
  { observed, stored }: ObservedWithKeys,
  { kind, leaf }: NextPair,
): Promise<Record<string, string>> {
  if (kind === 'Copy') return pairOf(stored.issued);
  const secret = stored.authorities[leaf.side];
  const authority = pairIn(secret?.data, 'tls');
  if (authority === undefined) throw new Bug(`no CA for ${leaf.secret}`);
  const { now } = observed;
  const { commonName, names } = leaf;
  const lifetime = { startsAt: now - earlierMs, endsAt: now + durationOf(observed) };
  const pair = await issueLeaf(authority, { commonName, names, ...lifetime });
  return { 'tls.crt': pair.certificate, 'tls.key': pair.key };
}

function request(kube: Kube, seen: ObservedWithKeys, { leaf }: Do<'Request'>): Promise<unknown> {
  const { cluster } = seen.observed;
  const spec = wantedRequest(cluster, leaf);
  const found = seen.stored.request;
  if (found !== undefined) return kube.patch(requests, at(found), { metadata: versionOf(found, {}), spec });
  const metadata = ownedMetadata(seen, tlsNames(cluster.metadata?.name ?? '').issued);
  return kube.create(requests, {
    apiVersion: requests.apiVersion,
    kind: requests.kind,
    metadata,
    ...(spec && { spec }),
  });
}

/**
 * Writes the Secret of a CA. The EtcdCluster and each PVC own it. So Kubernetes deletes the CA after the last of them, and a cluster that adopts the PVCs finds
 * it.
 */
function writeAuthority(
  kube: Kube,
  seen: ObservedWithKeys,
  side: Side,
  values: Readonly<Record<string, string>>,
  notes: Readonly<Record<string, string>> = {},
): Promise<unknown> {
  const { observed, stored } = seen;
  const names = tlsNames(observed.cluster.metadata?.name ?? '');
  const found = stored.authorities[side];
  const before = found?.metadata?.ownerReferences ?? [];
  const added = observed.owners.filter(({ uid }) => !before.some((each) => each.uid === uid));
  const metadata = metadataOf(observed.cluster, side === 'peer' ? names.peerAuthority : names.clientAuthority);
  const annotated = { ...metadata, annotations: { ...metadata.annotations, ...notes } };
  const data = encode({ ...values, 'bundle.crt': issuerFirst({ ...found?.data, ...encode(values) }) });
  return writeSecret(kube, found, { ...annotated, ownerReferences: [...before, ...added] }, data);
}

function publish(kube: Kube, seen: ObservedWithKeys, { published, problems }: Do<'Publish'>): Promise<unknown> {
  const { trust } = seen.stored;
  const owned = ownedMetadata(seen, tlsNames(seen.observed.cluster.metadata?.name ?? '').trust);
  const { endsAt, trustingSince, users } = published;
  const notes = {
    ...(endsAt === undefined ? {} : { [annotations.certificatesEnd]: endsAt }),
    ...(trustingSince === undefined ? {} : { [annotations.trustingSince]: trustingSince }),
    [annotations.certificateUsers]: users.join(),
    [annotations.certificateProblems]: problems.join('\n'),
    [annotations.certificatesNeedPerson]: String(seen.observed.needsPerson),
    [annotations.certificateRefusal]: '',
  };
  const metadata = { ...owned, annotations: { ...owned.annotations, ...notes } };
  const data = dataOf(published);
  if (trust !== undefined) return kube.patch(configMaps, at(trust), { metadata: versionOf(trust, metadata), data });
  return kube.create(configMaps, { apiVersion: 'v1', kind: 'ConfigMap', metadata, data });
}

/** Writes Kubernetes' refusal (`words`) into an annotation of the trust ConfigMap. Its CAs stay, and the next good reconcile removes the annotation. */
export async function noteRefusal(
  kube: Kube,
  cluster: EtcdCluster,
  found: ConfigMap | undefined,
  words: string,
): Promise<unknown> {
  const notes = { [annotations.certificateRefusal]: words };
  if (found !== undefined) {
    if (!isOwnedBy(cluster, found) || refusalIn(found) === words) return undefined;
    return kube.patch(configMaps, at(found), { metadata: versionOf(found, { annotations: notes }) });
  }
  const metadata = metadataOf(cluster, tlsNames(cluster.metadata?.name ?? '').trust);
  return kube.create(configMaps, {
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: {
      ...metadata,
      annotations: { ...metadata.annotations, ...notes },
      ownerReferences: [ownerOf(etcdClusters, cluster)],
    },
  });
}

async function remove(kube: Kube, { stored }: ObservedWithKeys, { leaf }: Do<'Delete'>): Promise<unknown> {
  const found = stored.leaves[leaf.name];
  return found && kube.delete(secrets, at(found), found.metadata?.uid ?? '');
}
