// The reconcile that the small controllers share: observe → plan → report → act. A controller is a record of what it
// does in each of these, and `startController` runs it. The status is written first, under the resourceVersion that was
// read. So two operators never do the same twice.
import type { Condition } from '../../crd/schema/status.ts';
import { dispositionOf, isTerminatingNamespaceError, KubeError, OutdatedCRDError } from '../../errors.ts';
import type { EventContent } from '../../kube/events.ts';
import type { Kube, Name } from '../../kube/kube.ts';
import type { Kind, KubeObject } from '../../kube/objects.ts';
import type { WatchChangeType } from '../../kube/watcher.ts';
import { splitKey } from '../../values/object-key.ts';
import { deepEqual } from '../../values/deep-equal.ts';
import type { WallClock } from '../../kube/operator-clock.ts';
import { foreignEndpointEvent } from '../shared/foreign-endpoint.ts';
import {
  objectKeyOf,
  watchScopesOf,
  startLoop,
  type Controller,
  type ControllerLoop,
  type LoopOptions,
} from './loop.ts';
import type { ControllerOptions } from './options.ts';
import { outdatedCRDEvent, writeStatus, type GuardedWriter } from './status.ts';

type Subject = LoopOptions['subject'];

type WithConditions = KubeObject & { readonly status?: { readonly conditions?: readonly Condition[] } | undefined };

export interface ReconcileSources extends WallClock {
  readonly kube: Kube;
}

/** The functions that make up a small controller. `O`: what it observes. `P`: its plan. `S`: what it reads from. */
export interface ControllerDefinition<K extends Subject, O extends Record<K, WithConditions>, P, S = ReconcileSources> {
  /** What logs and metrics call the object, and the field of `O` that has it. */
  readonly subject: K;
  readonly kind: Kind<O[K]>;
  /** Other objects whose changes cause a reconcile. */
  readonly related?: readonly RelatedWatch[];
  /**
   * For so many milliseconds, the object that a watch reports needs no reconcile. For kinds with thousands of finished
   * objects.
   */
  readonly idleMs?: (object: O[K], change: WatchChangeType) => number;
  /** Adjusts a requeue delay to the load. `open`: how many objects have a running or scheduled reconcile. */
  readonly paced?: (ms: number, open: number) => number;
  /** All reads. Undefined: there is nothing to do, for example because the object does not exist. */
  readonly observe: (sources: S, at: Required<Name>) => Promise<O | undefined>;
  /** For metrics. Undefined: the object is gone, or another replica works on it now. */
  readonly onObserved?: (key: string, o: O | undefined) => void;
  /** Decides what to do. Pure. */
  readonly plan: (o: O) => P;
  /**
   * Saves what the new status would lose, and resolves to the plan with the result. Only for writes that do no harm if
   * two operators make them.
   */
  readonly beforeReport?: (writer: GuardedWriter, o: O, plan: P) => Promise<P>;
  /** The status. Pure. */
  readonly report: (o: O, plan: P) => O[K]['status'];
  /** The Event and the line in the log, when the status or the reason of a condition has changed. */
  readonly event: (plan: P, status: O[K]['status']) => EventContent | undefined;
  /** An Event for a change of the status that no condition shows. */
  readonly statusEvent?: (before: O[K]['status'], after: O[K]['status']) => EventContent | undefined;
  /** All writes besides the status. The object has the resourceVersion of the last write. */
  readonly act: (writer: GuardedWriter, object: O[K], plan: P) => Promise<void>;
  /**
   * The status follows the act, and can have its result. Only for writes that do no harm if two operators make them.
   */
  readonly actsFirst?: true;
  /**
   * Kubernetes has refused a write of `act`, for a quota or a policy for example. Undefined: the status stays, and the
   * reconcile fails.
   */
  readonly afterRefusal?: (o: O, plan: P, refusal: KubeError) => AfterRefusal<P> | undefined;
  /** Milliseconds until the next reconcile. Undefined: only after a change. */
  readonly nextReconcileMs: (o: O, plan: P) => number | undefined;
}

/** A watch of another kind, whose objects name the one to reconcile in a label. */
interface RelatedWatch {
  readonly kind: Kind<KubeObject>;
  /** Only objects with these labels are watched. */
  readonly labels?: Readonly<Record<string, string>>;
  /** The label that names the object to reconcile, in the same namespace. */
  readonly nameLabel: string;
}

/** What a reconcile reports and does after Kubernetes has refused one of its writes. */
interface AfterRefusal<P> {
  /** The status reports this plan instead. The reconcile does not act on it. */
  readonly plan: P;
  /** The reconcile then fails, and the queue backs off. Otherwise the plan says when the next one follows. */
  readonly fails: boolean;
}

export function startController<K extends Subject, O extends Record<K, WithConditions>, P, S>(
  options: ControllerOptions,
  controller: ControllerDefinition<K, O, P, S>,
  sources: S,
): Controller {
  const { subject, kind, related = [], idleMs = () => 0, paced = (ms) => ms, onObserved } = controller;
  const loop: ControllerLoop = startLoop(options, {
    subject,
    watches: watchScopesOf(options.namespaces).flatMap((scope) => [
      { kind, scope },
      ...related.map(({ kind, labels }) => ({ kind, scope: labels === undefined ? scope : { ...scope, labels } })),
    ]),
    onChange(changed, object, change) {
      const ms = isObjectOfKind(kind, object) ? idleMs(object, change) : 0;
      const key = changed === kind ? objectKeyOf(object) : keyInLabel(related, changed, object);
      if (key === undefined || ms === Infinity) return;
      if (ms > 0) loop.later(key, ms);
      else loop.enqueue(key);
    },
    ...(onObserved && { onLeft: (key: string) => onObserved(key, undefined) }),
    reconcile: (key) => runReconcile(controller, ports, key),
  });
  const later = (key: string, ms: number): void => loop.later(key, paced(ms, loop.size()));
  const ports = createReconcilePorts(options, { ...loop, later }, subject, sources);
  return loop;
}

