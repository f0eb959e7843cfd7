// Why an EtcdUser has no login that works, in messages that lead to the field. Pure.
// Danger avoided: a tenant learns which clusters other namespaces have. `NotDelegated` quotes only the EtcdUser itself.
import { clientUserAdvice } from '../../crd/helpers/client-user.ts';
import { clusterOfUser, type AccessRefusal } from '../../crd/helpers/access.ts';
import { maxUserBytes, maxAccounts } from '../../crd/helpers/accounts.ts';
import { availableConditionOf } from '../../crd/helpers/recovery.ts';
import { isStandbyBeforeTakeover } from '../../crd/helpers/standby-takeover.ts';
import type { EtcdCluster } from '../../crd/schema/etcdcluster.ts';
import type { PendingReason } from '../../crd/health.ts';
import { etcdUsers } from '../../crd/kinds.ts';
import { isPausedByAnnotation } from '../../crd/labels.ts';
import { reasons } from '../../crd/reasons.ts';
import { joinKey } from '../../values/object-key.ts';
import { formatShortList, quoteIfUnusual, withFullStop, truncate } from '../../values/sentence.ts';
import { formatMiB } from '../../values/size-of.ts';
import type { ObservedUser } from './observed.ts';
import { userSecretNameOf } from './secret.ts';

export interface UserCondition {
  /** `deferred`: the spec of the cluster asks for the wait. `stalled`: a person must act. */
  readonly state: 'ready' | 'waiting' | 'deferred' | 'stalled';
  readonly reason: string;
  readonly message: string;
}

export const waitingState = (reason: PendingReason, message: string): UserCondition => ({
  state: 'waiting',
  reason,
  message,
});
const stalledState = (reason: string, message: string): UserCondition => ({ state: 'stalled', reason, message });

/** Truncates with an ellipsis, so that a message with the longest names still has at most 200 characters. */
export const clipText = (text: string, most = 63): string => truncate(text, most);

/** What keeps the operator from writing anything for this user. */
export function userBlockerOf(o: ObservedUser): UserCondition | undefined {
  const { namespace } = clusterOfUser(o.user);
  if (o.isNamespaceEnding === true) return waitingState('NamespaceDeleting', reasons.NamespaceDeleting.meaning);
  if (o.isUnwatched === true)
    return stalledState(
      'NamespaceNotWatched',
      `This operator does not watch namespace ${namespace}. Correct spec.cluster.namespace, or add it to watchNamespaces of the operator.`,
    );
  if (o.unreadable !== undefined)
    return stalledState('Forbidden', `The operator lacks a permission: ${withFullStop(o.unreadable)}`);
  const { refusal } = o.access;
  return refusal === undefined
    ? (oversizedState(o) ?? tooManyUsersState(o) ?? nameTakenState(o) ?? secretTakenState(o))
    : stalledState(refusal.reason, formatRefusal(refusal, o));
}

/** The field that an account in the namespace of the cluster has its name from. */
const nameFieldOf = ({ spec }: ObservedUser['user']): string =>
  spec.name === undefined ? 'metadata.name' : 'spec.name';

function formatRefusal(refusal: AccessRefusal, { user, access }: ObservedUser): string {
  if (refusal.reason === 'OutsideDelegation') {
    const prefixes = clipText(formatShortList(refusal.prefixes.map(quoteIfUnusual)), 80);
    return `spec.permissions[${String(refusal.index)}] has keys that the cluster does not delegate to this namespace. Use only keys that start with ${prefixes}.`;
  }
  const { namespace, name } = clusterOfUser(user);
  return {
    NotDelegated: `No EtcdCluster ${clipText(joinKey(namespace, name))} delegates keys to this namespace. Correct spec.cluster, or ask its owner for an entry in spec.auth.delegations.`,
    ClusterNotFound: `This namespace has no EtcdCluster ${name}. Create it, or correct spec.cluster.name and spec.cluster.namespace.`,
    ClusterWithoutTLS: `The cluster needs spec.tls.client.mode Require and spec.auth.enabled true. ${clientUserAdvice(name)}.`,
    ClusterWithoutAuthentication: `The cluster needs spec.auth.enabled true. ${clientUserAdvice(name)}.`,
    PermissionsMissing: 'The user would have no access to any key. Add an entry to spec.permissions.',
    NameNotAllowed: 'Only an EtcdUser in the namespace of the cluster can choose its name in etcd. Remove spec.name.',
    NameReserved: `The cluster needs the name ${clipText(access.user)} for its own logins and certificates. Choose another ${nameFieldOf(user)}.`,
    CertificatesNotAccepted:
      user.status?.login === undefined
        ? 'The cluster does not ask clients for certificates. Set spec.login to Password, or spec.tls.client.requireCertificate of the cluster to true.'
        : 'The cluster no longer asks clients for certificates. Create the EtcdUser again with spec.login Password, or set spec.tls.client.requireCertificate of the cluster to true.',
  }[refusal.reason];
}

