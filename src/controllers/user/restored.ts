// The login that a restored EtcdUser continues. Pure.
// Danger avoided: an EtcdUser that was deleted and created again gets its revoked password back. So both its Secret and
// the cluster's grants ConfigMap must have come from a backup.
import { resolveUserAccess } from '../../crd/helpers/access.ts';
import { isUsernameOf } from '../../crd/helpers/accounts.ts';
import type { EtcdUserStatus } from '../../crd/schema/etcduser.ts';
import type { ObservedUser, ObservedUserSecret } from './observed.ts';

/** The part of the status from which the name and the password of a login follow. */
export type RestoredLogin = Required<Pick<EtcdUserStatus, 'originalUID' | 'login' | 'username' | 'replacements'>>;

/** The login in a Secret without an owner, if the cluster had it at the time of the backup, and the status has none. */
export function restoredLoginOf({ user, offer }: ObservedUser, secret: ObservedUserSecret): RestoredLogin | undefined {
  if (user.status?.username !== undefined || !Number.isInteger(secret.replacements)) return undefined;
  const { username = '' } = secret.values;
  const nameWith = (originalUID: string): string =>
    resolveUserAccess({ ...user, status: { observedGeneration: 0, originalUID } }, undefined).user;
  const grant = offer?.restored?.find(
    (each) =>
      each.user === nameWith(each.uid) &&
      isUsernameOf(each, username) &&
      (user.spec.login ?? each.login) === each.login,
  );
  return grant && { originalUID: grant.uid, login: grant.login, username, replacements: secret.replacements };
}
