// Whether the status of a cluster is current. An operator can renew its Leases and still fail to observe. Pure.
import type { EtcdCluster } from '../crd/schema/etcdcluster.ts';
import { formatAge } from './text.ts';

export interface OperatorHeartbeat {
  /** Milliseconds since the epoch, to compare with the user's clock. */
  readonly at: number;
  /** After this time without another heartbeat, no operator works. In milliseconds. */
  readonly patienceMs: number;
}

export interface NamespaceHeartbeat extends OperatorHeartbeat {
  /** By name: the last observation of each cluster that the operator has published. */
  readonly observations?: ReadonlyMap<string, OperatorHeartbeat>;
}

export interface OperatorContext {
  /** Milliseconds since the epoch. */
  readonly now: number;
  /**
   * The operator's last heartbeat in the namespace. `never`: no operator works there. Absent: the user is not allowed
   * to know.
   */
  readonly operator?: NamespaceHeartbeat | 'never' | undefined;
}

/** `observedAt`: the last observation that the operator has published. It can have made later ones. */
export type Freshness =
  | { readonly state: 'current'; readonly observedAt: number }
  | { readonly state: 'unknown'; readonly observedAt?: undefined; readonly cause: string }
  | { readonly state: 'old'; readonly observedAt?: number; readonly cause: string; readonly action: string };

export function freshnessOf({ metadata }: EtcdCluster, context: OperatorContext): Freshness {
  const { now, operator } = context;
  const observed = operator === 'never' ? undefined : operator?.observations?.get(metadata?.name ?? '');
  const absent = operatorAbsentMessage(context);
  if (absent !== undefined)
    return { state: 'old', cause: absent, action: findOperatorAdvice, ...(observed && { observedAt: observed.at }) };
  if (operator === undefined) return { state: 'unknown', cause: 'the plugin cannot read the Lease of the operator' };
  if (observed === undefined) return { state: 'unknown', cause: 'the operator has not published it yet' };
  if (!isOverdue(observed, now)) return { state: 'current', observedAt: observed.at };
  const cause = `the operator last observed this cluster ${formatAge(now - observed.at)} ago.`;
  return { state: 'old', cause, action: slowOperatorAdvice, observedAt: observed.at };
}

export const isOverdue = ({ at, patienceMs }: OperatorHeartbeat, now: number): boolean => now - at > patienceMs;

/**
 * The message that no operator works in the namespace. Undefined while one does, and if the user is not allowed to
 * know.
 */
export function operatorAbsentMessage({ now, operator }: OperatorContext): string | undefined {
  if (operator === 'never') return 'no operator works here.';
  if (operator === undefined || !isOverdue(operator, now)) return undefined;
  return `no operator has worked here for ${formatAge(now - operator.at)}.`;
}

const operatorPods = '`kubectl get pods --all-namespaces --selector=app.kubernetes.io/name=etcd-operator`';

const findOperatorAdvice = `Find out why no operator runs: ${operatorPods}.`;

const slowOperatorAdvice = `The operator runs, but can lack CPU, or answers of Kubernetes. Read its log. To find it: ${operatorPods}.`;
