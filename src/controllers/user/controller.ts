// The controller of EtcdUsers. It writes their Secret and their status, and never talks to etcd: a rule of the cluster makes the users.
import { clusterOfUser } from '../../crd/helpers/access.ts';
import type { EtcdUser } from '../../crd/schema/etcduser.ts';
import { grantsName } from '../../crd/helpers/grants.ts';
import { etcdClusters, etcdUsers } from '../../crd/kinds.ts';
import { labels } from '../../crd/labels.ts';
import { configMaps, type KubeObject } from '../../kube/objects.ts';
import type { Change, Watched } from '../../kube/watcher.ts';
import { hash } from '../../values/hash.ts';
import { same } from '../../values/same.ts';
import { milliseconds, togetherMs } from '../../values/time.ts';
import { keyOf, scopesOf, startLoop, type Controller, type ControllerOptions, type Loop } from '../runtime/loop.ts';
import { isOfKind, portsOf, runPass, type PassPorts, type SmallController } from '../runtime/passes.ts';
import { actOnUser } from './act.ts';
import { Concerned, isAtRest } from './concerned.ts';
import { around, observeUser } from './observe.ts';
import type { ObservedUser } from './observed.ts';
import { userSources, type UserSources } from './offer.ts';
import { planUser, withoutKeys, type UserPlan } from './plan.ts';
import { secretRefused } from './refusals.ts';
import { reportUser } from './report.ts';

const userController = (sources: UserSources): SmallController<'user', ObservedUser, UserPlan, UserSources> => ({
  subject: 'user',
  kind: etcdUsers,
  observe: observeUser,
  plan: planUser,
  report: reportUser,
  event: ({ state, reason, message }) => ({ type: state === 'stalled' ? 'Warning' : 'Normal', reason, message }),
  act: (writer, user, plan) => actOnUser(sources, writer, user, plan),
  // Two operators cannot mix their keys: a write needs the resourceVersion of the Secret that was read.
  actsFirst: true,
  afterRefusal: (_o, _plan, { message }) => ({ plan: secretRefused(message), fails: false }),
  nextPassMs,
});

/** Time between two reconciles of an idle user. No watch tells that somebody has changed a Secret. */
const idleMs = 45_000;
/** The interval while somebody probably corrects a Secret or a quota. */
const soonMs = 4_000;
const unwatched = ['SecretTaken', 'SecretRefused', withoutKeys.reason];

function nextPassMs({ now, user }: ObservedUser, { step, replaces, reason }: UserPlan): number {
  if (step !== undefined || replaces === true) return 0;
  const ready = user.status?.conditions?.find(({ type }) => type === 'Ready');
  const isOld = ready?.reason === reason && now - milliseconds(ready.lastTransitionTime) >= togetherMs;
  // The users of a cluster are reconciled at the same time, so that they share its reads. Each cluster has its own offset.
  const moment = Number.parseInt(hash(clusterOfUser(user)).slice(0, 6), 16);
  return unwatched.includes(reason) && !isOld ? soonMs : idleMs - ((now + moment) % idleMs);
}

/** Reconciles one EtcdUser. `watched`: as its watch has it. While nothing is to do, only its Secret is read. Before a write, it reads again. */
export async function reconcileUser(ports: PassPorts<UserSources>, key: string, watched?: EtcdUser): Promise<void> {
  if (watched !== undefined && isAtRest(watched)) {
    const o = await around(ports.sources, watched);
    const plan = planUser(o);
    if (plan.step === undefined && same(reportUser(o, plan), watched.status))
      return ports.later(key, nextPassMs(o, plan));
  }
  return runPass(userController(ports.sources), ports, key);
}

/** The watches. That of EtcdUsers is optional: an installation with its own, older role works without them. */
const watchesOf = (namespaces: readonly string[]): readonly Watched[] =>
  scopesOf(namespaces).flatMap((scope): Watched[] => [
    { kind: etcdUsers, scope, optional: true },
    { kind: etcdClusters, scope },
    { kind: configMaps, scope: { ...scope, labels: { [labels.managedBy]: 'etcd-operator' } } },
  ]);

/** The EtcdUsers that a change of a cluster or of its notes concerns. */
function usersAround(
  object: KubeObject,
  change: Change,
  concerned: Concerned,
  sources: UserSources,
): readonly string[] {
  const key = keyOf(object);
  const present = <T>(it: T): T | undefined => (change === 'DELETED' ? undefined : it);
  if (isOfKind(etcdClusters, object)) {
    sources.clusters.forget(key);
    return concerned.byCluster(key, present(object));
  }
  if (!isOfKind(configMaps, object) || !key.endsWith(grantsName(''))) return [];
  sources.notes.forget(key);
  return concerned.byNotes(key, present(object));
}

export function startUsers(options: ControllerOptions): Controller {
  const { kube, namespaces, metrics, budgets } = options;
  const concerned = new Concerned(budgets.caches);
  /** Users that this replica has reconciled. Another replica or installation can work in a namespace, and has the metrics then. */
  const ours = new Set<string>();
  const onLeft = (key: string): void => {
    ours.delete(key);
    metrics.user(key, undefined);
  };
  const onGone = (key: string): void => {
    onLeft(key);
    concerned.forget(key);
  };
  const sources = userSources({ kube, namespaces, onGone, budgets, now: () => Date.now() });
  const byUser = (key: string, user: EtcdUser): readonly string[] => {
    const keys = concerned.byUser(key, user);
    if (ours.has(key)) metrics.user(key, concerned.stateOf(key));
    return keys;
  };
  const keysAfter = (object: KubeObject, change: Change): readonly string[] => {
    if (!isOfKind(etcdUsers, object)) return usersAround(object, change, concerned, sources);
    if (change !== 'DELETED') return byUser(keyOf(object), object);
    onGone(keyOf(object));
    return [];
  };
  const loop: Loop = startLoop(options, {
    subject: 'user',
    watches: watchesOf(namespaces),
    onChange: (_, object, change) => keysAfter(object, change).forEach((key) => loop.enqueue(key)),
    onLeft,
    pass(key) {
      const watched = concerned.atRest(key);
      ours.add(key);
      metrics.user(key, concerned.stateOf(key));
      return reconcileUser(ports, key, loop.isWatching() ? watched : undefined);
    },
    // Reconciles mostly wait for the API server, and hundreds of users can come at once.
    workers: 8,
  });
  const ports = portsOf(options, loop, 'user', sources);
  return loop;
}
