// The etcd users of an account. With a password, two users alternate, so the old password works while applications load the new one. Pure.
import { usernamesOf } from '../../../../crd/helpers/accounts.ts';
import { overlapMs, type Given, type Turn } from '../../../../crd/helpers/grants.ts';
import type { AuthChange } from '../../../../etcd/auth.ts';
import { same } from '../../../../values/same.ts';
import { withoutUndefined } from '../../../../values/without-undefined.ts';
import type { AskingUser } from '../../observed/auth/grants.ts';
import { askerOf, hasRole, ownUsers, strangersOf, type KnownAccount } from './accounts.ts';

/** A change of etcd's users or roles, or the setting of a password. */
export type AccountChange = AuthChange | { readonly password: Turn };

/** The current and the former password of an account, and how often it was replaced. */
export type Turns = Omit<Given, 'generation'>;

/** The changes to the users of an account, and the rotation state that they lead to. */
export interface Logins {
  readonly changes: readonly AccountChange[];
  /** After the changes. Undefined: the account has no credentials that are known to work. */
  readonly turns?: Turns;
}

/** What decides which credentials an account can get now. */
export interface Circumstances {
  readonly now: number;
  /** The account can get new users. */
  readonly isOpen: boolean;
  /** The UID of the seed, if the operator can set passwords now. */
  readonly seed: string | undefined;
  /** As noted about this etcd cluster. */
  readonly given: Given | undefined;
  /** As noted last, about any etcd cluster. */
  readonly last: Given | undefined;
}

export const loginsOf = (account: KnownAccount, given: Circumstances): Logins =>
  account.login === 'Certificate' ? byCertificate(account, given) : byPassword(account, given);

/** Plans the user of an account with a client certificate. It gets no password: etcd needs about 60 ms for one, and 3.4 applies no write meanwhile. */
function byCertificate(account: KnownAccount, { isOpen, last }: Circumstances): Logins {
  const { user } = account;
  if (!isOpen && !hasRole(account, user)) return { changes: [] };
  const replacements = askerOf(account)?.replacements ?? last?.replacements ?? 0;
  const added: AuthChange = { entry: { kind: 'User', user, hasNoPassword: true }, isWanted: true };
  return { changes: [...ifMissing(account, user, added), ...grant(account, user)], turns: { replacements } };
}

const ifMissing = (account: KnownAccount, user: string, added: AuthChange): readonly AuthChange[] =>
  ownUsers(account).includes(user) ? [] : [added];

const grant = (account: KnownAccount, user: string): readonly AuthChange[] =>
  hasRole(account, user) ? [] : [{ entry: { kind: 'UserRole', user, role: account.role }, isWanted: true }];

/**
 * Plans the users of an account with a password. The role comes after the password. So a user with the role never has the random password that it starts
 * with.
 */
function byPassword(account: KnownAccount, circumstances: Circumstances): Logins {
  const { isOpen, seed, given } = circumstances;
  const isSet = (turn: Turn) =>
    hasRole(account, turn.username) && [given?.password, given?.former].some((each) => same(each, turn));
  const works = (turn: Turn | undefined): turn is Turn =>
    turn !== undefined &&
    !strangersOf(account).includes(turn.username) &&
    (isSet(turn) || (turn.seed === seed && (isOpen || hasRole(account, turn.username))));
  const wanted = turnsOf(account, circumstances);
  if (wanted === undefined || !works(wanted.password)) return { changes: [] };
  const { replacements, password, former } = wanted;
  const kept = [password, former].filter(works);
  const setting = kept
    .filter((turn) => !isSet(turn))
    .flatMap((turn) => [
      ...ifMissing(account, turn.username, { entry: { kind: 'User', user: turn.username }, isWanted: true }),
      { password: turn },
      ...grant(account, turn.username),
    ]);
  const over = ownUsers(account).filter((user) => !kept.some(({ username }) => username === user));
  return {
    changes: [...setting, ...over.map((user): AuthChange => ({ entry: { kind: 'User', user }, isWanted: false }))],
    turns: works(former) ? wanted : { replacements, password },
  };
}

function turnsOf(account: KnownAccount, { now, isOpen, seed, last }: Circumstances): Turns | undefined {
  const asker = askerOf(account);
  const running = last && withOverlap(last, asker, now);
  const canTurn = isOpen && strangersOf(account).length === 0;
  return canTurn && asker !== undefined && seed !== undefined ? turned(account, asker, seed, running) : running;
}

/** Whether the Secret of the application already has the current user. */
const isShown = ({ password }: Turns, asker: AskingUser | undefined): boolean =>
  asker?.username !== undefined && asker.username === password?.username;

/** Drops the former password after the overlap. That hour begins when the Secret has the new user. */
function withOverlap(last: Given, asker: AskingUser | undefined, now: number): Turns {
  const { generation: _, ...turns } = last;
  if (turns.former === undefined || !isShown(turns, asker)) return turns;
  const { former: __, shownAt = now, ...alone } = turns;
  return now - shownAt >= overlapMs ? alone : { ...turns, shownAt };
}

/**
 * Moves to the other user and a new password, if the EtcdUser requests that or the seed has changed. The number of a password (`turn`) follows from the
 * EtcdUser. So without notes, the user in the Secret gets the same password again, and a replaced password never returns.
 */
function turned(account: KnownAccount, asker: AskingUser, seed: string, turns: Turns | undefined): Turns {
  const { replacements } = asker;
  const names = usernamesOf(account);
  const on = (side: number): Turn => ({ username: names[side] ?? '', turn: 2 * replacements + side, seed });
  if (turns?.password === undefined) return { replacements, password: on(asker.username === names[1] ? 1 : 0) };
  const { password, former } = turns;
  const isSameSeed = password.seed === seed;
  if (isSameSeed && replacements <= turns.replacements) return turns;
  if (former === undefined || isShown(turns, asker))
    return { replacements, password: on(1 - (password.turn % 2)), former: password };
  // The Secret still has the former user. Without its seed, the newer password can never get there.
  return isSameSeed ? turns : withoutUndefined<Turns>({ replacements, password: on(password.turn % 2), former });
}
