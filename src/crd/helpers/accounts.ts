// What etcd has of one EtcdUser: a role, and the users of its current and its previous login. Pure.
// The name of the role says whose they are. So etcd itself shows what the operator has to remove, also in a snapshot,
// and without any other record.
import { etcdUserRolePrefix } from '../../etcd/auth.ts';
import type { Grant } from './grants.ts';

/**
 * Identifies the role and the users that etcd has for an EtcdUser. One that gets another name or login method gets
 * another account.
 */
export type UserAccount = Pick<Grant, 'namespace' | 'uid' | 'login' | 'user'>;

/** The name of an EtcdUser's role in etcd. It encodes namespace, UID, login method and user name. */
export const accountRoleName = ({ namespace, uid, login, user }: UserAccount): string =>
  `${etcdUserRolePrefix}${namespace}/${uid}/${login}/${user}`;

/** The account that the name of a role encodes. Undefined for each other role. */
export function parseAccountRole(role: string): UserAccount | undefined {
  if (!role.startsWith(etcdUserRolePrefix)) return undefined;
  const [namespace = '', uid = '', login, ...rest] = role.slice(etcdUserRolePrefix.length).split('/');
  const user = rest.join('/');
  return (login === 'Certificate' || login === 'Password') && user !== '' ? { namespace, uid, login, user } : undefined;
}

/**
 * Names that no EtcdUser can have: the users of the operator, and the common names in the certificates of each cluster.
 * The JSON gateway passes a call without a login on with the certificate of its member, so each client would have the
 * rights of a user named server.
 */
export const reservedUserNames: readonly string[] = ['root', '_operator', 'client', 'server', 'peer'];

/** A password has two names, so that the next one can be in etcd beside it also if nothing else in the name changes. */
export const alternateSuffix = '.alternate';

const withAlternate = ({ login }: UserAccount, name: string): readonly string[] =>
  login === 'Password' ? [name, `${name}${alternateSuffix}`] : [name];

/** The names of a login that has `spec.name`, or that 0.5.0 has created. */
export const exactUsernamesOf = (account: UserAccount): readonly string[] => withAlternate(account, account.user);

/** The name of an account with a part of its UID, which that of another namespace has already. */
export const usernamePrefixOf = ({ user, uid }: UserAccount): string =>
  user.endsWith(`_${uid.slice(0, 5)}`) ? user : `${user}_${uid.slice(-8)}`;

/**
 * The names of the login after so many replacements. etcd cannot revoke a certificate, so a login ends only with its
 * name, and no later EtcdUser or login has that name again.
 */
export const derivedUsernamesOf = (account: UserAccount, replacements: number): readonly string[] =>
  withAlternate(account, `${usernamePrefixOf(account)}${replacements === 0 ? '' : `.${String(replacements)}`}`);

/** The count of replacements in a name of this account: 0 if it has none. Undefined for each other name. */
export function replacementsInUsername(account: UserAccount, name: string): number | undefined {
  if (exactUsernamesOf(account).includes(name)) return 0;
  const count = Number(/^\.(\d+)/.exec(name.slice(usernamePrefixOf(account).length))?.[1] ?? 0);
  return derivedUsernamesOf(account, count).includes(name) ? count : undefined;
}

export const isUsernameOf = (account: UserAccount, name: string): boolean =>
  replacementsInUsername(account, name) !== undefined;

/** The names that nobody else can have while the account exists: the exact ones, and those of its recorded logins. */
export function usernamesOf(account: UserAccount & Pick<Grant, 'given' | 'earlier'>): readonly string[] {
  const { current, previous } = account.given ?? account.earlier ?? {};
  return [...exactUsernamesOf(account), ...[current, previous].flatMap((login) => login?.username ?? [])];
}

/**
 * The most EtcdUsers of a cluster, in all and from one namespace. A ConfigMap holds 1 MiB, and a grant with the longest
 * names has about 1 KiB.
 */
export const maxAccounts = { inCluster: 1000, inNamespace: 250 } as const;

/** The size limit for the EtcdUsers of one namespace: about 2,000 EtcdUsers as kubectl applies them. */
export const maxUserBytes = 8 * 1024 ** 2;

/** Which limit prevents a grant for one more EtcdUser of this namespace. Undefined if none does. */
export function accountLimitReached(
  accounts: readonly Pick<UserAccount, 'namespace'>[],
  namespace: string,
): keyof typeof maxAccounts | undefined {
  if (accounts.length >= maxAccounts.inCluster) return 'inCluster';
  const neighbours = accounts.filter((each) => each.namespace === namespace);
  return neighbours.length >= maxAccounts.inNamespace ? 'inNamespace' : undefined;
}
