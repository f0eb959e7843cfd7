// One observation of the certificates of a cluster. The Secrets are read by their names, so the operator never lists Secrets of others.
import { withDefaults } from '../../crd/defaults.ts';
import type { EtcdCluster } from '../../crd/schema/etcdcluster.ts';
import { etcdClusters } from '../../crd/kinds.ts';
import { annotations, labels } from '../../crd/labels.ts';
import { cameBack } from '../../crd/helpers/origin.ts';
import { tlsNames } from '../../crd/tls-names.ts';
import { clientPort, peerPort } from '../../etcd/arguments.ts';
import { orAbsent } from '../../kube/absent.ts';
import type { Cache } from '../../kube/cache-budget.ts';
import type { Kube, Name } from '../../kube/kube.ts';
import { clusterListBytes } from '../../kube/limits.ts';
import { claims, pods, type ConfigMap, type KubeObject, type Pod } from '../../kube/objects.ts';
import type { Authority } from '../../pki/authority.ts';
import { blocksIn, certificatesIn } from '../../pki/certificate.ts';
import { bundleIn } from '../../pki/secret-data.ts';
import { milliseconds } from '../../values/time.ts';
import { withoutUndefined } from '../../values/without-undefined.ts';
import { keyOf } from '../runtime/loop.ts';
import type { UserScopes } from '../shared/cluster-users.ts';
import { OpenOperations } from '../shared/open-operations.ts';
import type { ObservedCertificates, Published } from './observed.ts';
import {
  authoritySeen,
  isOwnedBy,
  joined,
  leafIn,
  leafSeen,
  ownerOf,
  problemsIn,
  publishedIn,
  refusalIn,
  type InUse,
  type Stored,
} from './stored.ts';
import { isAsWanted, requests, wantedRequest, type Request } from './cert-manager.ts';
import { readGiven, type Given, type Versions } from './given.ts';
import { storedOf } from './read-stored.ts';
import { withUsers } from './read-users.ts';
import { nextForMembers } from './plan.ts';
import { asBeforeTrial, readTrial, serving, trialSeen, tryMembers, type ConnectAnew } from './trial-io.ts';
import { failedTrialOf } from './trial.ts';
import { serverLeaf, sidesInUse, type Side } from './wanted.ts';
import type { Seen } from './write.ts';

export interface CertificateSources extends UserScopes {
  readonly kube: Kube;
  /** Milliseconds since the epoch. */
  readonly now: () => number;
  /** The DNS domain of the Kubernetes cluster. */
  readonly domain: string;
  /** Default: each reconcile lists the EtcdOperations of the namespace. */
  readonly operations?: OpenOperations;
  /** The name of the CA whose certificate a member shows. Undefined if the member does not answer. */
  readonly issuerAt: (host: string, port: number) => Promise<string | undefined>;
  readonly connectAnew: ConnectAnew;
  /** The last certificates of each cluster, by `namespace/name`. A deleted one comes back if its CA is lost too. */
  readonly last: Cache<Stored['leaves']>;
}

/** An observation with the stored Secrets, and the versions of those that the user provides. */
export interface ObservedWithKeys extends Seen {
  /** The Secrets that the spec names. */
  readonly given: Versions;
}

/** Reads everything about a cluster's certificates. Undefined if the cluster does not exist, is being deleted, or needs no certificates. */
export async function observeCertificates(
  sources: CertificateSources,
  at: Required<Name>,
): Promise<ObservedWithKeys | undefined> {
  const cluster = await clusterWithTLS(sources.kube, at);
  if (cluster === undefined) {
    sources.last.delete(keyOf({ metadata: at }));
    return undefined;
  }
  const seen = await readAll(sources, cluster, at);
  const { observed: o } = seen;
  if (o.trial === undefined && nextForMembers(o) === undefined) return seen;
  const members = await tryMembers(sources.connectAnew, seen);
  return { ...seen, observed: { ...o, members, ...withFailedTrial(o) } };
}

function withFailedTrial(o: ObservedCertificates): Partial<ObservedCertificates> {
  const { member, why } = { ...failedTrialOf(o) };
  if (member === undefined) return {};
  const { name: cluster = '' } = { ...o.cluster.metadata };
  const { type, secretName } = { ...o.cluster.spec.tls?.client.issuer };
  const source = secretName ?? tlsNames(cluster)[type === 'CertManager' ? 'issued' : 'clientAuthority'];
  const problem = `Members keep their old certificate: ${member} tried the one from Secret ${source}, and new connections failed (${why?.slice(0, 60) ?? ''}).`;
  return { problems: [...o.problems, problem], needsPerson: true };
}

