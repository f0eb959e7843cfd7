// What an EtcdUser is allowed to get from its cluster, by these two objects alone. Pure.
// The rule of the cluster, the status of the EtcdUser and the plugin all ask here, so they never differ.
import { rangeOfKey, rangeOfPrefix, type AuthKeyRange } from '../../etcd/auth.ts';
import { isRangeCovered } from '../../etcd/ranges.ts';
import { reservedUserNames } from './accounts.ts';
import type { Grant } from './grants.ts';
import { clientTLSModeOf } from './tls-modes.ts';
import type { EtcdCluster } from '../schema/etcdcluster.ts';
import type { EtcdUser, EtcdUserSpec, LoginMethod } from '../schema/etcduser.ts';

export type UserPermission = NonNullable<EtcdUserSpec['permissions']>[number];

/** Why a cluster refuses what an EtcdUser asks for. */
export type AccessRefusal =
  /**
   * From another namespace, this is also the answer if the cluster does not exist. Otherwise names of clusters would
   * leak.
   */
  | { readonly reason: 'NotDelegated' }
  | { readonly reason: 'ClusterNotFound' | 'ClusterWithoutTLS' | 'ClusterWithoutAuthentication' }
  | { readonly reason: 'PermissionsMissing' | 'NameNotAllowed' | 'NameReserved' | 'CertificatesNotAccepted' }
  | { readonly reason: 'OutsideDelegation'; readonly index: number; readonly prefixes: readonly string[] };

/** What a cluster allows an EtcdUser: its name, login method and permissions, and any refusal. */
export interface UserAccess {
  /** The name of the account. The names in etcd follow from it: see accounts.ts. */
  readonly user: string;
  readonly login: LoginMethod;
  /** What the spec asks for, as far as the cluster allows it. */
  readonly permissions: readonly UserPermission[];
  /** The user gets nothing new meanwhile. Of what it has, only `permissions` stay. */
  readonly refusal?: AccessRefusal;
}

export const clusterOfUser = ({ metadata, spec }: EtcdUser): { readonly namespace: string; readonly name: string } => ({
  namespace: spec.cluster.namespace ?? metadata?.namespace ?? '',
  name: spec.cluster.name,
});

const isInClusterNamespace = (user: EtcdUser): boolean =>
  clusterOfUser(user).namespace === (user.metadata?.namespace ?? '');

/**
 * What the cluster allows the EtcdUser: its name, login method and permissions, or why it is refused.
 * `cluster`: the one that the user names, if it exists.
 */
export function resolveUserAccess(user: EtcdUser, cluster: EtcdCluster | undefined): UserAccess {
  const isAsked = cluster?.spec.tls?.client.requireCertificate !== false;
  const login = chosenLogin(user) ?? (isAsked ? 'Certificate' : 'Password');
  const allowed = isInClusterNamespace(user) ? sameNamespaceAccess(user, cluster) : delegatedAccess(user, cluster);
  const access = { user: accountNameOf(user), login, ...allowed };
  return login === 'Certificate' && !isAsked ? { refusal: { reason: 'CertificatesNotAccepted' }, ...access } : access;
}

/** An EtcdUser's login method, certificate or password: that of its status, or else of its spec. */
const chosenLogin = ({ spec, status }: EtcdUser): LoginMethod | undefined => status?.login ?? spec.login;

/** The UID of the account that the EtcdUser has according to its status. */
export const claimedUIDOf = ({ metadata, status }: EtcdUser): string => status?.originalUID ?? metadata?.uid ?? '';

/**
 * The UID from which the role and the passwords of an EtcdUser follow. A tenant can possibly write its status, and
 * would get the password of any other user. So its `originalUID` counts only if the cluster's grants confirm it.
 */
export function accountUIDOf(user: EtcdUser, grants: readonly Grant[] = []): string {
  const { namespace, name, uid = '' } = user.metadata ?? {};
  const claimed = claimedUIDOf(user);
  if (claimed === uid || isInClusterNamespace(user)) return claimed;
  return grants.some((each) => each.uid === claimed && each.namespace === namespace && each.name === name)
    ? claimed
    : uid;
}

