// Reads what a cluster has for an EtcdUser: its grants, its CAs and its seed. All of it is in the namespace of the
// cluster, out of a tenant's reach.
import { accountUIDOf, clusterOfUser, type UserAccess } from '../../crd/helpers/access.ts';
import { accountLimitReached } from '../../crd/helpers/accounts.ts';
import type { EtcdCluster } from '../../crd/schema/etcdcluster.ts';
import type { EtcdUser } from '../../crd/schema/etcduser.ts';
import {
  grantsConfigMapName,
  readGrants,
  passwordSeedKey,
  passwordSeedSecretName,
  type Grant,
} from '../../crd/helpers/grants.ts';
import { etcdClusters } from '../../crd/kinds.ts';
import { tlsNames } from '../../crd/tls-names.ts';
import { derivePassword } from '../../etcd/seeded-password.ts';
import type { Name } from '../../kube/kube.ts';
import { configMapKind, hasNoOwner, secretKind, type ConfigMap, type Secret } from '../../kube/objects.ts';
import { certificateFacts, isSignedByCA, splitPEMCertificates, type KeyPair } from '../../pki/certificate.ts';
import { secretFieldText, keyPairOf } from '../../pki/secret-data.ts';
import { memoizeByObjectAndKey, memoizeByObject } from '../../values/memo.ts';
import { withoutUndefined } from '../../values/without-undefined.ts';
import { createNamespaceBudgets, type NamespaceBudgets } from '../runtime/budgets.ts';
import type { ReconcileSources } from '../runtime/generic-controller.ts';
import type { ClusterOffer } from './observed.ts';
import { createReadCache, type ReadCache } from './shared-reads.ts';

interface UserSourceOptions extends ReconcileSources {
  /** The namespaces that the operator watches. Empty: all. */
  readonly namespaces: readonly string[];
  /** The EtcdUser with this `namespace/name` no longer exists. A watch that was broken does not tell. */
  readonly onGone: (key: string) => void;
  /** Default: no limits. */
  readonly budgets?: NamespaceBudgets;
}

export interface UserSources extends UserSourceOptions {
  readonly budgets: NamespaceBudgets;
  readonly clusters: ReadCache<EtcdCluster>;
  readonly grantsConfigMaps: ReadCache<ConfigMap>;
  readonly secrets: ReadCache<Secret>;
}

export const createUserSources = ({
  kube,
  now,
  budgets = createNamespaceBudgets(),
  ...rest
}: UserSourceOptions): UserSources => ({
  ...rest,
  kube,
  now,
  budgets,
  clusters: createReadCache(kube, etcdClusters, now, budgets.caches.createAccount()),
  grantsConfigMaps: createReadCache(kube, configMapKind, now, budgets.caches.createAccount()),
  secrets: createReadCache(kube, secretKind, now, budgets.caches.createAccount()),
});

/** Parses the ConfigMap in which a cluster records the etcd accounts of its EtcdUsers. Memoized by object. */
export const parseGrantsCached = memoizeByObject(readGrants);

/** Reads what a cluster provides for an EtcdUser: its grant, the CAs and the password seed. */
export async function readClusterOffer(
  sources: UserSources,
  cluster: EtcdCluster,
  user: EtcdUser,
  access: UserAccess,
): Promise<ClusterOffer> {
  const at = clusterOfUser(user);
  const configMap = await sources.grantsConfigMaps.get({ ...at, name: grantsConfigMapName(at.name) });
  const grant = grantOf(configMap, cluster, user, access);
  if (grant?.given === undefined)
    return withoutUndefined<ClusterOffer>({
      cluster,
      grant,
      limit: reachedLimitFor(configMap, user),
      restored: configMap && restoredGrantsFor(configMap, user),
      authorities: '',
      trustedIssuers: [],
    });
  const [client, issuer, seed] = await Promise.all([
    sources.secrets.get({ ...at, name: tlsNames(at.name).client }),
    readTrustedIssuer(sources, at),
    access.login === 'Password' ? sources.secrets.get({ ...at, name: passwordSeedSecretName(at.name) }) : undefined,
  ]);
  const authorities = authoritiesIn(client, cluster);
  return withoutUndefined<ClusterOffer>({
    cluster,
    grant,
    authorities,
    trustedIssuers: client === undefined ? [] : subjectsOf(client, authorities),
    issuer: issuer && factsOf(issuer),
    seed: seed?.metadata?.uid,
  });
}

