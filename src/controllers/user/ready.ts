// The message for an EtcdUser whose login works. Pure.
import { formatShortList, quoteIfUnusual } from '../../values/sentence.ts';
import type { ObservedUser } from './observed.ts';
import { clipText, type UserCondition } from './refusals.ts';
import { userSecretNameOf } from './secret.ts';

/**
 * The state of a ready EtcdUser. If its spec names no keys, the message lists its key prefixes: a tenant cannot read
 * them from the cluster.
 */
export function loginWorksState({ user, access }: ObservedUser): UserCondition {
  const prefixes = clipText(formatShortList(access.permissions.map(({ prefix = '' }) => quoteIfUnusual(prefix))), 100);
  const keys = user.spec.permissions === undefined ? ` Use only keys that start with ${prefixes}.` : '';
  // The prefix matters more than the name of the Secret, which the status has in a field too.
  const secret = clipText(userSecretNameOf(user), Math.min(63, 163 - keys.length));
  const message = `Applications can log in with Secret ${secret}.${keys}`;
  return { state: 'ready', reason: 'LoginWorks', message };
}
