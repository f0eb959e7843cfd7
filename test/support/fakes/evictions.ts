// What the apiserver does with an eviction, and what the disruption controller counts for it. Pure.
import type { DisruptionBudgetObject, Pod } from '../../../src/kube/objects.ts';
import { kubeRefusal } from './apiserver-rules.ts';

/** The name of a PodDisruptionBudget, and its status after an eviction. */
export interface BudgetUpdate {
  /** The name of the budget. */
  readonly name: string;
  readonly status: BudgetCounters;
}

/** The counters in a PodDisruptionBudget's status that decide an eviction. */
type BudgetCounters = Required<Pick<NonNullable<DisruptionBudgetObject['status']>, keyof typeof initialStatus>>;

/**
 * The budget's status after this Pod is evicted, or undefined if the eviction does not count. Throws if it is refused.
 */
export function applyEviction(budgets: readonly DisruptionBudgetObject[], pod: Pod): BudgetUpdate | undefined {
  const [budget, second] = budgets.filter((each) => coversPod(each, pod));
  if (second !== undefined) throw kubeRefusal('Invalid', 'This pod has more than one PodDisruptionBudget');
  if (budget === undefined || bypassesBudget(pod)) return undefined;
  const status = { ...initialStatus, ...budget.status };
  const isEnough = status.desiredHealthy > 0 && status.currentHealthy >= status.desiredHealthy;
  if (!isReady(pod) && isEnough) return undefined;
  const why = refusalReason(budget, status);
  if (why === undefined)
    return { name: nameOf(budget), status: { ...status, disruptionsAllowed: status.disruptionsAllowed - 1 } };
  throw kubeRefusal(
    'DisruptionBudget',
    `Cannot evict pod as it would violate the pod's disruption budget. The disruption budget ${nameOf(budget)} ${why}`,
  );
}

/** Why a PodDisruptionBudget refuses an eviction, in the API server's words. Undefined if it allows one. */
function refusalReason({ metadata }: DisruptionBudgetObject, status: BudgetCounters): string | undefined {
  const { observedGeneration, currentHealthy, desiredHealthy, disruptionsAllowed } = status;
  if (observedGeneration < (metadata?.generation ?? 0)) return 'is still being processed by the server.';
  if (disruptionsAllowed > 0) return undefined;
  return `needs ${String(desiredHealthy)} healthy pods and has ${String(currentHealthy)} currently`;
}

/** The name of a Pod or PodDisruptionBudget. */
const nameOf = ({ metadata }: DisruptionBudgetObject | Pod): string => metadata?.name ?? '';

/**
 * The PodDisruptionBudget status that the disruption controller computes soon after each change. Terminating Pods are
 * dropped from `disruptedPods`.
 */
export function budgetStatusOf(budget: DisruptionBudgetObject, pods: readonly Pod[]) {
  const over = pods.filter((pod) => coversPod(budget, pod));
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
const initialStatus = {
  observedGeneration: 0,
  currentHealthy: 0,
  desiredHealthy: 0,
  expectedPods: 0,
  disruptionsAllowed: 0,
};

/** Whether a PodDisruptionBudget selects this Pod. */
function coversPod({ metadata, spec }: DisruptionBudgetObject, pod: Pod): boolean {
  const asked = Object.entries(spec?.selector?.matchLabels ?? {});
  return (
    metadata?.namespace === pod.metadata?.namespace &&
    asked.every(([name, value]) => pod.metadata?.labels?.[name] === value)
  );
}

/** Whether a Pod has the condition Ready. */
const isReady = ({ status }: Pod): boolean =>
  status?.conditions?.some(({ type, status }) => type === 'Ready' && status === 'True') === true;

/** Whether a Pod is terminating, Pending, Succeeded or Failed, so that its eviction ignores the PodDisruptionBudget. */
const bypassesBudget = ({ metadata, status }: Pod): boolean =>
  metadata?.deletionTimestamp !== undefined || ['Pending', 'Succeeded', 'Failed'].includes(status?.phase ?? '');
