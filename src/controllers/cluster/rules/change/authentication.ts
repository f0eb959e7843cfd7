// Users, roles and passwords in etcd follow the spec. Authentication is turned on last, so no application loses its access.
// Danger avoided: an operator that etcd refuses. So authentication is on only while every member knows the operator, by its certificate or its password.
// Why this is a rule, with notes in a ConfigMap: docs/decisions/0017-users.md
import { same } from '../../../../values/same.ts';
import { listedShortly, quoted } from '../../../../values/sentence.ts';
import {
  authChanges,
  awaitsAuth,
  hasUsers,
  isAuthOn,
  isAuthOver,
  isBetween34And35,
  notesAfter,
  notesOf,
  wantsAuth,
  type AuthChanges,
} from '../../assess/auth/auth.ts';
import { isLoginReady, needsLogin } from '../../assess/auth/login.ts';
import { isHealthy, isVoter } from '../../assess/members.ts';
import { membersBehind } from '../../assess/outdated.ts';
import { currentTLS } from '../../assess/tls.ts';
import { wantedTLS } from '../../desired/tls.ts';
import { unusablePasswords } from '../../gates/auth/passwords.ts';
import { act, stalled, wait, type Rule, type Verdict } from '../../gates/rule.ts';
import { waitForTenants } from '../../gates/auth/tenants.ts';
import type { Observed } from '../../observed/observed.ts';
import { noteAuth, type AuthStep } from '../../steps/auth/auth.ts';

export const authentication: Rule = {
  name: 'authentication',
  does: 'Creates users and roles in etcd, sets passwords, and then turns authentication on or off.',
  avoids: 'An application or the operator loses its access to etcd, or a password crosses the network in plain text.',
  decide(o) {
    if (!hasUsers(o)) return undefined;
    const via = viaOf(o);
    if (o.auth === undefined || via === undefined) return waits('etcd does not answer questions about its users yet.');
    // A new cluster has no application that could lose its access. A user without its password has a random one.
    const opening = awaitsAuth(o) ? turnOn(o, via) : undefined;
    return turnOff(o, via) ?? changeUsers(o, via) ?? opening ?? lackPasswords(o) ?? turnOn(o, via);
  },
};

/** The name of a healthy voter to send the calls to, with client TLS if possible: with authentication, only members with https know the operator. */
function viaOf(o: Observed): string | undefined {
  const serving = o.members.filter((m) => isVoter(m) && isHealthy(m));
  return (serving.find(hasCertificate) ?? serving[0])?.name;
}

const hasCertificate = (m: Observed['members'][number]): boolean => currentTLS(m).client !== 'Off';

const waits = (message: string): Verdict =>
  wait('WaitingForAuthentication', message, { next: 'The operator continues by itself.' });

/** Disables authentication when the spec asks for that, once no tenant is left. */
function turnOff(o: Observed, via: string): Verdict | undefined {
  if (!isAuthOver(o)) return undefined;
  const held = waitForTenants(o);
  if (held !== undefined) return held;
  const message = 'The operator turns authentication off. Every client that can connect then has all rights.';
  return act('SwitchingAuthentication', message, [
    { kind: 'ChangeAuth', via, entry: { kind: 'Enabled' }, isWanted: false },
  ]);
}

/** Applies the changes of users, roles and passwords, and records them in the notes. */
function changeUsers(o: Observed, via: string): Verdict | undefined {
  const changes = authChanges(o);
  const steps = stepsFor(changes, via);
  const names = listedShortly(namesIn(changes).map(quoted));
  const later = steps.length === 0 ? undefined : notYet(o, via, changes, names);
  if (later !== undefined) return later;
  // The notes come first. Otherwise a user that the spec no longer lists could stay for ever.
  const planned = notesAfter(o, { ...changes, removed: [], passwords: [] });
  const { made } = notesOf(o);
  const isNoted = planned.made.every((entry) => made.some((each) => same(each, entry)));
  const before = isNoted ? [] : noteAuth(o, planned);
  const after = noteAuth(o, notesAfter(o, changes));
  const [first, ...rest] = before.length > 0 ? before : [...steps, ...after];
  if (first === undefined) return undefined;
  const message =
    names === ''
      ? 'The operator updates its notes about users of etcd.'
      : `The operator updates users and roles in etcd: ${names}.`;
  return act('ChangingUsers', message, [first, ...rest]);
}