export const isObjectOfKind = <T extends KubeObject>({ kind }: Kind<T>, object: KubeObject): object is T =>
  object.kind === kind;

/** The `namespace/name` to reconcile after a related object has changed, from that object's label. */
function keyInLabel(
  related: readonly RelatedWatch[],
  changed: Kind<KubeObject>,
  { metadata }: KubeObject,
): string | undefined {
  const label = related.find(({ kind }) => kind === changed)?.nameLabel;
  const name = label === undefined ? undefined : metadata?.labels?.[label];
  return name === undefined || name === '' ? undefined : `${metadata?.namespace ?? ''}/${name}`;
}

/** Requeue delay after a write that was based on stale data. */
export const observeAgainMs = 200;

/** Runs one reconcile, and schedules the next. `key` is `namespace/name`. A throw makes the queue back off. */
export async function runReconcile<K extends Subject, O extends Record<K, WithConditions>, P, S>(
  controller: ControllerDefinition<K, O, P, S>,
  ports: ReconcilePorts<S>,
  key: string,
): Promise<void> {
  const { namespace, name } = splitKey(key);
  const o = await controller.observe(ports.sources, { namespace, name });
  controller.onObserved?.(key, o);
  if (o === undefined) return;
  try {
    const decided = controller.plan(o);
    const plan = await reportAndAct(
      controller,
      ports,
      o,
      (await controller.beforeReport?.(ports, o, decided)) ?? decided,
    );
    const ms = controller.nextReconcileMs(o, plan);
    if (ms !== undefined) ports.later(key, ms);
  } catch (error) {
    if (error instanceof OutdatedCRDError) ports.recordEvent(o[controller.subject], outdatedCRDEvent(error));
    if (dispositionOf(error) !== 'observeAgain') throw error;
    ports.later(key, observeAgainMs);
  }
}

/** Writes the status and acts on the plan. Resolves to the plan that the status reports in the end. */
async function reportAndAct<K extends Subject, O extends Record<K, WithConditions>, P, S>(
  controller: ControllerDefinition<K, O, P, S>,
  ports: ReconcilePorts<S>,
  observed: O,
  plan: P,
): Promise<P> {
  const { subject, act, actsFirst = false, afterRefusal } = controller;
  const o = actsFirst ? observed : await writeReport(controller, ports, observed, plan);
  try {
    await act(ports, o[subject], plan);
  } catch (error) {
    const instead = isReportableRefusal(error) ? afterRefusal?.(o, plan, error) : undefined;
    if (instead === undefined) throw error;
    await writeReport(controller, ports, o, instead.plan);
    if (instead.fails) throw error;
    return instead.plan;
  }
  if (actsFirst) await writeReport(controller, ports, o, plan);
  return plan;
}

/**
 * Whether Kubernetes has refused a write in a way that belongs in the status. Not for a namespace that is being
 * deleted.
 */
const isReportableRefusal = (error: unknown): error is KubeError =>
  error instanceof KubeError && dispositionOf(error) === 'retrySlowly' && !isTerminatingNamespaceError(error);

/** Writes the status if it has changed. Resolves to the observation with the object as it is then. */
async function writeReport<K extends Subject, O extends Record<K, WithConditions>, P, S>(
  { subject, kind, report, event, statusEvent }: ControllerDefinition<K, O, P, S>,
  ports: ReconcilePorts<S>,
  o: O,
  plan: P,
): Promise<O> {
  const object = o[subject];
  const status = report(o, plan);
  if (deepEqual(status, object.status)) return o;
  const written = await writeStatus(ports, kind, object, status);
  const changeEvent =
    conditionsFingerprint(status) === conditionsFingerprint(object.status) ? undefined : event(plan, status);
  for (const content of [
    changeEvent,
    statusEvent?.(object.status, status),
    foreignEndpointEvent(object.status, status),
  ])
    if (content !== undefined) ports.recordEvent(object, content);
  return { ...o, [subject]: written };
}

/** The types, statuses and reasons of all conditions as one string, to detect a change. */
const conditionsFingerprint = (status: WithConditions['status']): string =>
  (status?.conditions ?? []).map((c) => `${c.type} ${c.status} ${c.reason}`).join();

export interface ReconcilePorts<S> extends GuardedWriter {
  readonly sources: S;
  /** Schedules the next reconcile, in milliseconds. */
  readonly later: (key: string, ms: number) => void;
  /** Logs and records an Event. */
  readonly recordEvent: (object: KubeObject, event: EventContent) => void;
}

/** Builds the I/O of a reconcile from the controller's options. `subject`: what the log calls the object. */
export const createReconcilePorts = <S>(
  { writer, mayWrite, events, log }: ControllerOptions,
  loop: ControllerLoop,
  subject: Subject,
  sources: S,
): ReconcilePorts<S> => ({
  sources,
  kube: writer,
  mayWrite,
  later: loop.later,
  recordEvent(object, event) {
    const { reason, message } = event;
    log.info({ [subject]: objectKeyOf(object), reason, message }, 'decided');
    events.record(object, event);
  },
});
