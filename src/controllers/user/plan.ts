// What the operator does next about the Secret of an EtcdUser. The rule of the cluster makes the user in etcd, and its notes say when. Pure.
// Danger avoided: a certificate of a cluster without authentication opens everything. So there is no Secret before etcd checks its users.
import type { EtcdCluster } from '../../crd/schema/etcdcluster.ts';
import { specDefaults } from '../../crd/gen/defaults.ts';
import type { Given, Turn } from '../../crd/helpers/grants.ts';
import { annotations } from '../../crd/labels.ts';
import { renewalOf } from '../../pki/renewal.ts';
import { durationMs } from '../../values/duration.ts';
import { hash } from '../../values/hash.ts';
import { same } from '../../values/same.ts';
import { withoutUndefined } from '../../values/without-undefined.ts';
import type { ObservedUser, Offer, SecretSeen } from './observed.ts';
import { loginWorks } from './ready.ts';
import { hindranceOf, obstacleOf, outageOf, waiting, type State } from './refusals.ts';
import { commonNameOf, openValues, secretNameOf } from './secret.ts';

export interface Write {
  readonly kind: 'Write';
  /** Absent: the Secret is created. */
  readonly found?: SecretSeen;
  readonly values: Readonly<Record<string, string>>;
  readonly replacements: number;
  /** Absent: the Secret has no password. */
  readonly password?: Turn;
  readonly certificate: 'Keep' | Issue;
}

export interface Issue {
  readonly commonName: string | undefined;
  /** The digest of the CA. */
  readonly issuer: string;
  /** Milliseconds since the epoch. */
  readonly now: number;
  readonly endsAt: number;
}

export type UserStep = Write | { readonly kind: 'Delete'; readonly name: string; readonly uid: string };

export interface UserPlan extends State {
  /** The status stays as it is until the next reconcile sees the result. */
  readonly step?: UserStep;
  /** The status counts one more replacement. */
  readonly replaces?: true;
  /** The Secret is as it should be, so the status can tell what is in it. */
  readonly isWritten?: true;
}

export function planUser(o: ObservedUser): UserPlan {
  const { offer } = o;
  const obstacle = obstacleOf(o);
  if (obstacle !== undefined || offer === undefined) return obstacle ?? preparing;
  const { given } = { ...offer.grant };
  if (given === undefined || offer.cluster.status?.auth?.enabled !== true)
    return hindranceOf(offer.cluster) ?? preparing;
  return isAskedToReplace(o) ? { ...replacing, replaces: true } : planSecret(o, offer, given);
}

const preparing = waiting(
  'WaitingForCluster',
  'The operator prepares the user in etcd. If this lasts, status.plan of the cluster says why.',
);
const replacing = waiting('ReplacingLogin', 'The operator prepares a new login. The former one still works.');
const writing = waiting('WritingSecret', 'The operator writes the Secret.');
export const withoutKeys = waiting(
  'WaitingForKeys',
  'The cluster lacks the CA or the seed from which this login comes. The operator replaces it, and status.plan of the cluster says more.',
);

/** A hash of the annotation that asks for new credentials. Its text can be long. */
export function requestOf({ user: { metadata } }: ObservedUser): string | undefined {
  const text = metadata?.annotations?.[annotations.replaceLogin];
  return text === undefined ? undefined : hash(text);
}

function isAskedToReplace(o: ObservedUser): boolean {
  const { binding, secret, replacementRequest } = { ...o.user.status };
  if (secret === undefined) return false;
  const isDeleted = o.secret === undefined && secret.uid !== undefined && binding?.name === secretNameOf(o.user);
  return isDeleted || ![undefined, replacementRequest].includes(requestOf(o));
}

const askedOf = ({ user }: ObservedUser): number => user.status?.replacements ?? 0;

/** How many replacements the Secret can have now. A new password needs the cluster, and a new certificate does not. */
const replacementsOf = (o: ObservedUser, given: Given): number =>
  o.access.login === 'Password' ? given.replacements : askedOf(o);

/** Whether the cluster is about to rotate the password. Its rule begins no rotation before the status has shown the last one. */
const isNextTurnDue = (o: ObservedUser, given: Given): boolean =>
  replacementsOf(o, given) < askedOf(o) && given.password?.username === o.user.status?.username;

function planSecret(o: ObservedUser, offer: Offer, given: Given): UserPlan {
  // A deleted Secret comes back with the former password only if the next one is far away.
  if (o.secret === undefined && isNextTurnDue(o, given) && hindranceOf(offer.cluster) === undefined) return replacing;
  const write = wantedWrite(o, offer, given);
  if (write === undefined) return withoutKeys;
  if (!isDone(write)) return { ...writing, step: write };
  if (o.formerSecret !== undefined) return { ...writing, step: { kind: 'Delete', ...o.formerSecret } };
  return { ...readiness(o, offer.cluster, given), isWritten: true };
}

function readiness(o: ObservedUser, cluster: EtcdCluster, given: Given): State {
  if (given.generation !== o.user.metadata?.generation) return hindranceOf(cluster) ?? preparing;
  if (replacementsOf(o, given) < askedOf(o)) return hindranceOf(cluster) ?? replacing;
  return outageOf(cluster) ?? loginWorks(o);
}

/** The Secret as it should be. Undefined while the cluster lacks something for it. */
function wantedWrite(o: ObservedUser, offer: Offer, given: Given): Write | undefined {
  const { user, access, secret } = o;
  const replacements = replacementsOf(o, given);
  const isPassword = access.login === 'Password';
  const password = isPassword && given.password?.seed === offer.seed ? given.password : undefined;
  const certificate = wantedCertificate(o, offer, replacements);
  if (certificate === undefined || isPassword !== (password !== undefined)) return undefined;
  const values = openValues(user, usernameOf(o, password), offer.authorities);
  return withoutUndefined<Write>({ kind: 'Write', found: secret, values, replacements, password, certificate });
}

const usernameOf = ({ access }: ObservedUser, password: Turn | undefined): string => password?.username ?? access.user;

/** Whether to keep or issue the client certificate. Also where no member asks for one: the application must load it before the first member does. */
function wantedCertificate(o: ObservedUser, offer: Offer, replacements: number): Write['certificate'] | undefined {
  const { now, access, secret } = o;
  if (offer.authorities === '') return undefined;
  const kept = secret?.replacements === replacements ? secret.certificate : undefined;
  if (offer.issuer === undefined) return now < (kept?.endsAt ?? 0) ? 'Keep' : undefined;
  const { duration, renewBefore } = lifetimesOf(offer.cluster);
  if (renewalOf(kept, { issuer: offer.issuer.subject, names: [], renewBefore }, now) === undefined) return 'Keep';
  return { commonName: commonNameOf(access), issuer: offer.issuer.digest, now, endsAt: now + duration };
}

const usual = specDefaults.properties.tls.properties;

/** The certificate's lifetime, and `renewBefore` capped at half of it. An earlier CRD stored a longer one: each reconcile would then issue a certificate. */
function lifetimesOf({ spec: { tls } }: EtcdCluster): { readonly duration: number; readonly renewBefore: number } {
  const duration = durationMs(tls?.duration ?? usual.duration.default);
  return { duration, renewBefore: Math.min(durationMs(tls?.renewBefore ?? usual.renewBefore.default), duration / 2) };
}

function isDone({ found, values, replacements, password, certificate }: Write): boolean {
  if (found === undefined || !found.isMarked || found.replacements !== replacements) return false;
  const isPasswordDone = password === undefined ? !found.keys.includes('password') : found.hasPassword;
  return same(found.values, values) && isPasswordDone && certificate === 'Keep';
}