/**
 * Stalls a user whose namespace is too large for the cluster to read. A login that works stays, and its certificate is
 * still renewed.
 */
function oversizedState({ isOversized, offer, user }: ObservedUser): UserCondition | undefined {
  if (isOversized !== true || offer?.grant?.given?.generation === user.metadata?.generation) return undefined;
  return stalledState(
    'TooManyObjects',
    `The EtcdUsers of this namespace take more than ${formatMiB(maxUserBytes)}, so clusters in other namespaces do not read them. Delete EtcdUsers, or their large annotations.`,
  );
}

function tooManyUsersState({ offer }: ObservedUser): UserCondition | undefined {
  if (offer?.limit === undefined) return undefined;
  const whose = offer.limit === 'inNamespace' ? ' from this namespace' : '';
  return stalledState(
    'TooManyUsers',
    `The cluster has ${String(maxAccounts[offer.limit])} EtcdUsers${whose}, and takes no more. Delete another EtcdUser, or set spec.cluster to another cluster.`,
  );
}

function nameTakenState({ user, offer }: ObservedUser): UserCondition | undefined {
  const taken = offer?.grant?.taken;
  if (taken === undefined) return undefined;
  return stalledState(
    'NameTaken',
    user.metadata?.namespace === clusterOfUser(user).namespace
      ? `The cluster has another user or role with the name ${clipText(quoteIfUnusual(taken))}. Choose another ${nameFieldOf(user)}, or remove the other one.`
      : `The cluster has another user or role with the name ${clipText(quoteIfUnusual(taken))}. Create the EtcdUser again: it then gets another name.`,
  );
}

function secretTakenState({ user, secret }: ObservedUser): UserCondition | undefined {
  const name = clipText(userSecretNameOf(user));
  if (secret?.belongsTo === 'EarlierUser')
    return stalledState(
      'SecretTaken',
      `Secret ${name} is from an earlier EtcdUser. Delete the Secret, or set spec.secretName to another name.`,
    );
  if (secret?.belongsTo !== 'Others') return undefined;
  const other = secret.owners.find(({ kind }) => kind === etcdUsers.kind);
  return stalledState(
    'SecretTaken',
    other === undefined
      ? `Secret ${name} belongs to others, and the operator does not change it. Set spec.secretName to another name, or delete the Secret.`
      : `Secret ${name} belongs to EtcdUser ${clipText(other.name)}. Set spec.secretName to another name.`,
  );
}

export const secretRefusedState = (text: string): UserCondition =>
  stalledState('SecretRefused', `Kubernetes refuses the Secret, and the operator tries again: ${withFullStop(text)}`);

/** Why no login works now, if the cluster serves no clients. An alarm does not count: it stops only writes. */
export function clusterOutageOf(cluster: EtcdCluster): UserCondition | undefined {
  const { spec, status } = cluster;
  if (isStandbyBeforeTakeover(cluster))
    return {
      state: 'deferred',
      reason: 'ClusterNotAvailable',
      message: 'The cluster is a standby. Logins work after its takeover.',
    };
  if (spec.size === 0)
    return waitingState('ClusterHibernated', 'The cluster runs no member. Logins work when its spec.size is above 0.');
  const { status: isAvailable, reason = '' } = availableConditionOf(status) ?? {};
  if (isAvailable === 'True' || ['NoSpace', 'Corrupt'].includes(reason)) return undefined;
  return waitingState(
    'ClusterNotAvailable',
    reason === 'Replaced'
      ? 'Another cluster has taken over, and this login works there for now. Point spec.cluster at that one.'
      : 'The cluster serves no clients now: it starts, has no quorum, or is out of reach. Its status.plan says why.',
  );
}

/**
 * The state of an EtcdUser whose cluster cannot change etcd users now: it is paused, serves no clients, or has no
 * authentication yet. Otherwise undefined.
 */
export function clusterBlockerOf(cluster: EtcdCluster): UserCondition | undefined {
  const { auth, tls } = cluster.status ?? {};
  if (cluster.spec.paused || isPausedByAnnotation(cluster))
    return waitingState(
      'ClusterPaused',
      'The cluster is paused, so the operator changes no user there. Its owner must remove spec.paused, or the annotation etcdoperator.dev/paused.',
    );
  const outage = clusterOutageOf(cluster);
  if (outage !== undefined || auth?.enabled === true) return outage;
  return ['Allow', 'Require'].includes(tls?.clientMode ?? '')
    ? waitingState('WaitingForAuthentication', 'The user gets its login when authentication is on in etcd.')
    : waitingState('WaitingForTLS', 'The members restart to use TLS. The user gets its login afterwards.');
}