/** Holds back changes of users during an upgrade from 3.4 to 3.5, and passwords while the member has no https. */
function notYet(o: Observed, via: string, { added, passwords }: AuthChanges, names: string): Verdict | undefined {
  if (isBetween34And35(o)) return waits(`These users and roles change after the upgrade to etcd 3.5: ${names}.`);
  // A new user has a random password.
  const isSecret = passwords.length > 0 || added.some(({ kind }) => kind === 'User');
  if (!isSecret || o.members.some((m) => m.name === via && hasCertificate(m))) return undefined;
  const message = `The operator sends passwords only over https. So these users and roles change later: ${names}.`;
  if (wantedTLS(o.cluster.spec).client !== 'Off') return waits(message);
  return stalled('PasswordsNeedTLS', message, {
    next: 'The operator continues when members accept https.',
    action: 'Set spec.tls.client.mode to Allow.',
  });
}

const stepsFor = ({ added, removed, passwords }: AuthChanges, via: string): readonly AuthStep[] => [
  ...added.map((entry) => ({ kind: 'ChangeAuth', via, entry, isWanted: true }) as const),
  ...removed.map((entry) => ({ kind: 'ChangeAuth', via, entry, isWanted: false }) as const),
  ...passwords.map((change) => ({ kind: 'SetPassword', via, ...change }) as const),
];

const namesIn = ({ added, removed, passwords }: AuthChanges): readonly string[] => {
  const names = [...added, ...removed].flatMap((entry) =>
    'user' in entry ? [entry.user] : 'role' in entry ? [entry.role] : [],
  );
  return [...new Set([...names, ...passwords.map(({ user }) => user)])];
};

/** Stalls on the first user without a usable password. The warnings name the others. */
function lackPasswords(o: Observed): Verdict | undefined {
  const [first, ...others] = unusablePasswords(o);
  if (first === undefined) return undefined;
  const more =
    others.length === 0 ? '' : ` ${String(others.length + 1)} users lack theirs: status.plan.also names the next ones.`;
  return stalled('PasswordMissing', first.message, {
    next: `The operator sets the password within a minute after you have corrected this.${more}`,
    action: first.action,
  });
}

/**
 * Whether authentication must wait until members have client TLS and the current spec. A rollout waits for members that serve clients, and those of a
 * new cluster wait for authentication. So there, the rollout comes second.
 */
const awaitsRollout = (o: Observed): boolean =>
  !o.members.every(hasCertificate) || (!awaitsAuth(o) && membersBehind(o).length > 0);

/** Enables authentication once the members and the operator's own user are ready for it. */
function turnOn(o: Observed, via: string): Verdict | undefined {
  if (!wantsAuth(o) || isAuthOn(o)) return undefined;
  if (awaitsRollout(o))
    return waits('Authentication stays off until all members have client TLS and the current spec.');
  if (needsLogin(o) && !isLoginReady(o)) return waits('Authentication stays off until the operator has its own user.');
  const entry = { kind: 'Enabled' } as const;
  const { made, switchedAt: _, ...notes } = notesOf(o);
  const isOpen = o.members.some(({ pod }) => pod?.inQuorum === true);
  const next = {
    ...notes,
    made: [...made.filter((each) => !same(each, entry)), entry],
    ...(isOpen ? { switchedAt: o.now } : {}),
  };
  const ready = unusablePasswords(o).length === 0 ? ' All users and passwords are ready.' : '';
  const message = `The operator turns authentication on.${ready}`;
  return act(
    'SwitchingAuthentication',
    message,
    [...noteAuth(o, next), { kind: 'ChangeAuth', via, entry, isWanted: true }],
    isOpen ? { next: 'Members then restart one after another, because open watches have no user yet.' } : {},
  );
}
