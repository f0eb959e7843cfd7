// Keeps the NetworkPolicy as `spec.networkPolicy` asks. A new cluster gets no Pod without it. Any other cluster is
// repaired without it.
import { clusterName } from '../../assess/identity.ts';
import {
  isBeforeFirstPod,
  isPolicyRefused,
  policyDifference,
  wantsNetworkPolicy,
} from '../../assess/network/network-policy.ts';
import { isSwitching } from '../../assess/standby/standby.ts';
import type { Observed } from '../../observed/observed.ts';
import { applyNetworkPolicyStep } from '../../steps/network-policy.ts';
import { act, stalled, withIndependentSteps, withLowPriority, type Act, type Held, type Rule } from '../shared/rule.ts';
import { waitForOldCluster } from '../shared/terminating.ts';
import { policyNameOf, policyObstacle } from './network-policy.ts';

export const networkPolicyRule: Rule = {
  name: 'network-policy',
  does: 'Creates the NetworkPolicy before the first Pod, repairs it, and deletes it when the spec no longer enables it.',
  avoids: 'Members start unprotected, or a policy that Kubernetes refuses delays a repair.',
  decide(o) {
    if (!wantsNetworkPolicy(o)) return removeNetworkPolicy(o);
    const obstacle = policyObstacle(o);
    if (obstacle === undefined) return policyDifference(o) === 'Other' ? applyNetworkPolicy(o) : undefined;
    return isBeforeFirstPod(o) ? holdNewCluster(o, obstacle.cause, obstacle.action) : undefined;
  },
};

/**
 * The act that creates or updates the cluster's NetworkPolicy. Before the first Pod, all later rules wait for its
 * creation.
 */
function applyNetworkPolicy(o: Observed): Act | undefined {
  const isMissing = o.networkPolicy?.live === undefined;
  const message = `The operator ${isMissing ? 'creates' : 'updates'} the NetworkPolicy ${policyNameOf(o)}. No member restarts.`;
  const doing = act('ApplyingNetworkPolicy', message, [applyNetworkPolicyStep(o)]);
  if (isMissing && isBeforeFirstPod(o)) return { ...doing, lacks: 'everything' };
  return withIndependentSteps(withLowPriorityIfRefused(o, doing));
}

function removeNetworkPolicy(o: Observed): Act | undefined {
  const uid = o.networkPolicy?.live?.metadata?.uid;
  if (uid === undefined) return undefined;
  const name = policyNameOf(o);
  const message = `The operator deletes the NetworkPolicy ${name}, because spec.networkPolicy is not enabled.`;
  return withLowPriorityIfRefused(
    o,
    act('RemovingNetworkPolicy', message, [{ kind: 'DeleteNetworkPolicy', name, uid }]),
  );
}

/** How long writes of the NetworkPolicy keep a low priority after Kubernetes has refused one. */
const recentRefusalMs = 60_000;

/**
 * Gives a write of the NetworkPolicy low priority if one was refused recently; during a cutover it drops
 * such a write. Always at low priority, it would wait for as long as Kubernetes refuses anything else, and the members
 * would stay unprotected.
 */
function withLowPriorityIfRefused(o: Observed, doing: Act): Act | undefined {
  const isRefused = isPolicyRefused(o) || o.now - (o.networkPolicy?.refusedAt ?? -Infinity) < recentRefusalMs;
  if (!isRefused) return doing;
  // Each refusal makes the queue back off, and clients wait during a cutover.
  return isSwitching(o) ? undefined : withLowPriority(doing);
}

/** Keeps a new cluster from starting while its NetworkPolicy cannot be created. */
function holdNewCluster(o: Observed, cause: string, action: string): Held {
  if (o.networkPolicy?.foreign?.owner === `EtcdCluster/${clusterName(o).name}`)
    return waitForOldCluster(o, [`networkpolicy/${policyNameOf(o)}`], 'everything');
  return stalled('NetworkPolicyMissing', `The new cluster does not start without its NetworkPolicy: ${cause}`, {
    action,
    lacks: 'everything',
  });
}
