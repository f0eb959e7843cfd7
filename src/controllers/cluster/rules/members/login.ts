// Where members ask for no certificate, the operator has a user of its own. This rule gives it a password and the role root, restarts members
// that asked for a certificate until then, and removes the user when nothing needs it any more.
// Danger avoided: the role root for a password that somebody else knows. So the user gets its password first, and its role afterwards.
import { loginKey, tlsNames } from '../../../../crd/tls-names.ts';
import { operatorUser, type AuthEntry } from '../../../../etcd/auth.ts';
import { same } from '../../../../values/same.ts';
import { withFullStop } from '../../../../values/sentence.ts';
import { isAuthOn, isBetween34And35, notesOf } from '../../assess/auth/auth.ts';
import { disconnectedWithout } from '../../assess/connections.ts';
import { clusterName, isLatched, latchedClusterID } from '../../assess/identity.ts';
import {
  hasLogin,
  isForOperatorOnly,
  isLoginReady,
  isNameTaken,
  lacksCertificates,
  needsLogin,
} from '../../assess/auth/login.ts';
import { healthyVoters, isHealthy, isOnCordonedNode, voters } from '../../assess/members.ts';
import { currentTLS } from '../../assess/tls.ts';
import { kubectl } from '../../gates/commands.ts';
import { handOverBefore } from '../../gates/handover.ts';
import { act, actIfAny, stalled, wait, type Rule, type Verdict } from '../../gates/rule.ts';
import type { LoginFacts } from '../../observed/auth/login.ts';
import type { Member } from '../../observed/member.ts';
import type { Observed } from '../../observed/observed.ts';
import { noteOperator, type AuthStep } from '../../steps/auth/auth.ts';
import { deletePod } from '../../steps/pod.ts';

export const login: Rule = {
  name: 'login',
  does: 'Keeps the user _operator and its password, where members ask for no client certificate.',
  avoids: 'The operator loses its access to etcd, or a password that others know gets all rights.',
  decide(o) {
    if (latchedClusterID(o) === undefined) return undefined;
    if (!needsLogin(o)) return hasLogin(o) ? removeUser(o) : undefined;
    if (isNameTaken(o)) return nameTaken;
    // The rule `authentication` first removes the user that the spec had.
    if (notesOf(o).made.some((entry) => same(entry, user))) return undefined;
    if (o.login === undefined) return createSecret(o);
    return unusable(o, o.login) ?? setUpUser(o, o.login) ?? restartForClients(o);
  },
};

const user: AuthEntry = { kind: 'User', user: operatorUser };
const role: AuthEntry = { kind: 'UserRole', user: operatorUser, role: 'root' };

/** Whether etcd has this user or role assignment. */
const has = ({ auth }: Observed, entry: AuthEntry): boolean => auth?.entries.some((each) => same(each, entry)) === true;
/** The name of the Secret with the password of the operator's user. */
const secretOf = (o: Observed): string => tlsNames(clusterName(o).name).login;

/** A healthy voter with client TLS to send the calls to, preferably one that accepts certificates: a certificate works whatever happens to the user. */
function viaOf(o: Observed): Member | undefined {
  const open = healthyVoters(o).filter((m) => currentTLS(m).client !== 'Off' && m.answer.asksForUser !== true);
  return o.auth === undefined ? undefined : (open.find((m) => !lacksCertificates(m)) ?? open[0]);
}

/** The stall while `spec.auth.users` has the name of the operator's user. */
const nameTaken = stalled(
  'InvalidSpec',
  `Clients cannot log in with a password alone: the operator needs the name ${operatorUser} for that, and spec.auth.users has it.`,
  {
    next: 'The user keeps its roles and its password. Authentication and client certificates stay as they are.',
    action: `Give the user ${operatorUser} in spec.auth.users another name, or set spec.tls.client.requireCertificate to true.`,
  },
);

/** Creates the Secret with a random password. The act yields: a quota on Secrets must hold up no repair. */
const createSecret = (o: Observed): Verdict => ({
  yields: true,
  ...act('ChangingUsers', `The operator creates Secret ${secretOf(o)} with a random password for its own user.`, [
    ...noteOperator(o, ''),
    { kind: 'CreateLogin', secret: secretOf(o) },
  ]),
});

