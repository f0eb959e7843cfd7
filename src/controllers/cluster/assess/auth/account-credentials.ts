// The etcd users of an account. A replaced login gets another user, and the former one works for an hour, while
// applications load the new one. Pure.
// Danger avoided: a certificate that was replaced, or whose EtcdUser was deleted, finds a user with its name.
import {
  alternateSuffix,
  derivedUsernamesOf,
  exactUsernamesOf,
  replacementsInUsername,
} from '../../../../crd/helpers/accounts.ts';
import {
  loginOverlapMs,
  passwordOfLogin,
  type GrantedState,
  type Login,
  type PasswordGeneration,
} from '../../../../crd/helpers/grants.ts';
import type { AuthChange } from '../../../../etcd/auth.ts';
import { deepEqual } from '../../../../values/deep-equal.ts';
import { isInFuture } from '../../../../values/time.ts';
import { withoutUndefined } from '../../../../values/without-undefined.ts';
import type { EtcdUserFacts } from '../../observed/auth/grants.ts';
import { etcdUserOf, hasAccountRole, ownUsers, conflictingUsersOf, type KnownAccount } from './accounts.ts';

export type AccountChange = AuthChange | { readonly password: PasswordGeneration };

/** The current and the previous login of an account, and how often it was replaced. */
export type RotationState = Omit<GrantedState, 'generation'>;

/** The changes to the etcd users of an EtcdUser's account, and the rotation state that they lead to. */
export interface CredentialPlan {
  readonly changes: readonly AccountChange[];
  /** After the changes. Undefined: the account has no credentials that are known to work. */
  readonly rotation?: RotationState;
}

export interface CredentialContext {
  readonly now: number;
  /** The account can get new users. */
  readonly isOpen: boolean;
  /** The UID of the Secret that passwords are derived from. Undefined while the operator cannot set passwords. */
  readonly seed: string | undefined;
  /** The credentials that the grants ConfigMap records for this etcd cluster. */
  readonly given: GrantedState | undefined;
  /** The latest recorded credentials, also from before a restore. */
  readonly last: GrantedState | undefined;
}

/** Plans the users of an account. One that has been replaced goes also while the current one cannot be created. */
export function planCredentials(account: KnownAccount, context: CredentialContext): CredentialPlan {
  const { isOpen, seed, given } = context;
  const isSet = (login: Login) =>
    hasAccountRole(account, login.username) &&
    (passwordOfLogin(login) === undefined || [given?.current, given?.previous].some((each) => deepEqual(each, login)));
  const works = (login: Login): boolean =>
    !conflictingUsersOf(account).includes(login.username) &&
    (isSet(login) || (isOfSeed(login, seed) && (isOpen || hasAccountRole(account, login.username))));
  const wanted = wantedRotationState(account, context);
  if (wanted === undefined) {
    const shown = etcdUserOf(account)?.username;
    return { changes: shown === undefined ? [] : removeUsersExcept(account, [{ username: shown }]) };
  }
  const { replacements, current, previous } = wanted;
  if (!works(current)) return { changes: removeUsersExcept(account, [current, previous]) };
  const kept = previous !== undefined && works(previous) ? [current, previous] : [current];
  const setting = kept.filter((login) => !isSet(login)).flatMap((login) => createLogin(account, login));
  return {
    changes: [...setting, ...removeUsersExcept(account, kept)],
    rotation: kept.length > 1 ? wanted : { replacements, current },
  };
}

/** Whether the login needs no seed, or follows from this one. */
const isOfSeed = (login: Login, seed: string | undefined): boolean => !('seed' in login) || login.seed === seed;

/**
 * The role comes after the password, so a user with the role never has the random password that it starts with. A user
 * with a certificate gets no password: etcd needs about 60 ms for one, and 3.4 applies no write meanwhile.
 */
function createLogin(account: KnownAccount, login: Login): readonly AccountChange[] {
  const { username: user } = login;
  const password = passwordOfLogin(login);
  const added: AuthChange = {
    entry: password === undefined ? { kind: 'User', user, hasNoPassword: true } : { kind: 'User', user },
    isWanted: true,
  };
  const granted: AuthChange = { entry: { kind: 'UserRole', user, role: account.role }, isWanted: true };
  return [
    ...(ownUsers(account).includes(user) ? [] : [added]),
    ...(password === undefined ? [] : [{ password }]),
    ...(hasAccountRole(account, user) ? [] : [granted]),
  ];
}

const removeUsersExcept = (account: KnownAccount, kept: readonly (Login | undefined)[]): readonly AuthChange[] =>
  ownUsers(account)
    .filter((user) => !kept.some((login) => login?.username === user))
    .map((user) => ({ entry: { kind: 'User', user }, isWanted: false }));

