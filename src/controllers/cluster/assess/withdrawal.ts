// A member is withdrawn from the client Service for its defragmentation. Pure.
// The closed readiness gate is the only record, and it expires: a killed operator or a cancelled defragmentation leaves
// no member withdrawn.
import { parseTimeMs } from '../../../values/time.ts';
import type { ObservedMember } from '../observed/member.ts';
import type { Observed } from '../observed/observed.ts';
import { healthyVoters } from './members.ts';
import { readAllowanceMs } from './space.ts';

/**
 * Time for EndpointSlices and proxies to follow a member's closed readiness gate. The time of the gate is in whole
 * seconds.
 */
const propagationMs = 3_000;
/** The longest wait for the kubelet to mark the Pod as not ready. A silent kubelet must not keep a database full. */
export const kubeletTimeoutMs = 15_000;
/** A member whose defragmentation, restart or removal has not begun after this time gets clients again. */
export const withdrawalExpiryMs = 60_000;

/** Whether the client Service sends clients to the member: its Pod is ready, in quorum and not terminating. */
export const isInService = ({ pod }: ObservedMember): boolean => pod?.inQuorum === true && pod.ready && !pod.deleting;

/** When the member was last defragmented, in milliseconds since the epoch. Zero if it never was. */
const defragmentedAt = ({ latch }: ObservedMember): number =>
  latch.defragmented === undefined ? 0 : parseTimeMs(latch.defragmented);

/** Whether the client Service has a healthy voter besides this member. */
export const doesAnotherServe = (o: Observed, m: ObservedMember): boolean =>
  healthyVoters(o).some((other) => other !== m && isInService(other));

/** Whether the member was taken out of the client Service less than `ms` ago, and not defragmented since. */
function isWithdrawnWithin({ now }: Observed, m: ObservedMember, ms: number): boolean {
  const since = m.pod?.withdrawnAt;
  return since !== undefined && defragmentedAt(m) <= since && Math.abs(now - since) < ms;
}

/** Whether the readiness gate of a healthy member stays closed, because its defragmentation is about to begin. */
export const staysWithdrawn = (o: Observed, m: ObservedMember): boolean =>
  isWithdrawnWithin(o, m, withdrawalExpiryMs) && doesAnotherServe(o, m);

/** Whether the member's readiness gate is closed, but the client Service possibly still sends new clients to it. */
export const isBeingWithdrawn = (o: Observed, m: ObservedMember): boolean =>
  isWithdrawnWithin(o, m, m.pod?.ready === true ? kubeletTimeoutMs : propagationMs);

/** Whether the member was withdrawn or defragmented lately, and is not back in the Service yet. */
export function isReturningToService(o: Observed, m: ObservedMember): boolean {
  const since = Math.max(m.pod?.withdrawnAt ?? 0, defragmentedAt(m));
  return !isInService(m) && Math.abs(o.now - since) < withdrawalExpiryMs + 2 * readAllowanceMs(o);
}