/**
 * The name of the user's account. Neither a namespace nor an object has `_` in its name, so no two EtcdUsers of other
 * namespaces share one.
 */
function accountNameOf(user: EtcdUser): string {
  const { namespace = '', name = '' } = user.metadata ?? {};
  return isInClusterNamespace(user)
    ? (user.spec.name ?? name)
    : `${namespace}_${name}_${claimedUIDOf(user).slice(0, 5)}`;
}

type AllowedPermissions = Pick<UserAccess, 'permissions' | 'refusal'>;

/** The permissions of an EtcdUser in its cluster's own namespace, or why it is refused. */
function sameNamespaceAccess(user: EtcdUser, cluster: EtcdCluster | undefined): AllowedPermissions {
  const { permissions = [] } = user.spec;
  if (cluster === undefined) return { permissions: [], refusal: { reason: 'ClusterNotFound' } };
  if (reservedUserNames.includes(accountNameOf(user))) return { permissions: [], refusal: { reason: 'NameReserved' } };
  const reason = missingPrerequisiteOf(cluster) ?? (permissions.length === 0 ? 'PermissionsMissing' : undefined);
  return reason === undefined ? { permissions } : { permissions, refusal: { reason } };
}

/** What the cluster lacks to have EtcdUsers: client TLS, or authentication. */
function missingPrerequisiteOf(cluster: EtcdCluster): 'ClusterWithoutTLS' | 'ClusterWithoutAuthentication' | undefined {
  if (clientTLSModeOf(cluster) === 'Disabled') return 'ClusterWithoutTLS';
  return cluster.spec.auth?.enabled === true ? undefined : 'ClusterWithoutAuthentication';
}

/** The permissions of an EtcdUser of another namespace, within the key prefixes that the cluster delegates to it. */
function delegatedAccess({ metadata, spec }: EtcdUser, cluster: EtcdCluster | undefined): AllowedPermissions {
  const prefixes = cluster === undefined ? [] : delegatedPrefixes(cluster, metadata?.namespace ?? '');
  if (prefixes.length === 0) return { permissions: [], refusal: { reason: 'NotDelegated' } };
  const asked = spec.permissions ?? prefixes.map((prefix): UserPermission => ({ access: 'ReadWrite', prefix }));
  const delegated = prefixes.map((prefix) => rangeOfPrefix(prefix));
  const permissions = asked.filter((each) => isRangeCovered(permissionRangeOf(each), delegated));
  const index = asked.findIndex((each) => !permissions.includes(each));
  if (index >= 0) return { permissions, refusal: { reason: 'OutsideDelegation', index, prefixes } };
  if (spec.name !== undefined) return { permissions, refusal: { reason: 'NameNotAllowed' } };
  return asked.length === 0 ? { permissions, refusal: { reason: 'PermissionsMissing' } } : { permissions };
}

export function delegatedPrefixes(cluster: EtcdCluster, namespace: string): readonly string[] {
  const matches = (pattern: string) =>
    pattern.endsWith('*') ? namespace.startsWith(pattern.slice(0, -1)) : pattern === namespace;
  const prefixes = (missingPrerequisiteOf(cluster) === undefined ? (cluster.spec.auth?.delegations ?? []) : [])
    .filter(({ namespaces, prefix }) => prefix !== '' && namespaces.some(matches))
    .map(({ prefix }) => prefix.replaceAll('{namespace}', namespace));
  return [...new Set(prefixes)];
}

/** The etcd key range that a permission covers: one key, a range, or a prefix. */
export const permissionRangeOf = ({ key, rangeEnd, prefix = '' }: UserPermission): AuthKeyRange =>
  key === undefined ? rangeOfPrefix(prefix) : rangeOfKey(key, rangeEnd);
