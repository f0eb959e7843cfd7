// Waits for objects that are being deleted. Pure.
import { formatShortList } from '../../../../values/sentence.ts';
import { outOfServiceCommand, unresponsiveNodesOf, type PodHolder } from './dead-nodes.ts';
import { clusterName } from '../../assess/identity.ts';
import type { ObservedMember } from '../../observed/member.ts';
import type { Observed } from '../../observed/observed.ts';
import { kubectl, removeFinalizerCommand } from './commands.ts';
import { wait, type Held, type UnmetNeeds } from './rule.ts';

// Deleted Pods that stay, because their node does not answer, or because of a finalizer. The operator never
// force-deletes them: two processes could then run as one member.

type TerminatingPod = PodHolder | ObservedMember;

/** Whether only the finalizer of another controller keeps the Pod of a member: its containers have ended. */
export const isKeptByFinalizer = (m: TerminatingPod): m is ObservedMember =>
  'latch' in m && m.pod?.finished === true && m.pod.finalizer !== undefined;

function explainFinalizer(o: Observed, { name, pod }: ObservedMember) {
  const finalizer = pod?.finalizer ?? '';
  return {
    next: `Pod ${name} has ended, and stays until its finalizer ${finalizer} is removed.`,
    action: `Check the controller of this finalizer. If it is gone, run ${removeFinalizerCommand(o, `pod ${name}`, finalizer, 0)}.`,
  };
}

/** The status texts on terminating Pods that Kubernetes does not remove: why they stay, and how the user frees them. */
export function explainStuckPods(o: Observed, members: readonly TerminatingPod[]): { next?: string; action?: string } {
  const nodes = unresponsiveNodesOf(o, members);
  const kept = members.find(isKeptByFinalizer);
  if (nodes.length === 0) return kept === undefined ? {} : explainFinalizer(o, kept);
  const names = formatShortList(nodes);
  const isKnown = nodes.some((node) => o.nodes[node] !== undefined);
  return {
    next: isKnown
      ? `Pods stay until node ${names} answers again: their processes could still run.`
      : `If this stays, node ${names} is probably down.`,
    action: `Only if the machine is switched off for good, run ${outOfServiceCommand(nodes)}.`,
  };
}

// The wait for an earlier cluster with the same name that is still being deleted.

/**
 * Waits until the objects of an earlier cluster with this name are deleted. `objects`: as kubectl takes them, for
 * example `pod/shop-abcde`.
 */
export const waitForOldCluster = (o: Observed, objects: readonly string[], unmet: UnmetNeeds): Held =>
  wait(
    'WaitingForOldCluster',
    `The old cluster "${clusterName(o).name}" is still being deleted. These objects are left: ${formatShortList(objects)}.`,
    {
      next: 'The new cluster continues when these objects are deleted.',
      action: `If this takes minutes, run ${kubectl(o, `delete ${objects.join(' ')}`)}.`,
      lacks: unmet,
    },
  );
