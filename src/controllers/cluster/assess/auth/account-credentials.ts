// The etcd users of an account. With a password, two users alternate, so the old password works while applications load the new one. Pure.
import { usernamesOf } from '../../../../crd/helpers/accounts.ts';
import { passwordOverlapMs, type GrantedState, type PasswordGeneration } from '../../../../crd/helpers/grants.ts';
import type { AuthChange } from '../../../../etcd/auth.ts';
import { deepEqual } from '../../../../values/same.ts';
import { withoutUndefined } from '../../../../values/without-undefined.ts';
import type { EtcdUserFacts } from '../../observed/auth/grants.ts';
import { etcdUserOf, hasAccountRole, ownUsers, conflictingUsersOf, type KnownAccount } from './accounts.ts';

/** A change of etcd's users or roles, or the setting of a password. */
export type AccountChange = AuthChange | { readonly password: PasswordGeneration };

/** The current and the former password of an account, and how often it was replaced. */
export type RotationState = Omit<GrantedState, 'generation'>;

/** The changes to the users of an account, and the rotation state that they lead to. */
export interface CredentialPlan {
  readonly changes: readonly AccountChange[];
  /** After the changes. Undefined: the account has no credentials that are known to work. */
  readonly turns?: RotationState;
}

/** What decides which credentials an account can get now. */
export interface CredentialContext {
  readonly now: number;
  /** The account can get new users. */
  readonly isOpen: boolean;
  /** The UID of the seed, if the operator can set passwords now. */
  readonly seed: string | undefined;
  /** As noted about this etcd cluster. */
  readonly given: GrantedState | undefined;
  /** As noted last, about any etcd cluster. */
  readonly last: GrantedState | undefined;
}

/** Plans the changes to the etcd users of an EtcdUser's account, for login by certificate or by password. */
export const planCredentials = (account: KnownAccount, given: CredentialContext): CredentialPlan =>
  account.login === 'Certificate' ? planCertificateUser(account, given) : planPasswordUsers(account, given);

/** Plans the user of an account with a client certificate. It gets no password: etcd needs about 60 ms for one, and 3.4 applies no write meanwhile. */
function planCertificateUser(account: KnownAccount, { isOpen, last }: CredentialContext): CredentialPlan {
  const { user } = account;
  if (!isOpen && !hasAccountRole(account, user)) return { changes: [] };
  const replacements = etcdUserOf(account)?.replacements ?? last?.replacements ?? 0;
  const added: AuthChange = { entry: { kind: 'User', user, hasNoPassword: true }, isWanted: true };
  return {
    changes: [...addUserIfMissing(account, user, added), ...grantRoleIfMissing(account, user)],
    turns: { replacements },
  };
}

/** The change that creates this etcd user, unless the account has it already. */
const addUserIfMissing = (account: KnownAccount, user: string, added: AuthChange): readonly AuthChange[] =>
  ownUsers(account).includes(user) ? [] : [added];

/** The change that grants the account's role to this etcd user, unless it has the role already. */
const grantRoleIfMissing = (account: KnownAccount, user: string): readonly AuthChange[] =>
  hasAccountRole(account, user) ? [] : [{ entry: { kind: 'UserRole', user, role: account.role }, isWanted: true }];

/**
 * Plans the users of an account with a password. The role comes after the password. So a user with the role never has the random password that it starts
 * with.
 */
function planPasswordUsers(account: KnownAccount, circumstances: CredentialContext): CredentialPlan {
  const { isOpen, seed, given } = circumstances;
  const isSet = (turn: PasswordGeneration) =>
    hasAccountRole(account, turn.username) && [given?.password, given?.former].some((each) => deepEqual(each, turn));
  const works = (turn: PasswordGeneration | undefined): turn is PasswordGeneration =>
    turn !== undefined &&
    !conflictingUsersOf(account).includes(turn.username) &&
    (isSet(turn) || (turn.seed === seed && (isOpen || hasAccountRole(account, turn.username))));
  const wanted = wantedRotationState(account, circumstances);
  if (wanted === undefined || !works(wanted.password)) return { changes: [] };
  const { replacements, password, former } = wanted;
  const kept = [password, former].filter(works);
  const setting = kept
    .filter((turn) => !isSet(turn))
    .flatMap((turn) => [
      ...addUserIfMissing(account, turn.username, { entry: { kind: 'User', user: turn.username }, isWanted: true }),
      { password: turn },
      ...grantRoleIfMissing(account, turn.username),
    ]);
  const over = ownUsers(account).filter((user) => !kept.some(({ username }) => username === user));
  return {
    changes: [...setting, ...over.map((user): AuthChange => ({ entry: { kind: 'User', user }, isWanted: false }))],
    turns: works(former) ? wanted : { replacements, password },
  };
}

/** The current and former password that an account should have now, after an ended overlap or a requested rotation. */
function wantedRotationState(
  account: KnownAccount,
  { now, isOpen, seed, last }: CredentialContext,
): RotationState | undefined {
  const asker = etcdUserOf(account);
  const running = last && applyOverlap(last, asker, now);
  const canTurn = isOpen && conflictingUsersOf(account).length === 0;
  return canTurn && asker !== undefined && seed !== undefined
    ? rotateIfRequested(account, asker, seed, running)
    : running;
}

/** Whether the Secret of the application already has the current user. */
const isPasswordInSecret = ({ password }: RotationState, asker: EtcdUserFacts | undefined): boolean =>
  asker?.username !== undefined && asker.username === password?.username;

/** Drops the former password after the overlap. That hour begins when the Secret has the new user. */
function applyOverlap(last: GrantedState, asker: EtcdUserFacts | undefined, now: number): RotationState {
  const { generation: _, ...turns } = last;
  if (turns.former === undefined || !isPasswordInSecret(turns, asker)) return turns;
  const { former: __, shownAt = now, ...alone } = turns;
  return now - shownAt >= passwordOverlapMs ? alone : { ...turns, shownAt };
}

/**
 * Moves to the other user and a new password, if the EtcdUser requests that or the seed has changed. The number of a password (`turn`) follows from the
 * EtcdUser. So without notes, the user in the Secret gets the same password again, and a replaced password never returns.
 */
function rotateIfRequested(
  account: KnownAccount,
  asker: EtcdUserFacts,
  seed: string,
  turns: RotationState | undefined,
): RotationState {
  const { replacements } = asker;
  const names = usernamesOf(account);
  const on = (side: number): PasswordGeneration => ({
    username: names[side] ?? '',
    turn: 2 * replacements + side,
    seed,
  });
  if (turns?.password === undefined) return { replacements, password: on(asker.username === names[1] ? 1 : 0) };
  const { password, former } = turns;
  const isSameSeed = password.seed === seed;
  if (isSameSeed && replacements <= turns.replacements) return turns;
  if (former === undefined || isPasswordInSecret(turns, asker))
    return { replacements, password: on(1 - (password.turn % 2)), former: password };
  // The Secret still has the former user. Without its seed, the newer password can never get there.
  return isSameSeed
    ? turns
    : withoutUndefined<RotationState>({ replacements, password: on(password.turn % 2), former });
}
