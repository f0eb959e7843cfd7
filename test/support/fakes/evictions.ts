// What the apiserver does with an eviction, and what the disruption controller counts for it. Pure.
import type { Budget, Pod } from '../../../src/kube/objects.ts';
import { refuse } from './rules.ts';

export interface Counted {
  /** The name of the budget. */
  readonly name: string;
  readonly status: Status;
}

type Status = Required<Pick<NonNullable<Budget['status']>, keyof typeof unseen>>;

/** The budget's status after this Pod is evicted, or undefined if the eviction does not count. Throws if it is refused. */
export function evicted(budgets: readonly Budget[], pod: Pod): Counted | undefined {
  const [budget, second] = budgets.filter((each) => isOver(each, pod));
  if (second !== undefined) throw refuse('Invalid', 'This pod has more than one PodDisruptionBudget');
  if (budget === undefined || hasEnded(pod)) return undefined;
  const status = { ...unseen, ...budget.status };
  const isEnough = status.desiredHealthy > 0 && status.currentHealthy >= status.desiredHealthy;
  if (!isReady(pod) && isEnough) return undefined;
  const why = whyHeld(budget, status);
  if (why === undefined)
    return { name: nameOf(budget), status: { ...status, disruptionsAllowed: status.disruptionsAllowed - 1 } };
  throw refuse(
    'DisruptionBudget',
    `Cannot evict pod as it would violate the pod's disruption budget. The disruption budget ${nameOf(budget)} ${why}`,
  );
}

function whyHeld({ metadata }: Budget, status: Status): string | undefined {
  const { observedGeneration, currentHealthy, desiredHealthy, disruptionsAllowed } = status;
  if (observedGeneration < (metadata?.generation ?? 0)) return 'is still being processed by the server.';
  if (disruptionsAllowed > 0) return undefined;
  return `needs ${String(desiredHealthy)} healthy pods and has ${String(currentHealthy)} currently`;
}

const nameOf = ({ metadata }: Budget | Pod): string => metadata?.name ?? '';

/** The status that the disruption controller computes soon after each change. It drops Pods from `disruptedPods` once they are being deleted. */
export function counted(budget: Budget, pods: readonly Pod[]) {
  const over = pods.filter((pod) => isOver(budget, pod));
  const staying = over.filter(({ metadata }) => metadata?.deletionTimestamp === undefined);
  const names = staying.map(nameOf);
  const disrupted = Object.entries(budget.status?.disruptedPods ?? {});
  const disruptedPods = Object.fromEntries(disrupted.map(([name, at]) => [name, names.includes(name) ? at : null]));
  const desiredHealthy = Number(budget.spec?.minAvailable ?? 0);
  const currentHealthy = staying.filter((pod) => isReady(pod) && disruptedPods[nameOf(pod)] === undefined).length;
  const disruptionsAllowed = Math.max(0, currentHealthy - desiredHealthy);
  const observedGeneration = budget.metadata?.generation ?? 0;
  const counts = { observedGeneration, currentHealthy, desiredHealthy, expectedPods: over.length, disruptionsAllowed };
  return { ...counts, disruptedPods };
}

/** The status of a budget that the disruption controller has not processed yet. */
const unseen = {
  observedGeneration: 0,
  currentHealthy: 0,
  desiredHealthy: 0,
  expectedPods: 0,
  disruptionsAllowed: 0,
};

function isOver({ metadata, spec }: Budget, pod: Pod): boolean {
  const asked = Object.entries(spec?.selector?.matchLabels ?? {});
  return (
    metadata?.namespace === pod.metadata?.namespace &&
    asked.every(([name, value]) => pod.metadata?.labels?.[name] === value)
  );
}

const isReady = ({ status }: Pod): boolean =>
  status?.conditions?.some(({ type, status }) => type === 'Ready' && status === 'True') === true;

const hasEnded = ({ metadata, status }: Pod): boolean =>
  metadata?.deletionTimestamp !== undefined || ['Pending', 'Succeeded', 'Failed'].includes(status?.phase ?? '');