/** What the logins of an account follow from. `seed`: only for the login `Password`. */
interface LoginSource {
  readonly account: KnownAccount;
  readonly etcdUser: EtcdUserFacts;
  readonly seed: string | undefined;
}

/** The logins that an account should have now, after an ended overlap or a requested rotation. */
function wantedRotationState(account: KnownAccount, context: CredentialContext): RotationState | undefined {
  const { now, isOpen, given, last } = context;
  const etcdUser = etcdUserOf(account);
  const running = last && applyOverlap(last, etcdUser, now);
  const seed = account.login === 'Password' ? context.seed : undefined;
  const canTurn = isOpen && conflictingUsersOf(account).length === 0;
  if (!canTurn || etcdUser === undefined || (account.login === 'Password' && seed === undefined)) return running;
  const source = { account, etcdUser, seed };
  if (running === undefined) return rotateIfRequested(source, unrecordedState(source));
  return rotateIfRequested(source, given === undefined && seed !== undefined ? withSeed(running, seed) : running);
}

/** A restored seed has another UID and the same content. Without a rotation, the password in the Secret works again. */
function withSeed(rotation: RotationState, seed: string): RotationState {
  const { current, previous } = rotation;
  if (isOfSeed(current, seed)) return rotation;
  return withoutUndefined<RotationState>({
    ...rotation,
    current: { ...current, seed },
    previous: previous && { ...previous, seed },
  });
}

const usernamesFor = ({ account, etcdUser }: LoginSource, replacements: number): readonly string[] =>
  etcdUser.hasExactName === true ? exactUsernamesOf(account) : derivedUsernamesOf(account, replacements);

/**
 * The number of a password (`turn`) follows from the EtcdUser. So even without the grants ConfigMap, the user in the
 * Secret gets the same password again, and a replaced password never returns.
 */
function loginWith({ account, seed }: LoginSource, username: string, replacements: number): Login {
  const isSecond = username !== account.user && username.endsWith(alternateSuffix);
  return seed === undefined ? { username } : { username, turn: 2 * replacements + Number(isSecond), seed };
}

/**
 * The login of an account without a record: a new one, or one whose grants ConfigMap is lost. The status only chooses
 * among the users that etcd has for this account, and the names that it would get anyway. Otherwise a status could bring
 * back the name of a deleted EtcdUser.
 */
function unrecordedState(source: LoginSource): RotationState {
  const { account, etcdUser } = source;
  const countIn = (name: string) => replacementsInUsername(account, name) ?? 0;
  const inEtcd = ownUsers(account).filter((user) => hasAccountRole(account, user));
  const shown = etcdUser.username ?? inEtcd.toSorted((a, b) => countIn(b) - countIn(a))[0] ?? '';
  const replacements = Math.max(etcdUser.shownReplacements ?? etcdUser.replacements, countIn(shown));
  const names = usernamesFor(source, replacements);
  const username = [...inEtcd, ...names].includes(shown) ? shown : (names[0] ?? '');
  return { replacements, current: loginWith(source, username, replacements) };
}

/** Whether an EtcdUser's Secret already has the current login, judged by its user name. */
const isCurrentInSecret = ({ current }: RotationState, etcdUser: EtcdUserFacts | undefined): boolean =>
  etcdUser?.username === current.username;

/** Drops the previous login after the overlap of a rotation. That hour begins when the Secret has the new user. */
function applyOverlap(last: GrantedState, etcdUser: EtcdUserFacts | undefined, now: number): RotationState {
  const { generation: _, ...rotation } = last;
  if (rotation.previous === undefined || !isCurrentInSecret(rotation, etcdUser)) return rotation;
  const { previous: __, shownAt = now, ...alone } = rotation;
  return now - shownAt >= loginOverlapMs ? alone : { ...rotation, shownAt: isInFuture(shownAt, now) ? now : shownAt };
}

/** Goes on to the next login: on request, after a change of the seed Secret, or when `spec.name` is added. */
function rotateIfRequested(source: LoginSource, rotation: RotationState): RotationState {
  const { etcdUser, seed } = source;
  const { current, previous } = rotation;
  const replacements = Math.max(etcdUser.replacements, rotation.replacements);
  const names = usernamesFor(source, replacements);
  const lacksExactName = etcdUser.hasExactName === true && !names.includes(current.username);
  if (replacements === rotation.replacements && isOfSeed(current, seed) && !lacksExactName) return rotation;
  const isAwaited = previous !== undefined && !isCurrentInSecret(rotation, etcdUser);
  // The Secret still has the previous user. Without its seed, the newer password can never get there.
  if (isAwaited && isOfSeed(current, seed)) return rotation;
  const inSecret = isAwaited ? previous : current;
  const username = names.find((name) => name !== inSecret.username);
  // A certificate with `spec.name` has no other name.
  if (username === undefined) return { ...rotation, replacements };
  return { replacements, current: loginWith(source, username, replacements), previous: inSecret };
}
