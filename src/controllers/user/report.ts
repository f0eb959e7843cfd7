// The status of an EtcdUser, from an observation and its plan. Ready, Reconciling and Stalled follow kstatus. Pure.
// The status names a login only when the Secret has it: from then on, the rule of the cluster counts the time of the former password.
import { dated, type Verdict } from '../../crd/conditions.ts';
import type { EtcdUserStatus } from '../../crd/schema/etcduser.ts';
import { overlapMs } from '../../crd/helpers/grants.ts';
import { hash } from '../../values/hash.ts';
import { milliseconds, rfc3339 } from '../../values/time.ts';
import { withoutUndefined } from '../../values/without-undefined.ts';
import type { ObservedUser, SecretSeen } from './observed.ts';
import { requestOf, type UserPlan } from './plan.ts';
import { secretNameOf } from './secret.ts';

type Changes = { readonly [K in keyof EtcdUserStatus]?: EtcdUserStatus[K] | undefined };
type Noted = NonNullable<EtcdUserStatus['secret']>;

export function reportUser(o: ObservedUser, plan: UserPlan): EtcdUserStatus | undefined {
  const { user, now, secret } = o;
  if (plan.step !== undefined) return user.status;
  return withoutUndefined<EtcdUserStatus>({
    ...user.status,
    ...replacements(o, plan),
    login: loginOf(o),
    ...(plan.isWritten === true && secret !== undefined ? written(o, secret) : {}),
    observedGeneration: user.metadata?.generation ?? 0,
    conditions: Object.entries(verdicts(plan)).map(([type, verdict]) => dated(user, now, type, verdict)),
  });
}

const loginOf = ({ user, access, offer }: ObservedUser): EtcdUserStatus['login'] =>
  offer?.grant?.given === undefined ? user.status?.login : access.login;

/** The status fields that count replacements. A deleted Secret counts once, because its UID goes in the same write. */
function replacements(o: ObservedUser, { replaces }: UserPlan): Changes {
  const { secret, replacements: before = 0, replacementRequest } = { ...o.user.status };
  if (secret === undefined) return { replacementRequest: requestOf(o) };
  if (replaces !== true) return {};
  return {
    replacements: before + 1,
    replacementRequest: requestOf(o) ?? replacementRequest,
    secret: withoutUndefined<Noted>({ ...secret, uid: o.secret?.uid }),
  };
}

function written(o: ObservedUser, secret: SecretSeen): Changes {
  const { certificate, values } = secret;
  const end = formerEnd(o, secret);
  return {
    binding: { name: secretNameOf(o.user) },
    username: values['username'],
    certificateExpiryTime: certificate && rfc3339(certificate.endsAt),
    formerLoginEndTime: end === undefined ? undefined : rfc3339(end),
    secret: noted(o, secret),
  };
}

function noted({ user, now }: ObservedUser, { uid, replacements: count, values, certificate }: SecretSeen): Noted {
  const before = user.status?.secret;
  const [authorities, issuer] = [hash(values['ca.crt']), certificate?.issuer];
  const isSame = before === undefined || (before.authorities === authorities && before.issuer === issuer);
  const caChangeTime = isSame ? before?.caChangeTime : rfc3339(now);
  return withoutUndefined<Noted>({ uid, replacements: count, authorities, issuer, caChangeTime });
}

/** When the replaced credentials stop working, in milliseconds since the epoch. Undefined: none work. */
function formerEnd(o: ObservedUser, secret: SecretSeen): number | undefined {
  const { username, formerLoginEndTime, certificateExpiryTime, secret: before } = { ...o.user.status };
  const known = formerLoginEndTime === undefined ? undefined : milliseconds(formerLoginEndTime);
  if (o.access.login === 'Password') return formerPasswordEnd(o, username === secret.values['username'], known);
  const isReplaced = before?.replacements !== secret.replacements && certificateExpiryTime !== undefined;
  const end = Math.max(known ?? 0, isReplaced ? milliseconds(certificateExpiryTime) : 0);
  return end > o.now ? end : undefined;
}

function formerPasswordEnd({ offer, now }: ObservedUser, isShown: boolean, known?: number): number | undefined {
  if (offer?.grant?.given?.former === undefined) return undefined;
  return isShown && known !== undefined ? known : now + overlapMs;
}

function verdicts({ state, reason, message }: UserPlan): Record<string, Verdict> {
  const is = (isSo: boolean): Verdict => ({ status: isSo ? 'True' : 'False', reason, message });
  return {
    Ready: is(state === 'ready'),
    Reconciling: is(state === 'waiting'),
    Stalled:
      state === 'stalled'
        ? is(true)
        : { status: 'False', reason: 'NotStalled', message: 'The operator continues by itself.' },
  };
}
