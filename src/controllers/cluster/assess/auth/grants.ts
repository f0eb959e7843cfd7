// What to do about each account of an EtcdUser: the changes in etcd, and its note before and after them. Pure.
import { usernamesOf } from '../../../../crd/helpers/accounts.ts';
import type { Given, Grant } from '../../../../crd/helpers/grants.ts';
import { oncePerObject } from '../../../../values/memo.ts';
import { withoutUndefined } from '../../../../values/without-undefined.ts';
import type { GrantFacts } from '../../observed/auth/grants.ts';
import { loginsOf, type AccountChange } from './account-logins.ts';
import { permissionChanges, permissionsAllowed, permissionsFound, permissionsKept } from './account-permissions.ts';
import {
  accountsOf,
  askerOf,
  hasRole,
  isRoleFound,
  ownUsers,
  rolesOf,
  strangersOf,
  type KnownAccount,
  type Seen,
} from './accounts.ts';
import { isAuthOn, isBetween34And35 } from './auth.ts';
import { latchedClusterID } from '../identity.ts';
import { isHealthy, isVoter } from '../members.ts';
import { currentTLS } from '../tls.ts';

/** The changes to one account in etcd, and its note before and after them. */
export interface Work {
  readonly account: KnownAccount;
  readonly changes: readonly AccountChange[];
  /** Undefined: the account has no note. */
  readonly before: Grant | undefined;
  readonly after: Grant | undefined;
}

/** The voter to send calls about users to: a healthy one, with https if there is one. */
export function viaOf({ members }: Seen): { readonly name: string; readonly isSecure: boolean } | undefined {
  const serving = members
    .filter((m) => isVoter(m) && isHealthy(m))
    .map((m) => ({ name: m.name, isSecure: currentTLS(m).client !== 'Off' }));
  return serving.find(({ isSecure }) => isSecure) ?? serving[0];
}

/** The targets of the steps that concern no single account. */
export const targets = { notes: 'notes', seed: 'seed' } as const;

const restMs = 30_000;

/** Whether a step with this target was refused recently. It then waits, so that the others go on. */
export const isResting = ({ earlier, now }: Seen, target: string): boolean =>
  earlier?.refusedAside?.some((each) => each.target === target && now - each.at < restMs) === true;

/** The work for each known account, in the order of their rights to a name. */
export const workOf: (o: Seen) => readonly Work[] = oncePerObject((o) => {
  const accounts = accountsOf(o);
  const holders = new Map<string, KnownAccount>();
  const chances = chancesOf(o);
  return accounts.map((account): Work => {
    const names = usernamesOf(account);
    const [rival] = names.flatMap((name) => {
      const holder = holders.get(name);
      return holder === undefined ? [] : [{ name, isLeaving: isLeaving(o, holder) }];
    });
    const work = workFor(o, account, rival, chances);
    if (rival === undefined && work.before?.taken === undefined) for (const name of names) holders.set(name, account);
    return work;
  });
});

/** An account before this one has this name. */
interface Rival {
  readonly name: string;
  readonly isLeaving: boolean;
}

function workFor(o: Seen, account: KnownAccount, rival: Rival | undefined, chances: Chances): Work {
  const before = carried(account, chances);
  if (isLeaving(o, account)) return { account, changes: removal(account), before, after: undefined };
  if (account.found === undefined || rival?.isLeaving === true) return { account, changes: [], before, after: before };
  const taken = rival?.name ?? takenName(o, account);
  if (taken === undefined) return upkeep(o, account, chances);
  const refused = noteOf(account, { taken });
  return { account, changes: removal(account), before: refused, after: refused };
}

/** Whether the account is to be removed: its EtcdUser is gone, or nothing is left of its permissions. */
function isLeaving(o: Seen, account: KnownAccount): boolean {
  const { asker, found } = account;
  if (found === undefined || !isRestricted(account)) return false;
  // An EtcdUser that the operator cannot read has possibly only begun.
  const isEmpty = asker === 'unknown' && permissionsFound(account).length === 0;
  return (isEmpty ? permissionsAllowed(o, account) : permissionsKept(o, account)).length === 0;
}

/** The EtcdUser is gone, unknown or refused, so the account gets nothing new. */
const isRestricted = ({ asker }: KnownAccount): boolean =>
  typeof asker === 'string' || asker.access.refusal !== undefined;

/** A user name of the account that the spec or somebody else has taken. An account that works keeps its names. */
function takenName({ cluster }: Seen, account: KnownAccount): string | undefined {
  const names = usernamesOf(account);
  if (ownUsers(account).some((user) => hasRole(account, user))) return undefined;
  const isFirst = account.isInEtcd || isNoted(account);
  const ofSpec = isFirst ? [] : (cluster.spec.auth?.users ?? []).map(({ name }) => name);
  return names.find((name) => [...ofSpec, ...strangersOf(account)].includes(name));
}

