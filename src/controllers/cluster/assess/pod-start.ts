// Whether a member's Pod waits for Kubernetes, and for how long. Pure.
// Danger avoided: a slow start counts as a failed change, and a person or a GitOps tool reverts a good spec.
import { podStartTimeoutMs, unschedulableAdviceMs } from '../../../values/platform-times.ts';
import type { ObservedMember } from '../observed/member.ts';
import type { Observed } from '../observed/observed.ts';

/**
 * Whether the Pod waits for a node, its volume, an init container, its image or its ticket. That says nothing about
 * the spec, unlike a container that exits, or that the kubelet refuses.
 */
export function awaitsPlatform({ pod }: ObservedMember): boolean {
  if (pod === undefined || pod.deleting) return false;
  const { state, blocked, timedOut } = pod.container;
  return state === 'awaitsTicket' || (state === 'pending' && (blocked !== true || timedOut === true));
}

/** Whether the start of the Pod has made no progress for `podStartTimeoutMs`. A new Pod starts the time again. */
export const isPodStartOverdue = ({ now }: Observed, { pod }: ObservedMember): boolean =>
  now - (pod?.progressedAt ?? pod?.createdAt ?? now) >= podStartTimeoutMs;

/** Whether the Pod has found no node for longer than the scheduler needs when other Pods are still terminating. */
export const isUnschedulable = ({ now }: Observed, { pod }: ObservedMember): boolean =>
  pod?.unschedulableSince !== undefined && now - pod.unschedulableSince >= unschedulableAdviceMs;
