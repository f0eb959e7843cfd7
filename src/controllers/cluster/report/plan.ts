// The plan for people: `status.plan`, `status.history`, Events, and why an act failed. Pure.
import type { EtcdClusterStatus, PastPlan, PlanKind, PlanStatus } from '../../../crd/schema/etcdcluster.ts';
import { natureOf } from '../../../crd/reasons.ts';
import { forRefusedUser, withoutUnusable } from '../../../crd/helpers/pod-security.ts';
import type { Told } from '../../../kube/events.ts';
import { retrying, truncated, withFullStop } from '../../../values/sentence.ts';
import { milliseconds, rfc3339 } from '../../../values/time.ts';
import { withoutUndefined } from '../../../values/without-undefined.ts';
import { stalled, type Held } from '../gates/rule.ts';
import type { Observed } from '../observed/observed.ts';
import type { Plan } from '../plan.ts';
import type { Warning } from './warnings.ts';

/** The part of an observation that the status of a plan needs. */
export type Reported = Pick<Observed, 'cluster' | 'now'>;

const kinds = { act: 'Act', wait: 'Wait', stalled: 'Stalled', settled: 'Settled' } as const satisfies Record<
  Plan['kind'],
  PlanKind
>;

/** `status.plan`: the plan's reason and texts, with up to five other waits and warnings in `also`. */
export function planStatus(o: Reported, plan: Plan, failure?: Failure, warnings: readonly Warning[] = []): PlanStatus {
  const { kind, reason } = plan;
  const waits = plan.held.filter((held) => held.reason !== reason && !isExplainedBy(plan, held));
  const isSaid = (warning: Warning) => [plan, ...waits].some(({ message }) => message === warning.message);
  const also = [...waits, ...warnings.filter((warning) => !isSaid(warning))].slice(0, 5);
  const before = o.cluster.status?.plan;
  const isSame = before?.kind === kinds[kind] && before.reason === reason;
  return withoutUndefined<PlanStatus>({
    kind: kinds[kind],
    reason,
    ...wordsOf(plan, failure),
    also: also.length === 0 ? undefined : also.map(alsoStatus),
    sinceTime: isSame ? before.sinceTime : rfc3339(o.now),
    untilTime: 'until' in plan && plan.until !== undefined ? rfc3339(plan.until) : undefined,
  });
}

type Words = Pick<PlanStatus, 'message' | 'next' | 'action'>;

/** The texts of `status.plan`, shortened. Those of a refusal or failure replace the plan's own. */
function wordsOf(plan: Plan, failure: Failure | undefined): Words {
  const { message, next, action } = { next: undefined, action: undefined, ...plan };
  const refusal = refusalOf(failure);
  return withoutUndefined<Words>({
    message: short(refusal?.message ?? message),
    next: refusal?.next ?? (failure === undefined ? short(next) : nextAttempt(failure)),
    action: short(action ?? refusal?.action, longestInSchema),
  });
}

/** An entry of `status.plan.also`. */
const alsoStatus = ({ reason, message, action }: Held | Warning) =>
  withoutUndefined<NonNullable<PlanStatus['also']>[number]>({
    reason,
    message: short(message),
    action: short(action, longestInSchema),
  });

/** The text `next` after a failure. One that ends by itself is in no condition, so its message stays whole here. */
const nextAttempt = ({ message, degrades }: Failure): string =>
  short(retrying(message), degrades ? longest : longestInSchema);

/** The texts if Kubernetes refuses a step. `message` has its answer, possibly cut off; `kubectl get -o wide` shows it. */
const refusalOf = (failure: Failure | undefined): Words | undefined =>
  isRefusal(failure)
    ? {
        message: `Kubernetes refuses a step: ${withFullStop(causeIn(failure.message))}`,
        next: 'The operator tries again, and continues when Kubernetes accepts the step.',
        action: `${whatToFix(failure.message)}. The condition \`Degraded\` has the whole answer.`,
      }
    : undefined;

/** Maps phrases of the admission plugins to the spec field to correct: Kubernetes speaks of a Pod, and the user has written an EtcdCluster. */
const fieldsBehind: readonly (readonly [RegExp, string])[] = [
  [/no PriorityClass with name/, 'Create the PriorityClass, or correct `spec.pod.priorityClassName`'],
  [/RuntimeClass "[^"]*" not found/, 'Create the RuntimeClass, or correct `spec.pod.runtimeClassName`'],
  [/error looking up service account/, 'Create the ServiceAccount, or correct `spec.pod.serviceAccountName`'],
  [/violates PodSecurity/, 'Correct `spec.pod.securityContext` or `spec.pod.containerSecurityContext`'],
  [
    /usage per (Container|Pod) is|must specify (limits|requests)\./,
    'Set what the namespace asks for in `spec.resources`',
  ],
  [/usage per PersistentVolumeClaim is/, 'Set what the namespace asks for in `spec.storage.size`'],
];

const whatToFix = (refusal: string): string =>
  forRefusedUser(refusal) ??
  fieldsBehind.find(([phrase]) => phrase.test(refusal))?.[1] ??
  'Fix what Kubernetes names: the spec, a quota, a policy or a missing permission';