/**
 * The grants with this EtcdUser's name, if a backup tool has restored their ConfigMap: only then does it lack an owner.
 */
const restoredGrantsFor = (configMap: ConfigMap, { metadata }: EtcdUser): readonly Grant[] | undefined =>
  hasNoOwner(configMap)
    ? parseGrantsCached(configMap).grants.filter(({ name, taken }) => name === metadata?.name && taken === undefined)
    : undefined;

/** Which limit on the number of EtcdUsers keeps this one from getting an account, if any. */
function reachedLimitFor(configMap: ConfigMap | undefined, user: EtcdUser): ClusterOffer['limit'] {
  const grants = configMap === undefined ? [] : parseGrantsCached(configMap).grants;
  const own = accountUIDOf(user, grants);
  return grants.some(({ uid }) => uid === own)
    ? undefined
    : accountLimitReached(grants, user.metadata?.namespace ?? '');
}

/**
 * The cluster's record of this EtcdUser's account, if it matches the current cluster ID, user name and login method.
 */
function grantOf(
  configMap: ConfigMap | undefined,
  { status }: EtcdCluster,
  etcdUser: EtcdUser,
  { user, login }: UserAccess,
): Grant | undefined {
  if (configMap === undefined || parseGrantsCached(configMap).clusterID !== status?.clusterID) return undefined;
  const { grants } = parseGrantsCached(configMap);
  const uid = accountUIDOf(etcdUser, grants);
  return grants.find((grant) => grant.uid === uid && grant.user === user && grant.login === login);
}

/**
 * The CAs that applications trust, as PEM. The certificates controller decides that, and writes them into the cluster's
 * client Secret.
 */
const authoritiesIn = (client: Secret | undefined, cluster: EtcdCluster): string =>
  client?.metadata?.ownerReferences?.some(({ uid }) => uid === cluster.metadata?.uid) === true
    ? secretFieldText(client.data, 'ca.crt')
    : '';

const subjectsOf = memoizeByObjectAndKey((_: Secret, authorities: string) =>
  splitPEMCertificates(authorities).flatMap((authority) => certificateFacts(authority)?.subject ?? []),
);
const pairOf = memoizeByObject(({ data }: Secret) => keyPairOf(data, 'tls'));
const factsOf = memoizeByObject(({ certificate }: KeyPair) => certificateFacts(certificate));
/** Whether this CA has signed the leaf certificate. Memoized. */
const hasIssued = memoizeByObjectAndKey(({ certificate }: KeyPair, leaf: string) => isSignedByCA(leaf, certificate));

/**
 * The client CA, if it has issued the cluster's client certificate. Somebody can write another CA into its Secret. The
 * certificates controller uses a CA only when all members trust it, so this one follows its example.
 */
export async function readTrustedIssuer(sources: UserSources, at: Required<Name>): Promise<KeyPair | undefined> {
  const names = tlsNames(at.name);
  const [authority, client] = await Promise.all([
    sources.secrets.get({ ...at, name: names.clientAuthority }),
    sources.secrets.get({ ...at, name: names.client }),
  ]);
  const pair = authority && pairOf(authority);
  return pair !== undefined && hasIssued(pair, secretFieldText(client?.data, 'tls.crt')) ? pair : undefined;
}

/**
 * Derives the password from the cluster's seed. Undefined if the cluster has another seed than the one with which etcd
 * got the password.
 */
export async function deriveUserPassword(
  sources: UserSources,
  user: EtcdUser,
  { seed: uid, turn }: { readonly seed: string; readonly turn: number },
): Promise<string | undefined> {
  const at = clusterOfUser(user);
  const found = await sources.secrets.get({ ...at, name: passwordSeedSecretName(at.name) });
  const seed = found?.metadata?.uid === uid ? found.data?.[passwordSeedKey] : undefined;
  if (seed === undefined) return undefined;
  const configMap = await sources.grantsConfigMaps.get({ ...at, name: grantsConfigMapName(at.name) });
  return derivePassword(seed, accountUIDOf(user, configMap && parseGrantsCached(configMap).grants), turn);
}
