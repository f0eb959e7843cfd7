// What one pass asks of Kubernetes and etcd. The clients count for the pass that they run in, so no read and no step needs to know of it.
import { AsyncLocalStorage } from 'node:async_hooks';

export interface Spending {
  kubeRequests: number;
  /** Requests to Kubernetes that have no answer yet. */
  openRequests: number;
  etcdCalls: number;
}

const running = new AsyncLocalStorage<Spending>();

export const nothingSpent = (): Spending => ({ kubeRequests: 0, openRequests: 0, etcdCalls: 0 });

export const countedIn = <T>(spending: Spending, pass: () => T): T => running.run(spending, pass);

export async function asKubeRequest<T>(send: () => Promise<T>): Promise<T> {
  const spending = running.getStore() ?? nothingSpent();
  spending.kubeRequests += 1;
  spending.openRequests += 1;
  try {
    return await send();
  } finally {
    spending.openRequests -= 1;
  }
}

export function countEtcdCall(): void {
  const spending = running.getStore();
  if (spending !== undefined) spending.etcdCalls += 1;
}
