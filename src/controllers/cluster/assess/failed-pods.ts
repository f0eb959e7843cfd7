// Members whose Pods keep ending, for example because the kubelet rejects or evicts them. Pure.
// Danger avoided: the operator recreates such Pods in a hot loop, and each new Pod hides why the last one ended.
import type { FailedPods, ObservedMember } from '../observed/member.ts';
import type { Observed } from '../observed/observed.ts';
import { hasTimerLasted, timer } from '../observed/timers.ts';

/** The back-off is that of the kubelet for a container that crashes. */
const firstBackOffMs = 10_000;
const maxBackOffMs = 300_000;

/** The failed Pods of the member, if there was more than one. A single one is no sign of a lasting cause. */
export const repeatedFailureOf = ({ failedPods }: ObservedMember): FailedPods | undefined =>
  failedPods !== undefined && failedPods.count > 1 ? failedPods : undefined;

/** Whether a Pod has also failed after a back-off. */
export const hasFailedAfterBackOff = ({ failedPods }: ObservedMember): boolean => (failedPods?.count ?? 0) > 2;

/**
 * Says so if the member's Pods keep ending soon after etcd has started. They get no back-off, because each one serves
 * for a while. The kubelet can drop its reason if etcd exits cleanly.
 */
export function describeShortLivedPods({ shortLivedPods }: ObservedMember): string | undefined {
  const { count = 0, message = '' } = { ...shortLivedPods };
  return count > 1 ? `its Pods keep ending soon after their start${message && `: ${message}`}` : undefined;
}

export function isBackOffOver(o: Observed, m: ObservedMember): boolean {
  const { count = 0 } = m.failedPods ?? {};
  return hasTimerLasted(o, timer('ended', m), Math.min(maxBackOffMs, firstBackOffMs * 2 ** (count - 2)));
}