/** The account has a note, which records no name conflict. */
const isNoted = ({ note }: KnownAccount): boolean => note !== undefined && note.taken === undefined;

const removal = (account: KnownAccount): readonly AccountChange[] => [
  ...ownUsers(account).map((user) => ({ entry: { kind: 'User', user }, isWanted: false }) as const),
  ...(isRoleFound(account) ? [{ entry: { kind: 'Role', role: account.role }, isWanted: false } as const] : []),
];

/** What the state of the cluster allows for all accounts. */
interface Chances {
  /** Authentication is on. Without authentication, each certificate opens everything. */
  readonly isOn: boolean;
  /** What the notes call given is true of this etcd cluster. */
  readonly areNotesTrue: boolean;
  readonly canAddUsers: boolean;
  readonly seed: string | undefined;
}

function chancesOf(o: Seen): Chances {
  const { notes, seed } = o.grants ?? {};
  const isOn = isAuthOn(o);
  const canAddUsers = isOn && viaOf(o)?.isSecure === true && !isBetween34And35(o);
  // Only the notes say that a password is set.
  const canSet = canAddUsers && !isResting(o, targets.notes);
  return {
    isOn,
    areNotesTrue: isOn && notes?.clusterID === latchedClusterID(o),
    canAddUsers,
    seed: canSet ? usable(seed) : undefined,
  };
}

const usable = (seed: GrantFacts['seed']): string | undefined =>
  typeof seed === 'object' && seed.isUsable ? seed.uid : undefined;

const getsMore = (o: Seen, account: KnownAccount): boolean =>
  isNoted(account) && !isRestricted(account) && !isEnding(o, account);

/** The work for an account that stays: its role, permissions and users. */
function upkeep(o: Seen, account: KnownAccount, chances: Chances): Work {
  const { given, last } = givenOf(account, chances);
  const isGranting = chances.isOn && getsMore(o, account);
  const isOpen = isGranting && chances.canAddUsers;
  const { changes, turns } = loginsOf(account, { now: o.now, isOpen, seed: chances.seed, given, last });
  const isWhole = isGranting && turns !== undefined;
  const generation = (isWhole ? askerOf(account) : last)?.generation;
  const next = turns === undefined || generation === undefined ? undefined : { ...turns, generation };
  return {
    account,
    changes: [...otherRoles(account), ...roleChanges(o, account, isWhole), ...changes],
    before: noteOf(account, afterwards(chances, last, given)),
    after: noteOf(account, afterwards(chances, last, next)),
  };
}

/** The changes to the role of an account. Unless `isWhole`, its permissions are only reduced. */
function roleChanges(o: Seen, account: KnownAccount, isWhole: boolean): readonly AccountChange[] {
  if (!isWhole) return permissionChanges(account, permissionsKept(o, account));
  const role = { entry: { kind: 'Role', role: account.role }, isWanted: true } as const;
  return [...(isRoleFound(account) ? [] : [role]), ...permissionChanges(account, permissionsAllowed(o, account))];
}

/** The fields of a note: `given` while authentication is on and something is given, else `earlier`. */
const afterwards = ({ isOn }: Chances, last: Given | undefined, given: Given | undefined): Partial<Grant> =>
  isOn && given !== undefined ? { given } : withoutUndefined<Partial<Grant>>({ earlier: last });

/** The EtcdUser or its namespace is being deleted. */
const isEnding = ({ grants }: Seen, account: KnownAccount): boolean =>
  askerOf(account)?.isDeleting === true || grants?.ending.includes(account.uid) === true;

/** Revokes all other roles from the users of the account. Somebody has added them by hand. */
const otherRoles = (account: KnownAccount): readonly AccountChange[] =>
  ownUsers(account).flatMap((user) =>
    rolesOf(account, user)
      .filter((role) => role !== account.role)
      .map((role) => ({ entry: { kind: 'UserRole', user, role }, isWanted: false }) as const),
  );

/** `given`: as noted for this etcd cluster. `last`: as noted last, for any. */
const givenOf = ({ note }: KnownAccount, { areNotesTrue }: Chances) => ({
  given: areNotesTrue ? note?.given : undefined,
  last: note?.given ?? note?.earlier,
});

/** The note as it is, for this etcd cluster. An account gets its first note when etcd has said that its names are free. */
function carried(account: KnownAccount, chances: Chances): Grant | undefined {
  if (account.note === undefined || account.note.taken !== undefined) return account.note;
  const { given, last } = givenOf(account, chances);
  return noteOf(account, afterwards(chances, last, given));
}

/** The note of an account with this state. Undefined if only etcd knows the account. */
function noteOf(account: KnownAccount, state: Partial<Grant>): Grant | undefined {
  const { uid, namespace, user, login, note } = account;
  const name = askerOf(account)?.name ?? note?.name;
  return name === undefined ? undefined : { uid, namespace, name, user, login, ...state };
}

export const isRemoval = (change: AccountChange): boolean => 'entry' in change && !change.isWanted;