async function readAll(
  sources: CertificateSources,
  cluster: EtcdCluster,
  at: Required<Name>,
): Promise<ObservedWithKeys> {
  const { kube, now, domain } = sources;
  const mine = { namespace: at.namespace, labels: { [labels.cluster]: at.name, [labels.clusterUID]: uidOf(cluster) } };
  const [all, request, rotation, podList, claimList] = await Promise.all([
    storedOf(kube, cluster, domain),
    requestOf(kube, cluster),
    rotationOf(sources, at, now()),
    kube.list(pods, { ...mine, maxBytes: clusterListBytes }),
    kube.list(claims, { ...mine, maxBytes: clusterListBytes }),
  ]);
  const { trust, authorities } = all.stored;
  const trial = await readTrial(kube, at.name, serving(podList.items));
  const leaves = asBeforeTrial(all.stored.leaves, trial);
  const lost = lostOf(cluster, sources.last.get(keyOf(cluster)), leaves);
  sources.last.set(keyOf(cluster), { ...lost, ...leaves });
  const report = reportIn(cluster, trust);
  const { published } = report;
  const before = beforeGiven({ leaves, authorities }, published);
  const given = await readGiven(kube, { cluster, now: now(), domain, pods: podList.items, request, ...before });
  const rest = { leaves, lost, issued: given.issued, request, trial, members: serving(podList.items) };
  const stored = withoutUndefined<Stored>({ ...all.stored, ...rest });
  const leavesSeen = seenOf(cluster, leaves);
  const authorityOf = (side: Side) =>
    authoritySeen(authorities[side], inUse(side, { published, pods: podList.items, leaves: leavesSeen, given }));
  const seen = { peer: authorityOf('peer'), client: authorityOf('client') };
  const observed: ObservedCertificates = {
    now: now(),
    cluster,
    domain,
    authorities: seen,
    leaves: leavesSeen,
    lost: Object.keys(lost),
    trusted: trustedByAll(podList.items, published === undefined ? [] : claimList.items),
    shown: await shownBy(sources, podList.items, seen),
    ...givenIn(given),
    ...rotation,
    ...trialSeen(stored),
    members: [],
    isRequested: isAsWanted(request, wantedRequest(cluster, serverLeaf(cluster, domain))),
    ...problemsOf(all.taken, given),
    ...report,
    owners: [ownerOf(etcdClusters, cluster), ...claimList.items.map((claim) => ownerOf(claims, claim))],
    taken: all.taken,
  };
  return { observed: await withUsers(sources, observed), stored, given: given.read };
}

const beforeGiven = (
  { leaves, authorities }: Pick<Stored, 'leaves' | 'authorities'>,
  published: Published | undefined,
) => ({
  shown: leaves.server?.data,
  own: bundleIn(authorities.client?.data),
  published: published?.bundles.client ?? '',
});

function problemsOf(taken: readonly string[], given: Given): Pick<ObservedCertificates, 'problems' | 'needsPerson'> {
  const problems = [...taken.map(conflict), ...given.problems];
  return { problems, needsPerson: problems.length > (given.isAwaited === true ? 1 : 0) };
}

const seenOf = (cluster: EtcdCluster, leaves: Stored['leaves']): ObservedCertificates['leaves'] =>
  Object.fromEntries(
    Object.entries(leaves).flatMap(([name, secret]) =>
      secret === undefined ? [] : [[name, leafSeen(cluster, secret)]],
    ),
  );

/** Certificates of this cluster whose Secret was deleted since the last reconcile. */
const lostOf = (cluster: EtcdCluster, last: Stored['leaves'] = {}, found: Stored['leaves']): Stored['leaves'] =>
  Object.fromEntries(
    Object.entries(last).filter(
      ([name, secret]) => !Object.keys(found).includes(name) && secret !== undefined && isOwnedBy(cluster, secret),
    ),
  );

const conflict = (object: string): string =>
  `${object} has a name that the cluster needs, and belongs to others. After you delete it, the operator creates its own.`;

function reportIn(
  cluster: EtcdCluster,
  trust: ConfigMap | undefined,
): Pick<ObservedCertificates, 'reported' | 'askedPerson' | 'wasRefused' | 'published'> {
  if (trust === undefined || !isOwnedBy(cluster, trust)) return { reported: [], askedPerson: false };
  const published = publishedIn(trust);
  return {
    reported: problemsIn(trust),
    askedPerson: trust.metadata?.annotations?.[annotations.certificatesNeedPerson] === 'true',
    ...(refusalIn(trust) === '' ? {} : { wasRefused: true }),
    ...(published === undefined ? {} : { published }),
  };
}

function givenIn({ issued, locksNobodyOut = false, trustedCAs, revocationList }: Given) {
  return {
    ...(issued === undefined ? {} : { issued: { ...leafIn(issued), locksNobodyOut } }),
    ...(trustedCAs === undefined ? {} : { trustedCAs }),
    ...(revocationList === undefined ? {} : { revocationList }),
  };
}