/** Stalls if etcd refuses the password. A Secret without a usable password is replaced if the operator created it, and stalls otherwise. */
function unusable(o: Observed, { version, isOurs, uid }: LoginFacts): Verdict | undefined {
  const secret = secretOf(o);
  const refusal = o.earlier?.passwordsRefused?.find((each) => each.user === operatorUser && each.version === version);
  const action = `Run ${kubectl(o, `delete secret ${secret}`)}. The operator then creates it with a new password.`;
  if (refusal !== undefined && !isLoginReady(o) && o.now - refusal.at < 60_000)
    return stalled('PasswordMissing', `etcd refuses the password in Secret ${secret}: ${withFullStop(refusal.words)}`, {
      next: 'The operator tries again every minute.',
      action,
    });
  if (version !== '') return undefined;
  const message = `Secret ${secret} has no password that the operator can use for its own user.`;
  return isOurs
    ? act('ChangingUsers', `${message} The operator replaces the Secret.`, [{ kind: 'DeleteLogin', secret, uid }])
    : stalled('PasswordMissing', `${message} The operator has not created this Secret.`, { action });
}

/** Creates the operator's user, sets its password, and then gives it the role root. */
function setUpUser(o: Observed, { version }: LoginFacts): Verdict | undefined {
  const via = viaOf(o);
  if (via === undefined || (isLoginReady(o) && has(o, role))) return undefined;
  if (isBetween34And35(o))
    return wait(
      'WaitingForAuthentication',
      `The user ${operatorUser} gets its password after the upgrade to etcd 3.5.`,
    );
  const message = `The operator sets up its own user, ${operatorUser}, with the password in Secret ${secretOf(o)}.`;
  // The note that the user exists comes first, and in a reconcile of its own.
  const [first] = hasLogin(o) ? [] : noteOperator(o, '');
  if (first !== undefined) return act('ChangingUsers', message, [first]);
  const secret = { name: secretOf(o), key: loginKey, version };
  const { before, after } = changesAt(o, via);
  return actIfAny('ChangingUsers', message, [
    ...before,
    { kind: 'SetPassword', via: via.name, user: operatorUser, secret },
    ...after,
    ...noteOperator(o, version),
  ]);
}

/**
 * The steps before and after the password is set. A user that somebody else has created can be one that etcd gives no password. The operator replaces
 * it, unless it depends on this user now.
 */
function changesAt(o: Observed, via: Member): Readonly<Record<'before' | 'after', readonly AuthStep[]>> {
  const change = (entry: AuthEntry, isWanted = true): AuthStep => ({
    kind: 'ChangeAuth',
    via: via.name,
    entry,
    isWanted,
  });
  if (!has(o, user)) return { before: [change(user)], after: [change(role)] };
  const isReplaced = notesOf(o).operator === '' && !(isAuthOn(o) && lacksCertificates(via));
  if (isReplaced) return { before: [change(user, false), change(user)], after: [change(role)] };
  return { before: [], after: has(o, role) ? [] : [change(role)] };
}

/**
 * Restarts a member that still requires client certificates, once the operator has its password. No client uses the member, so this waits for no
 * maintenance window. Its vote counts, so all others must be healthy.
 */
function restartForClients(o: Observed): Verdict | undefined {
  const all = voters(o);
  const m = all.find(
    (each) => isForOperatorOnly(o, each) && each.pod?.inQuorum === false && !isOnCordonedNode(o, each),
  );
  if (m === undefined || !isLoginReady(o) || !isLatched(m)) return undefined;
  const isSafe = all.every((each) => isHealthy(each) && each.pod?.deleting === false);
  if (!isSafe || disconnectedWithout(o, m).length > 0) return undefined;
  const message = `The operator restarts ${m.name}, so that clients need no certificate there. The operator has its password now.`;
  return handOverBefore(o, m, 'is restarted') ?? actIfAny('RestartingMember', message, deletePod(m));
}

/** Removes the operator's user and its Secret. Not while a Pod is missing: a rollout has possibly not reached this member. */
function removeUser(o: Observed): Verdict | undefined {
  const via = isAuthOn(o) ? viaOf(o) : healthyVoters(o)[0];
  if (o.auth === undefined || via === undefined || o.members.some(({ pod }) => pod === undefined)) return undefined;
  return actIfAny(
    'ChangingUsers',
    `The operator removes its own user, ${operatorUser}, and the password of this user.`,
    [
      ...(has(o, user) ? [{ kind: 'ChangeAuth', via: via.name, entry: user, isWanted: false } as const] : []),
      ...(o.login?.isOurs === true ? [{ kind: 'DeleteLogin', secret: secretOf(o), uid: o.login.uid } as const] : []),
      ...noteOperator(o, undefined),
    ],
  );
}
