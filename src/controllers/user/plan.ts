// What the operator does next about the Secret of an EtcdUser. The rule of the cluster makes the user in etcd, and
// records that in the grants ConfigMap. Pure.
// Danger avoided: a certificate of a cluster without authentication opens everything. So there is no Secret before etcd
// checks its users.
import { earlierTime } from '../../values/time.ts';
import type { EtcdCluster } from '../../crd/schema/etcdcluster.ts';
import { certificateLifetimesOf } from '../../crd/helpers/certificate-lifetimes.ts';
import { passwordOfLogin, type GrantedState, type PasswordGeneration } from '../../crd/helpers/grants.ts';
import { annotations } from '../../crd/labels.ts';
import { renewalReasonOf } from '../../pki/renewal.ts';
import { hash } from '../../values/hash.ts';
import { deepEqual } from '../../values/deep-equal.ts';
import { withoutUndefined } from '../../values/without-undefined.ts';
import { lifetimeOf } from '../../pki/authority.ts';
import type { Lifetime } from '../../pki/issue.ts';
import { isCertificateUnlisted } from './certificates.ts';
import type { ObservedUser, ClusterOffer, ObservedUserSecret } from './observed.ts';
import { loginWorksState } from './ready.ts';
import { clusterBlockerOf, userBlockerOf, clusterOutageOf, waitingState, type UserCondition } from './refusals.ts';
import { restoredLoginOf, type RestoredLogin } from './restored.ts';
import { userCommonNameOf, publicSecretValues, userSecretNameOf } from './secret.ts';

export interface WriteSecretStep {
  readonly kind: 'Write';
  /** Absent: the Secret is created. */
  readonly found?: ObservedUserSecret;
  readonly values: Readonly<Record<string, string>>;
  readonly replacements: number;
  /** Absent: the Secret has no password. */
  readonly password?: PasswordGeneration;
  readonly certificate: 'Keep' | CertificateIssuance;
}

export interface CertificateIssuance extends Lifetime {
  readonly commonName: string | undefined;
  /** The digest of the CA. */
  readonly issuer: string;
}

export type UserStep =
  | WriteSecretStep
  | { readonly kind: 'Adopt'; readonly found: ObservedUserSecret }
  | { readonly kind: 'Delete'; readonly name: string; readonly uid: string };

export interface UserPlan extends UserCondition {
  /** The status stays as it is until the next reconcile sees the result. */
  readonly step?: UserStep;
  /** The status counts one more replacement. */
  readonly replaces?: true;
  /** The status takes over this login. */
  readonly resumes?: RestoredLogin;
  /** The status lists the certificate of the Secret, and changes nothing else. The next reconcile replaces it. */
  readonly listsCertificate?: true;
  /** The Secret is as it should be, so the status can tell what is in it. */
  readonly isWritten?: true;
}

/**
 * Decides the next state of an EtcdUser and its Secret: blocked, still being prepared, to be replaced, or supplied with
 * credentials.
 */
export function planUser(o: ObservedUser): UserPlan {
  const { offer } = o;
  const obstacle = userBlockerOf(o);
  if (obstacle !== undefined || offer === undefined) return obstacle ?? preparingState;
  return o.secret?.belongsTo === 'Nobody' ? planAdoption(o, o.secret) : planLogin(o, offer);
}

/**
 * Records a restored login in the status, and then adopts the Secret, so that a deletion of this EtcdUser deletes it
 * too.
 */
function planAdoption(o: ObservedUser, found: ObservedUserSecret): UserPlan {
  const resumes = restoredLoginOf(o, found);
  return resumes === undefined ? { ...writingState, step: { kind: 'Adopt', found } } : { ...writingState, resumes };
}

/** Waits until etcd has the user, and then plans its Secret. */
function planLogin(o: ObservedUser, offer: ClusterOffer): UserPlan {
  const given = offer.grant?.given;
  if (given === undefined || offer.cluster.status?.auth?.enabled !== true)
    return clusterBlockerOf(offer.cluster) ?? preparingState;
  return isAskedToReplace(o) ? { ...replacingState, replaces: true } : planSecret(o, offer, given);
}

const preparingState = waitingState(
  'WaitingForCluster',
  'The operator prepares the user in etcd. If this lasts, status.plan of the cluster says why.',
);
const replacingState = waitingState('ReplacingLogin', 'The operator prepares a new login. The former one still works.');
const writingState = waitingState('WritingSecret', 'The operator writes the Secret.');
export const waitingForKeysState = waitingState(
  'WaitingForKeys',
  'The cluster lacks the CA or the seed from which this login comes. The operator replaces it, and status.plan of the cluster says more.',
);

/** A hash of the annotation that asks for new credentials. Its text can be long. */
export function replacementRequestOf({ user: { metadata } }: ObservedUser): string | undefined {
  const text = metadata?.annotations?.[annotations.replaceLogin];
  return text === undefined ? undefined : hash(text);
}