async function rotationOf(
  { kube, operations = new OpenOperations() }: CertificateSources,
  at: Required<Name>,
  now: number,
): Promise<Pick<ObservedCertificates, 'rotationAskedAt'>> {
  const asked = (await operations.of(kube, at, true))
    .filter((operation) => operation.spec.type === 'RotateCertificates' && !cameBack(operation))
    .map(({ metadata }) => milliseconds(metadata?.creationTimestamp ?? ''))
    // The clock of the API server can be ahead. A CA that is created now would count as older than the operation.
    .filter((createdAt) => createdAt <= now);
  return asked.length === 0 ? {} : { rotationAskedAt: Math.max(...asked) };
}

/** Reads the Certificate, but only where the spec needs cert-manager: without it, Kubernetes does not know this kind. */
const requestOf = async (kube: Kube, { metadata, spec }: EtcdCluster): Promise<Request | undefined> =>
  spec.tls?.client.issuer.type === 'CertManager'
    ? orAbsent(
        kube.get(requests, { namespace: metadata?.namespace ?? '', name: tlsNames(metadata?.name ?? '').issued }),
      )
    : undefined;

async function clusterWithTLS(kube: Kube, at: Required<Name>): Promise<EtcdCluster | undefined> {
  const found = await orAbsent(kube.get(etcdClusters, at));
  if (found === undefined || found.metadata?.deletionTimestamp !== undefined) return undefined;
  const cluster = { ...found, spec: withDefaults(found.spec) };
  return sidesInUse(cluster).length === 0 ? undefined : cluster;
}

const uidOf = ({ metadata }: KubeObject): string => metadata?.uid ?? '';

/** The PVCs of members that are about to get a Pod, possibly one with earlier CAs. A member that was removed gets none. */
const withoutPod = (all: readonly KubeObject[], running: readonly KubeObject[]): readonly KubeObject[] =>
  all.filter(
    ({ metadata }) =>
      metadata?.annotations?.[annotations.removed] === undefined &&
      !running.some((pod) => pod.metadata?.name === metadata?.name),
  );

const notesOf = {
  peer: { mode: annotations.peerTLS, authorities: annotations.peerAuthorities },
  client: { mode: annotations.clientTLS, authorities: annotations.clientAuthorities },
} as const;

/** The CAs of each member that uses certificates, as PEM. */
function bundlesOf(members: readonly KubeObject[], side: Side): readonly string[] {
  const { mode, authorities } = notesOf[side];
  const notes = members.map(({ metadata }) => metadata?.annotations ?? {});
  return notes.filter((each) => (each[mode] ?? 'Off') !== 'Off').map((each) => each[authorities] ?? '');
}

const trustedBy = (members: readonly KubeObject[], side: Side): readonly (readonly string[])[] =>
  bundlesOf(members, side).map((bundle) => certificatesIn(bundle).map(({ digest }) => digest));

function trustedByAll(running: readonly Pod[], volumes: readonly KubeObject[]): ObservedCertificates['trusted'] {
  const members = [...running, ...withoutPod(volumes, running)];
  return { peer: trustedBy(members, 'peer'), client: trustedBy(members, 'client') };
}

interface Around extends Pick<ObservedCertificates, 'leaves'> {
  readonly published: ObservedCertificates['published'] | undefined;
  readonly pods: readonly Pod[];
  readonly given: Given;
}

/** The operator's CAs that members use now. Without the ConfigMap, the Pods say which ones they trust. CAs of the spec are not ours. */
function inUse(side: Side, { published, pods: running, leaves, given: { trustedCAs = '' } }: Around): InUse {
  const known = published?.bundles[side] ?? joined(...bundlesOf(running, side));
  return {
    bundle: blocksIn(known)
      .filter((block) => side === 'peer' || !trustedCAs.includes(block))
      .join(''),
    trusted: trustedBy(running, side),
    issuer: leaves[side === 'peer' ? 'peer' : 'operator']?.certificate?.issuer,
  };
}

/** The issuers of the certificates that members show. Each connection is a line in a member's log, so it connects only before it drops a former CA. */
async function shownBy(
  { issuerAt, now }: CertificateSources,
  all: readonly Pod[],
  { peer, client }: ObservedCertificates['authorities'],
): Promise<ObservedCertificates['shown']> {
  const isDue = ({ former, formerUntil = 0 }: Authority) => former.length > 0 && now() >= formerUntil;
  const at = async (port: number, speaks: (notes: Readonly<Record<string, string>>) => boolean) => {
    const hosts = all.flatMap(({ metadata, status }) =>
      speaks(metadata?.annotations ?? {}) ? (status?.podIP ?? []) : [],
    );
    return (await Promise.all(hosts.map((host) => issuerAt(host, port)))).filter((issuer) => issuer !== undefined);
  };
  return {
    peer: isDue(peer) ? await at(peerPort, ({ [annotations.peerTLS]: mode }) => mode === 'On') : [],
    client: isDue(client) ? await at(clientPort, ({ [annotations.clientTLS]: mode = 'Off' }) => mode !== 'Off') : [],
  };
}
