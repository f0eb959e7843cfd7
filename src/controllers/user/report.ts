// The status of an EtcdUser, from an observation and its plan. Ready, Reconciling and Stalled follow kstatus. Pure.
// The status names a login only when the Secret has it: from then on, the rule of the cluster counts the time of the
// former login.
import { buildCondition } from '../../crd/conditions.ts';
import { healthConditions, pendingHealthOf, timeReconcilingMs, type HealthConditions } from '../../crd/health.ts';
import type { EtcdUserStatus } from '../../crd/schema/etcduser.ts';
import { loginOverlapMs } from '../../crd/helpers/grants.ts';
import { hash } from '../../values/hash.ts';
import { isInFuture, parseTimeMs, rfc3339 } from '../../values/time.ts';
import { withoutUndefined } from '../../values/without-undefined.ts';
import { workingCertificatesOf } from './certificates.ts';
import type { ObservedUser, ObservedUserSecret } from './observed.ts';
import { replacementRequestOf, type UserPlan } from './plan.ts';
import { userSecretNameOf } from './secret.ts';

/** The fields to change in an EtcdUser's status. Undefined removes one. */
type StatusChanges = { readonly [K in keyof EtcdUserStatus]?: EtcdUserStatus[K] | undefined };
type SecretStatus = NonNullable<EtcdUserStatus['secret']>;

/** Computes the status of an EtcdUser. It stays as it is in a reconcile that writes a Secret. */
export function reportUser(o: ObservedUser, plan: UserPlan): EtcdUserStatus | undefined {
  const { user, now, secret } = o;
  if (plan.step !== undefined) return user.status;
  if (plan.listsCertificate === true && user.status !== undefined && secret !== undefined)
    return { ...user.status, certificates: workingCertificatesOf(o, secret) };
  return withoutUndefined<EtcdUserStatus>({
    ...user.status,
    ...replacementFields(o, plan),
    login: loginOf(o),
    ...plan.resumes,
    ...(plan.isWritten === true && secret !== undefined ? writtenSecretFields(o, secret) : {}),
    observedGeneration: user.metadata?.generation ?? 0,
    conditions: Object.entries(conditionsOf(o, plan)).map(([type, verdict]) =>
      buildCondition(user, now, type, verdict),
    ),
  });
}

/**
 * The login method (password or certificate) for an EtcdUser's status. It changes only when the cluster has granted it.
 */
const loginOf = ({ user, access, offer }: ObservedUser): EtcdUserStatus['login'] =>
  offer?.grant?.given === undefined ? user.status?.login : access.login;

/**
 * The fields of an EtcdUser's status that count its credential rotations. A deleted Secret counts once, because its UID
 * goes in the same write.
 */
function replacementFields(o: ObservedUser, { replaces }: UserPlan): StatusChanges {
  const { secret, replacements = 0, replacementRequest } = o.user.status ?? {};
  // The cluster never counts back. So after the loss of the status, a lower count would replace nothing.
  const before = Math.max(replacements, o.offer?.grant?.given?.replacements ?? 0);
  const counted = before > replacements ? { replacements: before } : {};
  if (secret === undefined) return { ...counted, replacementRequest: replacementRequestOf(o) };
  if (replaces !== true) return counted;
  return {
    replacements: before + 1,
    replacementRequest: replacementRequestOf(o) ?? replacementRequest,
    secret: withoutUndefined<SecretStatus>({ ...secret, uid: o.secret?.uid }),
  };
}

function writtenSecretFields(o: ObservedUser, secret: ObservedUserSecret): StatusChanges {
  const { certificate, values } = secret;
  const end = formerLoginExpiry(o, secret);
  return {
    binding: { name: userSecretNameOf(o.user) },
    username: values['username'],
    certificateExpiryTime: certificate && rfc3339(certificate.endsAt),
    certificates: workingCertificatesOf(o, secret, end),
    formerLoginEndTime: end === undefined ? undefined : rfc3339(end),
    secret: secretStatusOf(o, secret),
  };
}

/** An EtcdUser's `status.secret`: the Secret's UID, replacements, CAs and issuer, and when these two last changed. */
function secretStatusOf(
  { user, now }: ObservedUser,
  { uid, replacements: count, values, certificate }: ObservedUserSecret,
): SecretStatus {
  const before = user.status?.secret;
  const authorities = hash(values['ca.crt']);
  const issuer = certificate?.issuer;
  const isSame = before === undefined || (before.authorities === authorities && before.issuer === issuer);
  const caChangeTime = isSame ? before?.caChangeTime : rfc3339(now);
  return withoutUndefined<SecretStatus>({ uid, replacements: count, authorities, issuer, caChangeTime });
}

/** When the replaced credentials stop working, in milliseconds since the epoch. Undefined: none work. */
function formerLoginExpiry(o: ObservedUser, secret: ObservedUserSecret): number | undefined {
  const { username, formerLoginEndTime, certificateExpiryTime, secret: before } = o.user.status ?? {};
  const known = formerLoginEndTime === undefined ? undefined : parseTimeMs(formerLoginEndTime);
  const isShown = username === secret.values['username'];
  if (o.offer?.grant?.given?.previous !== undefined) {
    const latest = o.now + loginOverlapMs;
    return isShown && known !== undefined && !isInFuture(known, latest) ? known : latest;
  }
  if (o.access.login === 'Password' || !isShown) return undefined;
  // The name has stayed, so a replaced certificate works until it expires.
  const isReplaced = before?.replacements !== secret.replacements && certificateExpiryTime !== undefined;
  const end = Math.max(known ?? 0, isReplaced ? parseTimeMs(certificateExpiryTime) : 0);
  return end > o.now ? end : undefined;
}

function conditionsOf({ user, now }: ObservedUser, { state, reason, message }: UserPlan): HealthConditions {
  const waitedMs = timeReconcilingMs(user.status, reason, now);
  const health = state === 'waiting' ? pendingHealthOf(reason, waitedMs, 'deferred') : state;
  return healthConditions(health, { reason, message }, 'The operator continues by itself.');
}
