// The EtcdUsers of a cluster, what etcd has of them, and the grants ConfigMap. The seed of their passwords never gets
// in here. Pure.
import { accountUIDOf, resolveUserAccess, type UserAccess } from '../../../../crd/helpers/access.ts';
import type { EtcdCluster } from '../../../../crd/schema/etcdcluster.ts';
import type { EtcdUser } from '../../../../crd/schema/etcduser.ts';
import { grantsConfigMapName, readGrants, passwordSeedKey, type Grants } from '../../../../crd/helpers/grants.ts';
import { labels } from '../../../../crd/labels.ts';
import type { AuthEntry } from '../../../../etcd/auth.ts';
import type { ConfigMap, KubeObject, Secret } from '../../../../kube/objects.ts';
import { parseTimeMs } from '../../../../values/time.ts';
import { withoutUndefined } from '../../../../values/without-undefined.ts';

/** The EtcdUsers of a cluster, with their accounts in etcd and the grants ConfigMap. */
export interface GrantFacts extends ListedUsers {
  readonly notes?: StoredGrants;
  /** Undefined while no EtcdUser has a password, or Kubernetes does not answer. */
  readonly seed?: SeedFacts | 'absent';
  /** By role. An account that is missing here is unknown. */
  readonly found: Readonly<Record<string, FoundAccount>>;
  /** The UIDs of EtcdUsers whose namespace is being deleted. */
  readonly ending: readonly string[];
}

/** The EtcdUsers that name a cluster, and the namespaces that the list covers. */
export interface ListedUsers {
  /** The oldest first. */
  readonly users: readonly EtcdUserFacts[];
  /** EtcdUsers that name another cluster, and whose account has come with a live migration. */
  readonly migrated?: readonly Pick<EtcdUserFacts, 'uid' | 'namespace' | 'name'>[];
  /** The namespaces whose EtcdUsers are known. */
  readonly listed: readonly string[] | 'all';
  /** Namespaces that are left out of `listed`, because their EtcdUsers take too many bytes. */
  readonly skipped?: readonly string[];
  /** Kubernetes has not answered for a namespace that the operator watches. */
  readonly hasListFailed?: true;
}

export interface EtcdUserFacts {
  readonly uid: string;
  readonly namespace: string;
  readonly name: string;
  readonly generation: number;
  readonly access: UserAccess;
  /** It has `spec.name`, so its name in etcd has neither the UID nor the count of replacements. */
  readonly hasExactName?: true;
  readonly replacements: number;
  /** As the Secret of the application has it. */
  readonly username?: string;
  /** The count of replacements that the login in the Secret is of. */
  readonly shownReplacements?: number;
  readonly isDeleting?: true;
  readonly isOlderThanCluster?: true;
}

/** The role and the users of an account, as read from etcd. */
export interface FoundAccount {
  /** When etcd answered; milliseconds since the epoch. */
  readonly at: number;
  /** The role with its permissions, and each user with a name of the account, with all roles of this user. */
  readonly entries: readonly AuthEntry[];
}

export interface OwnedObject {
  readonly uid: string;
  /** The UIDs of its owners. */
  readonly owners: readonly string[];
}

/**
 * The operator's record of the access that it has granted to EtcdUsers, with the UID and owners of the ConfigMap that
 * stores it.
 */
export interface StoredGrants extends Grants, OwnedObject {}

/** The Secret with the seed from which the passwords of EtcdUsers are derived. */
export interface SeedFacts extends OwnedObject {
  readonly isUsable: boolean;
  /** Milliseconds since the epoch. */
  readonly createdAt?: number;
  /** The EtcdCluster that has used it last. Absent if somebody else has written the Secret. */
  readonly clusterUID?: string;
}

/** Extracts what decisions need to know of an EtcdUser, with the access that it requests from this cluster. */
export function etcdUserFacts(user: EtcdUser, cluster: EtcdCluster, notes?: Grants): EtcdUserFacts {
  const { namespace = '', name = '', generation = 0, deletionTimestamp } = user.metadata ?? {};
  const { replacements = 0, username, secret } = user.status ?? {};
  const isDeleting = deletionTimestamp === undefined ? undefined : true;
  const access = resolveUserAccess(user, cluster);
  return withoutUndefined<EtcdUserFacts>({
    uid: accountUIDOf(user, notes?.grants),
    namespace,
    name,
    generation,
    access,
    hasExactName: user.spec.name === undefined ? undefined : true,
    replacements,
    username,
    shownReplacements: secret?.replacements,
    isDeleting,
    isOlderThanCluster: createdAtOf(user) < createdAtOf(cluster) || undefined,
  });
}

const createdAtOf = ({ metadata }: KubeObject): number => parseTimeMs(metadata?.creationTimestamp ?? '');

const ownershipOf = ({ metadata }: KubeObject): OwnedObject => ({
  uid: metadata?.uid ?? '',
  owners: (metadata?.ownerReferences ?? []).map(({ uid }) => uid),
});

/**
 * The least length of the seed from which the passwords of EtcdUsers are derived: 32 bytes in base64.
 * Anybody could guess the passwords that follow from an empty seed.
 */
const minSeedLength = 44;

/**
 * The ownership of the Secret from which the passwords of EtcdUsers are derived, and whether its seed is long enough.
 */
export const seedFacts = (secret: Secret): SeedFacts =>
  withoutUndefined<SeedFacts>({
    ...ownershipOf(secret),
    isUsable: (secret.data?.[passwordSeedKey] ?? '').length >= minSeedLength,
    createdAt: createdAtOf(secret) || undefined,
    clusterUID: secret.metadata?.labels?.[labels.clusterUID],
  });

/** Undefined if the grants ConfigMap does not exist. */
export function findStoredGrants(cluster: string, configMaps: readonly ConfigMap[]): StoredGrants | undefined {
  const found = configMaps.find(({ metadata }) => metadata?.name === grantsConfigMapName(cluster));
  if (found === undefined) return undefined;
  return { ...readGrants(found), ...ownershipOf(found) };
}
