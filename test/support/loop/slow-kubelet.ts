// A change that needs new Pods, with a kubelet that is slow to report Ready.
import type { WriteInterceptor, TestEnv } from './loop.ts';

/**
 * Returns a write interceptor that keeps the second evicted member from ever being reported Ready, though etcd serves
 * there.
 */
export function slowKubelet(env: TestEnv, around: WriteInterceptor = (_, go) => go()): WriteInterceptor {
  let evictions = 0;
  return async (write, go) => {
    if (write === 'evict Pod') evictions += 1;
    const { step } = (await env.cluster()).status ?? {};
    if (write === 'evict Pod' && evictions === 2) env.kubelet.failProbes(step?.target ?? '');
    return around(write, go);
  };
}
