// Reads what a cluster has for an EtcdUser: its notes, its CAs and its seed. All of it is in the namespace of the cluster, out of a tenant's reach.
import { clusterOfUser, type Access } from '../../crd/helpers/access.ts';
import { limitReached } from '../../crd/helpers/accounts.ts';
import type { EtcdCluster } from '../../crd/schema/etcdcluster.ts';
import type { EtcdUser } from '../../crd/schema/etcduser.ts';
import { grantsName, readGrants, seedKey, seedName, type Grant } from '../../crd/helpers/grants.ts';
import { etcdClusters } from '../../crd/kinds.ts';
import { tlsNames } from '../../crd/tls-names.ts';
import { seededPassword } from '../../etcd/seeded-password.ts';
import type { Name } from '../../kube/kube.ts';
import { configMaps, secrets, type ConfigMap, type Secret } from '../../kube/objects.ts';
import { certificateFacts, isFrom, type KeyPair } from '../../pki/certificate.ts';
import { decode, pairIn } from '../../pki/secret-data.ts';
import { oncePerKey, oncePerObject } from '../../values/memo.ts';
import { withoutUndefined } from '../../values/without-undefined.ts';
import { budgetsWithin, type Budgets } from '../runtime/budgets.ts';
import type { PassSources } from '../runtime/passes.ts';
import type { Offer } from './observed.ts';
import { sharedReads, type SharedReads } from './shared-reads.ts';

interface Surroundings extends PassSources {
  /** The namespaces that the operator watches. Empty: all. */
  readonly namespaces: readonly string[];
  /** The EtcdUser with this `namespace/name` no longer exists. A watch that was broken does not tell. */
  readonly onGone: (key: string) => void;
  /** Default: no limits. */
  readonly budgets?: Budgets;
}

/** What the EtcdUser controller reads from, with short-lived caches. */
export interface UserSources extends Surroundings {
  readonly budgets: Budgets;
  readonly clusters: SharedReads<EtcdCluster>;
  readonly notes: SharedReads<ConfigMap>;
  readonly secrets: SharedReads<Secret>;
}

export const userSources = ({ kube, now, budgets = budgetsWithin(), ...rest }: Surroundings): UserSources => ({
  ...rest,
  kube,
  now,
  budgets,
  clusters: sharedReads(kube, etcdClusters, now, budgets.caches.account()),
  notes: sharedReads(kube, configMaps, now, budgets.caches.account()),
  secrets: sharedReads(kube, secrets, now, budgets.caches.account()),
});

export const grantsIn = oncePerObject(readGrants);

export async function offerOf(
  sources: UserSources,
  cluster: EtcdCluster,
  user: EtcdUser,
  access: Access,
): Promise<Offer> {
  const at = clusterOfUser(user);
  const notes = await sources.notes.get({ ...at, name: grantsName(at.name) });
  const grant = grantOf(notes, cluster, user, access);
  if (grant?.given === undefined)
    return withoutUndefined<Offer>({
      cluster,
      grant,
      limit: limitFor(notes, user),
      authorities: '',
    });
  const [client, issuer, seed] = await Promise.all([
    sources.secrets.get({ ...at, name: tlsNames(at.name).client }),
    issuerOf(sources, at),
    access.login === 'Password' ? sources.secrets.get({ ...at, name: seedName(at.name) }) : undefined,
  ]);
  return withoutUndefined<Offer>({
    cluster,
    grant,
    authorities: authoritiesIn(client, cluster),
    issuer: issuer && factsOf(issuer),
    seed: seed?.metadata?.uid,
  });
}

function limitFor(notes: ConfigMap | undefined, { metadata }: EtcdUser): Offer['limit'] {
  const grants = notes === undefined ? [] : grantsIn(notes).grants;
  return grants.some(({ uid }) => uid === metadata?.uid) ? undefined : limitReached(grants, metadata?.namespace ?? '');
}

function grantOf(
  notes: ConfigMap | undefined,
  { status }: EtcdCluster,
  { metadata }: EtcdUser,
  { user, login }: Access,
): Grant | undefined {
  if (notes === undefined || grantsIn(notes).clusterID !== status?.clusterID) return undefined;
  return grantsIn(notes).grants.find(
    (grant) => grant.uid === metadata?.uid && grant.user === user && grant.login === login,
  );
}

/** The CAs that applications trust, as PEM. The certificates controller decides that, and writes them into the cluster's client Secret. */
const authoritiesIn = (client: Secret | undefined, cluster: EtcdCluster): string =>
  client?.metadata?.ownerReferences?.some(({ uid }) => uid === cluster.metadata?.uid) === true
    ? decode(client.data, 'ca.crt')
    : '';

const pairOf = oncePerObject(({ data }: Secret) => pairIn(data, 'tls'));
const factsOf = oncePerObject(({ certificate }: KeyPair) => certificateFacts(certificate));
const hasIssued = oncePerKey(({ certificate }: KeyPair, leaf: string) => isFrom(leaf, certificate));

/**
 * The client CA, if it has issued the cluster's client certificate. Somebody can write another CA into its Secret. The certificates controller uses a CA only
 * when all members trust it, so this one follows its example.
 */
export async function issuerOf(sources: UserSources, at: Required<Name>): Promise<KeyPair | undefined> {
  const names = tlsNames(at.name);
  const [authority, client] = await Promise.all([
    sources.secrets.get({ ...at, name: names.clientAuthority }),
    sources.secrets.get({ ...at, name: names.client }),
  ]);
  const pair = authority && pairOf(authority);
  return pair !== undefined && hasIssued(pair, decode(client?.data, 'tls.crt')) ? pair : undefined;
}

/** Derives the password from the cluster's seed. Undefined if the cluster has another seed than the one with which etcd got the password. */
export async function passwordOf(
  sources: UserSources,
  user: EtcdUser,
  { seed: uid, turn }: { readonly seed: string; readonly turn: number },
): Promise<string | undefined> {
  const at = clusterOfUser(user);
  const found = await sources.secrets.get({ ...at, name: seedName(at.name) });
  const seed = found?.metadata?.uid === uid ? found.data?.[seedKey] : undefined;
  return seed === undefined ? undefined : seededPassword(seed, user.metadata?.uid ?? '', turn);
}