/** The cause in a refusal of Kubernetes, without `pods "x" is forbidden`: the step has named the object already, and the cause then has more room. */
export const causeIn = (refusal: string): string =>
  withoutUnusable(refusal).replace(/: \S+ "[^"]+" is (forbidden|invalid): /, ': ');

const longest = 200;
/** The most characters that the CRD allows in a text of the plan. */
export const longestInSchema = 1024;

/** Truncates a text for the status. The operator's own are short enough, so this cuts off only long quotes of Kubernetes or etcd. Commands stay whole. */
export function short(text: string, length?: number): string;
export function short(text: string | undefined, length?: number): string | undefined;
export function short(text: string | undefined, length = longest): string | undefined {
  return text && truncated(text, length);
}

/** Whether another wait makes this one redundant: the wait for a replacement already says what the replacement lacks. */
const isExplainedBy = ({ held, reason }: Plan, { reason: other }: Held): boolean =>
  other === 'WaitingForMembers' && [reason, ...held.map((h) => h.reason)].includes('WaitingForReplacement');

/** `status.history`: the last 20 plans. A plan enters it when another one replaces it. */
export function history(o: Reported, plan: Plan): PastPlan[] {
  const { plan: before, history: past = [] } = o.cluster.status ?? {};
  if (before === undefined || (before.kind === kinds[plan.kind] && before.reason === plan.reason)) return [...past];
  const { kind, reason, message, sinceTime } = before;
  return [{ kind, reason, message, sinceTime }, ...past].slice(0, 20);
}

// A plan as an Event.

/** Reasons of waits that need attention, so their Event is a Warning. */
const alarming = new Set(['MemberDown']);

/** The reason of Degraded=True, such as why Kubernetes or etcd refuses an act. Undefined for unhealthy members, and where a failure ends by itself. */
const refusal = (status: EtcdClusterStatus | undefined): string | undefined => {
  const degraded = status?.conditions?.find(({ type, status }) => type === 'Degraded' && status === 'True');
  return degraded?.reason === 'MembersUnhealthy' ? undefined : degraded?.reason;
};

/** Whether the status differs enough for an Event and a line in the log. */
export const isNews = (before: EtcdClusterStatus | undefined, status: EtcdClusterStatus): boolean =>
  headline(before) !== headline(status) || (refusal(status) !== undefined && refusal(status) !== refusal(before));

const headline = (status: EtcdClusterStatus | undefined): string =>
  [status?.plan?.kind, status?.plan?.reason].join(' ');

/** The Event for a plan: the impact, what happens next, and what the user must do. */
export function eventOf(status: EtcdClusterStatus, { kind, reason, message }: Plan): Told {
  const isWarning = kind === 'stalled' || alarming.has(reason) || refusal(status) !== undefined;
  const words = [status.plan?.message ?? message, status.plan?.next, status.plan?.action];
  return {
    type: isWarning ? 'Warning' : 'Normal',
    reason,
    message: words.filter((each) => each !== undefined).join(' '),
  };
}

/** The Events for a change of the status: one for a new plan, and one for each new warning. */
export function eventsOf(
  before: EtcdClusterStatus | undefined,
  status: EtcdClusterStatus,
  plan: Plan,
): readonly Told[] {
  const known = (before?.plan?.also ?? []).map(({ reason }) => reason);
  const warnings = (status.plan?.also ?? [])
    .filter(({ reason }) => natureOf(reason) === 'warning' && !known.includes(reason))
    .map(({ reason, message, action = '' }): Told => ({ type: 'Warning', reason, message: `${message} ${action}` }));
  return isNews(before, status) ? [eventOf(status, plan), ...warnings] : warnings;
}

// Why the last act failed, and whether Kubernetes refuses the step in a way that does not end by itself.

/** Why the last act failed. */
export interface Failure {
  readonly reason: string;
  /** The error message of Kubernetes or etcd. */
  readonly message: string;
  /** The failure does not end by itself, so `Degraded` shows it. */
  readonly degrades: boolean;
}

/** Whether Kubernetes refuses the step as forbidden or invalid: for example a quota, an admission policy, or a PriorityClass that does not exist. */
const isRefusal = (failure: Failure | undefined): failure is Failure =>
  failure?.degrades === true && ['Forbidden', 'Invalid'].includes(failure.reason);

/** Whether Kubernetes has refused the same act for a minute. Some refusals end within seconds: a new namespace has no ServiceAccount at first. */
export function isRefusedForLong({ cluster, now }: Observed, plan: Plan, failure: Failure | undefined): boolean {
  const before = cluster.status?.plan;
  const isSame = before?.kind === 'Act' && before.reason === plan.reason;
  return isRefusal(failure) && isSame && now - milliseconds(before.sinceTime) >= 60_000;
}

/** The stalled plan that is reported when a rule throws. */
export function faultPlan(error: unknown): Plan {
  const words = error instanceof Error ? error.message : String(error);
  const action = 'Report this fault with the log of the operator.';
  return { ...stalled('Bug', `The operator has a fault and changes nothing: ${words}.`, { action }), held: [] };
}