/**
 * Whether an EtcdUser's credentials are to be rotated: its Secret was deleted, or the annotation that asks for it has
 * changed.
 */
function isAskedToReplace(o: ObservedUser): boolean {
  const { binding, secret, replacementRequest } = o.user.status ?? {};
  if (secret === undefined) return false;
  const isDeleted = o.secret === undefined && secret.uid !== undefined && binding?.name === userSecretNameOf(o.user);
  return isDeleted || ![undefined, replacementRequest].includes(replacementRequestOf(o));
}

/** How many rotations of its credentials an EtcdUser has asked for, by its status. */
const requestedReplacements = ({ user }: ObservedUser): number => user.status?.replacements ?? 0;

/**
 * Whether the cluster is about to rotate the login. Its rule begins no rotation before the status has shown the last
 * one.
 */
const isRotationDue = (o: ObservedUser, given: GrantedState): boolean =>
  given.replacements < requestedReplacements(o) && given.current.username === o.user.status?.username;

/** Plans the write of an EtcdUser's Secret, then the deletion of a former one, and then reports its readiness. */
function planSecret(o: ObservedUser, offer: ClusterOffer, given: GrantedState): UserPlan {
  // A deleted Secret waits for a rotation that is about to happen. Otherwise it comes back with the former login.
  if (o.secret === undefined && isRotationDue(o, given) && clusterBlockerOf(offer.cluster) === undefined)
    return replacingState;
  const write = wantedWrite(o, offer, given);
  if (write === undefined) return waitingForKeysState;
  if (write.certificate !== 'Keep' && isCertificateUnlisted(o)) return { ...writingState, listsCertificate: true };
  if (!isSecretUpToDate(write)) return { ...writingState, step: write };
  if (o.formerSecret !== undefined) return { ...writingState, step: { kind: 'Delete', ...o.formerSecret } };
  return { ...readiness(o, offer.cluster, given), isWritten: true };
}

/**
 * The state of an EtcdUser whose Secret is up to date: ready, unless the cluster has yet to apply a change, or serves
 * no clients.
 */
function readiness(o: ObservedUser, cluster: EtcdCluster, given: GrantedState): UserCondition {
  if (given.generation !== o.user.metadata?.generation) return clusterBlockerOf(cluster) ?? preparingState;
  if (given.replacements < requestedReplacements(o)) return clusterBlockerOf(cluster) ?? replacingState;
  const outage = clusterOutageOf(cluster);
  // Ready like the hibernated cluster itself: everything is as the specs ask.
  return outage?.reason === 'ClusterHibernated' ? { ...outage, state: 'ready' } : (outage ?? loginWorksState(o));
}

/**
 * The step that writes the desired content of an EtcdUser's Secret. Undefined while the cluster lacks the CA or the
 * password for it.
 */
function wantedWrite(o: ObservedUser, offer: ClusterOffer, given: GrantedState): WriteSecretStep | undefined {
  const { user, secret } = o;
  const { replacements, current } = given;
  const password = passwordOfLogin(current);
  const certificate = wantedCertificate(o, offer, given);
  if (certificate === undefined || password?.seed !== offer.seed) return undefined;
  const values = publicSecretValues(user, current.username, offer.authorities);
  return withoutUndefined<WriteSecretStep>({
    kind: 'Write',
    found: secret,
    values,
    replacements,
    password,
    certificate,
  });
}

/**
 * Whether to keep an EtcdUser's client certificate, or the inputs to issue a new one. Undefined while neither is
 * possible. Also where no member asks for one: the application must load it before the first member does.
 */
function wantedCertificate(
  o: ObservedUser,
  offer: ClusterOffer,
  { replacements, current }: GrantedState,
): WriteSecretStep['certificate'] | undefined {
  const { now, secret } = o;
  if (offer.authorities === '') return undefined;
  const kept = secret?.replacements === replacements ? secret.certificate : undefined;
  if (offer.issuer === undefined) return earlierTime(o) < (kept?.endsAt ?? 0) ? 'Keep' : undefined;
  const { duration, renewBefore } = certificateLifetimesOf(offer.cluster.spec.tls);
  const wanted = { issuer: offer.issuer.subject, issuerEndsAt: offer.issuer.endsAt, names: [], renewBefore };
  if (renewalReasonOf(kept, wanted, now) === undefined) return 'Keep';
  return { commonName: userCommonNameOf(current), issuer: offer.issuer.digest, ...lifetimeOf(o, duration) };
}

function isSecretUpToDate({ found, values, replacements, password, certificate }: WriteSecretStep): boolean {
  if (found === undefined || !found.isMarked || found.replacements !== replacements) return false;
  const isPasswordDone = password === undefined ? !found.keys.includes('password') : found.hasPassword;
  return deepEqual(found.values, values) && isPasswordDone && certificate === 'Keep';
}
