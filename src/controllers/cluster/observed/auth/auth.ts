// Authentication in etcd, the passwords that Secrets have, and what the operator has recorded about both. Pure.
// Passwords never get in here: only which Secret has one, in which version, and what is odd about it.
import type { EtcdClusterSpec } from '../../../../crd/schema/etcdcluster.ts';
import type { AuthEntry } from '../../../../etcd/auth.ts';
import type { ConfigMap, Secret } from '../../../../kube/objects.ts';
import { decodePassword, type PasswordFlaw } from '../../../../values/password.ts';
import { isRecord } from '../../../../values/deep-equal.ts';
import { authConfigMapName, type ClusterName } from '../../desired/names.ts';

export type PasswordSecret = NonNullable<NonNullable<EtcdClusterSpec['auth']>['rootPasswordSecret']>;

/** The users and roles in etcd, and the state of the Secrets with their passwords. */
export interface AuthFacts {
  /** When etcd answered; milliseconds since the epoch. */
  readonly at: number;
  /** What exists of the users and roles that the spec or the auth ConfigMap names. */
  readonly entries: readonly AuthEntry[];
  /**
   * By Secret and key, see `nameOfPassword`: the version of the Secret. Empty if the Secret has no password there.
   * Absent if there is no Secret.
   */
  readonly passwords: Readonly<Record<string, string>>;
  /** By Secret and key, too. */
  readonly flaws?: Readonly<Record<string, readonly PasswordFlaw[]>>;
  /** By Secret and key: the likely cause, should the password be refused. */
  readonly hints?: Readonly<Record<string, string>>;
}

/** The operator's record of the users, roles and passwords that it has set. etcd does not show that. */
export interface AuthRecord {
  /** The etcd cluster that this record is about. */
  readonly clusterID: string;
  /**
   * The managed entries: those that the spec has listed, and authentication if the operator has turned it on. The
   * operator removes no others.
   */
  readonly made: readonly AuthEntry[];
  /** Entries that the operator has removed. A snapshot can bring them back. */
  readonly former?: readonly AuthEntry[];
  /** By user: the version of the Secret whose password the operator has set last. */
  readonly passwords: Readonly<Record<string, string>>;
  /**
   * Users whose password in etcd lacks the Secret's final line break. Their applications rely on that, so it stays so
   * while the Secret has one.
   */
  readonly trimmed?: readonly string[];
  /** When the operator turned authentication on while clients were connected; milliseconds since the epoch. */
  readonly switchedAt?: number;
  /**
   * The operator has a user of its own: the version of the Secret whose password it has set. Empty: the password must
   * be set.
   */
  readonly operator?: string;
}

/**
 * The operator's record of the etcd users, roles and passwords that it has set, with the UID and owners of the
 * ConfigMap that stores it.
 */
export interface StoredAuthRecord extends AuthRecord {
  /** The UID of the ConfigMap. */
  readonly uid: string;
  /** The UIDs of its owners. */
  readonly owners: readonly string[];
}

/**
 * The version of the Secret whose password was last set for this user. Own properties only: a user can have the name
 * `constructor`.
 */
export const recordedPasswordVersion = ({ passwords }: AuthRecord, user: string): string | undefined =>
  Object.hasOwn(passwords, user) ? passwords[user] : undefined;

/** The value of a key of a Secret, in base64. */
export const secretValue = ({ data = {} }: Secret, key: string): string | undefined =>
  Object.hasOwn(data, key) ? data[key] : undefined;

/** Identifies a password by its Secret, as `name/key`. */
export const nameOfPassword = ({ name, key }: PasswordSecret): string => `${name}/${key}`;

/**
 * Identifies a password by UID and resourceVersion of its Secret, so it changes with each write. Empty without a
 * password. A digest would help to guess the password.
 */
export const passwordVersion = (secret: Secret, key: string): string =>
  decodePassword(secretValue(secret, key) ?? '') === undefined
    ? ''
    : `${secret.metadata?.uid ?? ''}/${secret.metadata?.resourceVersion ?? ''}`;

export const authRecordKey = 'notes';

/**
 * Reads from its ConfigMap the operator's record of the etcd users, roles and passwords that it has set. A damaged
 * record counts as empty.
 */
export function findAuthRecord({ name }: ClusterName, configMaps: readonly ConfigMap[]): StoredAuthRecord | undefined {
  const found = configMaps.find(({ metadata }) => metadata?.name === authConfigMapName(name));
  if (found === undefined) return undefined;
  const notes = parseAuthRecord(found.data?.[authRecordKey] ?? '');
  const { uid = '', ownerReferences = [] } = found.metadata ?? {};
  const owners = ownerReferences.map((owner) => owner.uid);
  return { ...(notes ?? { clusterID: '', made: [], passwords: {} }), uid, owners };
}

/** Undefined if somebody has damaged the JSON. */
function parseAuthRecord(text: string): AuthRecord | undefined {
  try {
    const notes: unknown = JSON.parse(text);
    return isAuthRecord(notes) ? notes : undefined;
  } catch {
    return undefined;
  }
}

const isAuthRecord = (value: unknown): value is AuthRecord =>
  isRecord(value) &&
  typeof value['clusterID'] === 'string' &&
  Array.isArray(value['made']) &&
  isRecord(value['passwords']);
