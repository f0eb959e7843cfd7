// A member is withdrawn from the client Service for its defragmentation. Pure.
// The closed readiness gate is the only record, and it expires: a killed operator or a cancelled defragmentation leaves no member withdrawn.
import { parseTimeMs } from '../../../values/time.ts';
import type { ObservedMember } from '../observed/member.ts';
import type { Observed } from '../observed/observed.ts';
import { healthyVoters } from './members.ts';
import { readAllowanceMs } from './space.ts';

/** Time for EndpointSlices and proxies to follow a closed gate. The time of the gate is in whole seconds. */
const propagationMs = 3_000;
/** The longest wait for the kubelet to mark the Pod as not ready. A silent kubelet must not keep a database full. */
const kubeletTimeoutMs = 15_000;
/** A member whose defragmentation has not begun after this time gets clients again. */
const withdrawalExpiryMs = 60_000;

const isInService = ({ pod }: ObservedMember): boolean => pod?.inQuorum === true && pod.ready && !pod.deleting;

const defragmentedAt = ({ latch }: ObservedMember): number =>
  latch.defragmented === undefined ? 0 : parseTimeMs(latch.defragmented);

/** Whether the client Service has a healthy voter besides this member. */
export const doesAnotherServe = (o: Observed, m: ObservedMember): boolean =>
  healthyVoters(o).some((other) => other !== m && isInService(other));

/** Whether the member was withdrawn less than `ms` ago, and not defragmented since. */
function isWithdrawnWithin({ now }: Observed, m: ObservedMember, ms: number): boolean {
  const since = m.pod?.withdrawnAt;
  return since !== undefined && defragmentedAt(m) <= since && Math.abs(now - since) < ms;
}

/** Whether the gate of a healthy member stays closed, because its defragmentation is about to begin. */
export const staysWithdrawn = (o: Observed, m: ObservedMember): boolean =>
  isWithdrawnWithin(o, m, withdrawalExpiryMs) && doesAnotherServe(o, m);

/** Whether the gate is closed, but the Service possibly still sends new clients to the member. */
export const isBeingWithdrawn = (o: Observed, m: ObservedMember): boolean =>
  isWithdrawnWithin(o, m, m.pod?.ready === true ? kubeletTimeoutMs : propagationMs);

/** Whether the member was withdrawn or defragmented lately, and is not back in the Service yet. */
export function isReturningToService(o: Observed, m: ObservedMember): boolean {
  const since = Math.max(m.pod?.withdrawnAt ?? 0, defragmentedAt(m));
  return !isInService(m) && Math.abs(o.now - since) < withdrawalExpiryMs + 2 * readAllowanceMs(o);
}
