// The plan of the operator, as data and as lines for people. Pure.
import type { Observed } from '../controllers/cluster/observed/observed.ts';
import type { Plan } from '../controllers/cluster/plan.ts';
import { warningsOf } from '../controllers/cluster/report/warnings.ts';
import { formatMinutesSeconds } from '../values/table.ts';
import { rfc3339 } from '../values/time.ts';

interface Remark {
  readonly reason: string;
  readonly message: string;
  readonly action?: string | undefined;
}

export interface PlanSummary extends Remark {
  readonly kind: (typeof planKindLabels)[Plan['kind']];
  readonly next?: string | undefined;
  /** When a wait ends, and how many milliseconds after the observation that is. */
  readonly until?: { readonly time: string; readonly afterMs: number } | undefined;
  /** Other waits, and warnings. */
  readonly also: readonly Remark[];
  /** What Kubernetes or etcd has refused at the last attempt. */
  readonly refused?: Remark | undefined;
}

const planKindLabels = { act: 'Act', wait: 'Wait', stalled: 'Stalled', settled: 'Settled' } as const;

export function summarizePlan(o: Observed, plan: Plan): PlanSummary {
  const until = 'until' in plan ? plan.until : undefined;
  const refused = o.refusals?.plan;
  return {
    kind: planKindLabels[plan.kind],
    reason: plan.reason,
    message: plan.message,
    next: 'next' in plan ? plan.next : undefined,
    action: 'action' in plan ? plan.action : undefined,
    until: until === undefined ? undefined : { time: rfc3339(until), afterMs: until - o.now },
    also: [...plan.held, ...warningsOf(o)].map(({ reason, message, action }) => ({ reason, message, action })),
    refused: refused && { reason: refused.reason, message: refused.message },
  };
}

export const formatPlan = ({ kind, until, also, refused, ...plan }: PlanSummary): string[] => [
  `${kind} ${plan.reason}`,
  ...[plan.message, plan.next, plan.action].filter((text) => text !== undefined),
  ...(until === undefined ? [] : [`Until ${until.time} (${formatRelativeTime(until.afterMs)}).`]),
  ...also.map(({ reason, message, action = '' }) => `Also: ${reason}: ${message} ${action}`.trimEnd()),
  ...(refused === undefined ? [] : [`Refused at the last attempt: ${refused.reason}: ${refused.message}`]),
];

/** Says how long before or after the observation something happens. */
const formatRelativeTime = (ms: number): string =>
  ms < 0 ? `${formatMinutesSeconds(-ms)} before this reconcile` : `${formatMinutesSeconds(ms)} after this reconcile`;
