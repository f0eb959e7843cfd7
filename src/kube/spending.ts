// What one pass asks of Kubernetes and etcd. The clients count for the pass that they run in, so no read and no step needs to know of it.
import { AsyncLocalStorage } from 'node:async_hooks';
import { monotonicClock } from './clock.ts';
import type { PassMemory } from './pass-budget.ts';

export interface Spending {
  kubeRequests: number;
  /** Requests that wait for the API server now. */
  openRequests: number;
  etcdCalls: number;
  /** When the pass began, or its last request or call ended, with any result. By the monotonic clock. */
  progressAt: number;
  /** Absent: the pass can hold any amount. */
  memory?: PassMemory | undefined;
}

const running = new AsyncLocalStorage<Spending>();

export const nothingSpent = (): Spending => ({
  kubeRequests: 0,
  openRequests: 0,
  etcdCalls: 0,
  progressAt: monotonicClock.now(),
});

export const countedIn = <T>(spending: Spending, pass: () => T): T => running.run(spending, pass);

/** Of the pass that the caller runs in. */
export const passMemory = (): PassMemory | undefined => running.getStore()?.memory;

/** `isForKubelet`: the API server only passes the request on, and one node makes it slow. */
export async function asKubeRequest<T>(send: () => Promise<T>, isForKubelet: boolean): Promise<T> {
  const spending = running.getStore() ?? nothingSpent();
  spending.kubeRequests += 1;
  const open = isForKubelet ? 0 : 1;
  spending.openRequests += open;
  try {
    return await send();
  } finally {
    spending.openRequests -= open;
    spending.progressAt = monotonicClock.now();
  }
}

/** Counts a call that has ended. */
export function countEtcdCall(): void {
  const spending = running.getStore();
  if (spending === undefined) return;
  spending.etcdCalls += 1;
  spending.progressAt = monotonicClock.now();
}
