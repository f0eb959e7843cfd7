// Waits for objects that are being deleted. Pure.
import { podStartTimeoutMs } from '../../../../values/platform-times.ts';
import { formatShortList } from '../../../../values/sentence.ts';
import { outOfServiceCommand, unresponsiveNodesOf, type PodHolder } from './dead-nodes.ts';
import { clusterName } from '../../assess/identity.ts';
import type { ObservedMember } from '../../observed/member.ts';
import type { Observed } from '../../observed/observed.ts';
import { kubectl, removeFinalizerCommand } from './commands.ts';
import { wait, type Held, type UnmetNeeds } from './rule.ts';

// Deleted Pods that stay. The operator never force-deletes them: two processes could then run as one member.

/** The status texts on terminating Pods whose node does not answer: why they stay, and how the user frees them. */
export function explainStuckPods(o: Observed, holders: readonly PodHolder[]): { next?: string; action?: string } {
  const nodes = unresponsiveNodesOf(o, holders);
  if (nodes.length === 0) return {};
  const names = formatShortList(nodes);
  const isKnown = nodes.some((node) => o.nodes[node] !== undefined);
  return {
    next: isKnown
      ? `Pods stay until node ${names} answers again: their processes could still run.`
      : `If this stays, node ${names} is probably down.`,
    action: `Only if the machine is switched off for good, run ${outOfServiceCommand(nodes)}.`,
  };
}

/**
 * Turns the wait for the deleted Pods of these members into a stall, if one stays long after its grace period, whatever
 * the cause is. Not on a node that does not answer, which can come back.
 */
export function holdForTerminatingPods(o: Observed, members: readonly ObservedMember[], waiting: Held): Held {
  const onLiveNodes = members.filter((m) => isKeptByFinalizer(m) || unresponsiveNodesOf(o, [m]).length === 0);
  const overdue = onLiveNodes.find(({ pod }) => o.now - (pod?.deletedAt ?? o.now) >= podStartTimeoutMs);
  if (overdue !== undefined)
    return { ...waiting, kind: 'stalled', reason: 'WaitingForDeletedPods', ...explainCause(o, overdue) };
  const kept = members.find(isKeptByFinalizer);
  const others = members.filter((m) => !onLiveNodes.includes(m));
  return { ...waiting, ...(kept && explainCause(o, kept)), ...explainStuckPods(o, others) };
}

/** Whether only the finalizer of another controller keeps the Pod: its containers have ended. */
const isKeptByFinalizer = ({ pod }: ObservedMember): boolean => pod?.finished === true && pod.finalizer !== undefined;

function explainCause(o: Observed, m: ObservedMember) {
  const { name, pod: { finalizer = '' } = {} } = m;
  if (!isKeptByFinalizer(m))
    return {
      next: `The grace period of Pod ${name} is over, and its kubelet has not ended it.`,
      action: `Repair the cause that its events name: ${kubectl(o, `describe pod ${name}`)}. Do not force-delete the Pod: etcd could still run.`,
    };
  return {
    next: `Pod ${name} has ended, and stays until its finalizer ${finalizer} is removed.`,
    action: `Check the controller of this finalizer. If it is gone, run ${removeFinalizerCommand(o, `pod ${name}`, finalizer, 0)}.`,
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
