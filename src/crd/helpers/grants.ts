// The grants of a cluster: a ConfigMap that records its EtcdUsers. The rule of the cluster writes it, and the
// controller of EtcdUsers reads it. Pure.
import type { ConfigMap } from '../../kube/objects.ts';
import { tryParseJSON } from '../../values/json.ts';
import { isRecord } from '../../values/deep-equal.ts';
import { withoutUndefined } from '../../values/without-undefined.ts';
import type { LoginMethod } from '../schema/etcduser.ts';

export const grantsConfigMapName = (cluster: string): string => `${cluster}-grants`;

/** The key of the ConfigMap, with `Grants` as JSON. */
export const grantsKey = 'grants';

export interface Grants {
  /** The etcd cluster that has these users. After a restore it is another one, and `given` says nothing about it. */
  readonly clusterID: string;
  readonly grants: readonly Grant[];
}

/** The record of one EtcdUser. Written before etcd has anything of it, and kept until etcd has nothing of it. */
export interface Grant {
  /** The UID of the EtcdUser. */
  readonly uid: string;
  readonly namespace: string;
  readonly name: string;
  /** The name of the account, as `UserAccess.user` has it. */
  readonly user: string;
  readonly login: LoginMethod;
  /** etcd or the spec of the cluster has another user with this name. The EtcdUser has got nothing. */
  readonly taken?: string;
  /** Written once etcd has the user with its permissions, and authentication is on. */
  readonly given?: GrantedState;
  /**
   * What was given before a restore, or before authentication was turned off. The rule creates the same logins again.
   */
  readonly earlier?: GrantedState;
}

/** What etcd has been given for an EtcdUser: which generation of its spec, and which logins. */
export interface GrantedState {
  /** The generation of the EtcdUser. */
  readonly generation: number;
  /** `status.replacements` of the EtcdUser, as far as the rule has followed it. */
  readonly replacements: number;
  /** The login for the Secret. */
  readonly current: Login;
  /** The replaced login, which still works. */
  readonly previous?: Login;
  /** Since when the status of the EtcdUser has the newer user; milliseconds since the epoch. */
  readonly shownAt?: number;
}

/** How long an EtcdUser's previous login still works after its Secret has got the new one. */
export const loginOverlapMs = 3_600_000;

/** A user in etcd. One without a password logs in with a certificate that has its name. */
export type Login = { readonly username: string } | PasswordGeneration;

export const passwordOfLogin = (login: Login | undefined): PasswordGeneration | undefined =>
  login !== undefined && 'seed' in login ? login : undefined;

/** The user name of one password, and the inputs from which the password is derived. */
export interface PasswordGeneration {
  readonly username: string;
  /** Twice the number of replacements, and one more for the second user. */
  readonly turn: number;
  /** The UID of the Secret with the seed. */
  readonly seed: string;
}

/**
 * The Secret from which all passwords of EtcdUsers are derived. So etcd has a password before the application sees it,
 * and again after a restore.
 */
export const passwordSeedSecretName = (cluster: string): string => `${cluster}-password-seed`;
export const passwordSeedKey = 'seed';

/** Parses the ConfigMap. A damaged one gives no grants, and an empty cluster ID. */
export function readGrants({ data }: ConfigMap): Grants {
  const parsed = tryParseJSON(data?.[grantsKey]);
  if (!areGrants(parsed)) return { clusterID: '', grants: [] };
  const grants = parsed.grants.map((grant) =>
    withoutUndefined<Grant>({ ...grant, given: stateOf(grant, grant.given), earlier: stateOf(grant, grant.earlier) }),
  );
  return { clusterID: parsed.clusterID, grants };
}

/**
 * 0.5.0 stores passwords as `password` and `former`, and no login for a certificate, which has the name of its account.
 * After a rollback, it ignores `current` and `previous`, whose names it would not find in etcd.
 */
type StoredState = Omit<GrantedState, 'current'> & Partial<Record<'current' | 'password' | 'former', Login>>;
type StoredGrant = Omit<Grant, 'given' | 'earlier'> & Partial<Record<'given' | 'earlier', StoredState>>;

function stateOf({ user, login }: StoredGrant, stored: StoredState | undefined): GrantedState | undefined {
  if (stored === undefined) return undefined;
  const { password, former, ...state } = stored;
  const current = password ?? state.current ?? (login === 'Certificate' ? { username: user } : undefined);
  return current && withoutUndefined<GrantedState>({ ...state, current, previous: password ? former : state.previous });
}

/** A parsed JSON object whose fields are not validated yet. */
type Fields = Record<string, unknown>;

/** Whether parsed JSON is an object in which all these fields have this primitive type. */
const hasFieldsOfType = (value: unknown, type: 'string' | 'number', ...fields: readonly string[]): value is Fields =>
  isRecord(value) && fields.every((field) => typeof value[field] === type);

const areGrants = (value: unknown): value is { clusterID: string; grants: StoredGrant[] } =>
  hasFieldsOfType(value, 'string', 'clusterID') && Array.isArray(value['grants']) && value['grants'].every(isGrant);

const isGrant = (value: unknown): value is StoredGrant =>
  hasFieldsOfType(value, 'string', 'uid', 'namespace', 'name', 'user') &&
  (value['login'] === 'Certificate' || value['login'] === 'Password') &&
  [value['given'], value['earlier']].every((given) => given === undefined || isGrantedState(given));

const isGrantedState = (value: unknown): boolean =>
  hasFieldsOfType(value, 'number', 'generation', 'replacements') &&
  ['undefined', 'number'].includes(typeof value['shownAt']) &&
  ['current', 'previous', 'password', 'former'].every((field) => value[field] === undefined || isLogin(value[field]));

const isLogin = (value: unknown): boolean =>
  hasFieldsOfType(value, 'string', 'username') &&
  (!('seed' in value) || (hasFieldsOfType(value, 'string', 'seed') && hasFieldsOfType(value, 'number', 'turn')));
