// The controller of EtcdUsers. It writes their Secret and their status, and never talks to etcd: a rule of the cluster
// makes the users.
import { clusterOfUser } from '../../crd/helpers/access.ts';
import type { EtcdUser } from '../../crd/schema/etcduser.ts';
import { grantsConfigMapName } from '../../crd/helpers/grants.ts';
import { etcdClusters, etcdUsers } from '../../crd/kinds.ts';
import { labels } from '../../crd/labels.ts';
import { configMapKind, type KubeObject } from '../../kube/objects.ts';
import type { WatchChangeType, WatchTarget } from '../../kube/watcher.ts';
import { hash } from '../../values/hash.ts';
import { deepEqual } from '../../values/deep-equal.ts';
import { parseTimeMs, creationGraceMs } from '../../values/time.ts';
import { objectKeyOf, watchScopesOf, startLoop, type Controller, type ControllerLoop } from '../runtime/loop.ts';
import {
  isObjectOfKind,
  createReconcilePorts,
  runReconcile,
  type ReconcilePorts,
  type ControllerDefinition,
} from '../runtime/generic-controller.ts';
import { clockOf, type ControllerOptions } from '../runtime/options.ts';
import { actOnUser } from './act.ts';
import { renewalEventOf } from './certificates.ts';
import { UserIndex, isUserReady } from './user-index.ts';
import { observeUserDependencies, observeUser } from './observe.ts';
import type { ObservedUser } from './observed.ts';
import { createUserSources, type UserSources } from './offer.ts';
import { planUser, waitingForKeysState, type UserPlan } from './plan.ts';
import { secretRefusedState } from './refusals.ts';
import { reportUser } from './report.ts';

const userController = (sources: UserSources): ControllerDefinition<'user', ObservedUser, UserPlan, UserSources> => ({
  subject: 'user',
  kind: etcdUsers,
  observe: observeUser,
  plan: planUser,
  report: reportUser,
  event: ({ state, reason, message }) => ({ type: state === 'stalled' ? 'Warning' : 'Normal', reason, message }),
  statusEvent: renewalEventOf,
  act: (writer, user, plan) => actOnUser(sources, writer, user, plan),
  // Two operators cannot mix their keys: a write needs the resourceVersion of the Secret that was read.
  actsFirst: true,
  afterRefusal: (_o, _plan, { message }) => ({ plan: secretRefusedState(message), fails: false }),
  nextReconcileMs: nextReconcileMs,
});

/** Time between two reconciles of an idle user. No watch tells that somebody has changed a Secret. */
const secretPollMs = 45_000;
/** The interval while somebody probably corrects a Secret or a quota. */
const fastPollMs = 4_000;
/** The reasons of an EtcdUser whose end no watch reports, so that it is polled faster at first. */
const unwatchedReasons = ['SecretTaken', 'SecretRefused', waitingForKeysState.reason];

/** The time until an EtcdUser's next reconcile. None after a write. */
function nextReconcileMs({ now, user }: ObservedUser, plan: UserPlan): number {
  const { step, replaces, resumes, listsCertificate, reason } = plan;
  if ((step ?? replaces ?? resumes ?? listsCertificate) !== undefined) return 0;
  const ready = user.status?.conditions?.find(({ type }) => type === 'Ready');
  const isOld = ready?.reason === reason && now - parseTimeMs(ready.lastTransitionTime) >= creationGraceMs;
  // The users of a cluster are reconciled at the same time, so that they share its reads. Each cluster has its own
  // offset.
  const offsetMs = Number.parseInt(hash(clusterOfUser(user)).slice(0, 6), 16);
  return unwatchedReasons.includes(reason) && !isOld ? fastPollMs : secretPollMs - ((now + offsetMs) % secretPollMs);
}

/**
 * Reconciles one EtcdUser. `watched`: as its watch has it. While nothing is to do, only its Secret is read. Before a
 * write, it reads again.
 */
export async function reconcileUser(
  ports: ReconcilePorts<UserSources>,
  key: string,
  watched?: EtcdUser,
): Promise<void> {
  if (watched !== undefined && isUserReady(watched)) {
    const o = await observeUserDependencies(ports.sources, watched);
    const plan = planUser(o);
    if (plan.step === undefined && deepEqual(reportUser(o, plan), watched.status))
      return ports.later(key, nextReconcileMs(o, plan));
  }
  return runReconcile(userController(ports.sources), ports, key);
}

/**
 * The watches of the EtcdUser controller: EtcdUsers, EtcdClusters and the operator's ConfigMaps.
 * That of EtcdUsers is optional: an installation with its own, older role works without them.
 */
const watchesOf = (namespaces: readonly string[]): readonly WatchTarget[] =>
  watchScopesOf(namespaces).flatMap((scope): WatchTarget[] => [
    { kind: etcdUsers, scope, optional: true },
    { kind: etcdClusters, scope },
    { kind: configMapKind, scope: { ...scope, labels: { [labels.managedBy]: 'etcd-operator' } } },
  ]);

/**
 * The keys of the EtcdUsers to reconcile after a watch event of an EtcdCluster or its grants ConfigMap.
 * Also evicts that object's cache entry, and updates the index.
 */
function usersToReconcileAfterEvent(
  object: KubeObject,
  change: WatchChangeType,
  index: UserIndex,
  sources: UserSources,
): readonly string[] {
  const key = objectKeyOf(object);
  const present = <T>(it: T): T | undefined => (change === 'DELETED' ? undefined : it);
  if (isObjectOfKind(etcdClusters, object)) {
    sources.clusters.forget(key);
    return index.onClusterChange(key, present(object));
  }
  if (!isObjectOfKind(configMapKind, object) || !key.endsWith(grantsConfigMapName(''))) return [];
  sources.grantsConfigMaps.forget(key);
  return index.onGrantsChange(key, present(object));
}

export function startUserController(options: ControllerOptions): Controller {
  const { kube, namespaces, metrics, budgets } = options;
  const concerned = new UserIndex(budgets.caches);
  /**
   * Users that this replica has reconciled. Another replica or installation can work in a namespace, and has the
   * metrics then.
   */
  const ours = new Set<string>();
  const onLeft = (key: string): void => {
    ours.delete(key);
    metrics.user(key, undefined);
  };
  const onGone = (key: string): void => {
    onLeft(key);
    concerned.forget(key);
  };
  const sources = createUserSources({ kube, namespaces, onGone, budgets, ...clockOf(options) });
  const byUser = (key: string, user: EtcdUser): readonly string[] => {
    const keys = concerned.onUserChange(key, user);
    if (ours.has(key)) metrics.user(key, concerned.stateOf(key));
    return keys;
  };
  const keysAfter = (object: KubeObject, change: WatchChangeType): readonly string[] => {
    if (!isObjectOfKind(etcdUsers, object)) return usersToReconcileAfterEvent(object, change, concerned, sources);
    if (change !== 'DELETED') return byUser(objectKeyOf(object), object);
    onGone(objectKeyOf(object));
    return [];
  };
  const loop: ControllerLoop = startLoop(options, {
    subject: 'user',
    watches: watchesOf(namespaces),
    onChange: (_, object, change) => keysAfter(object, change).forEach((key) => loop.enqueue(key)),
    onLeft,
    reconcile(key) {
      const watched = concerned.readyUser(key);
      ours.add(key);
      metrics.user(key, concerned.stateOf(key));
      return reconcileUser(ports, key, loop.isWatching() ? watched : undefined);
    },
    // Reconciles mostly wait for the API server, and hundreds of users can come at once.
    workers: 8,
  });
  const ports = createReconcilePorts(options, loop, 'user', sources);
  return loop;
}
