// Whether the PodDisruptionBudget allows the restart of a member that works, and how its Pod ends. Pure.
//
// The API server allows no eviction while another Pod is not Ready, also if etcd serves there again. The operator knows that from etcd, so it
// does not wait for the kubelet. First it counts the disruption in the budget, as the API server does. From then on, no other tool can evict a
// Pod. At its next look it deletes the Pod, if all other members still serve.
import { rfc3339 } from '../../../values/time.ts';
import { isVoter } from '../assess/members.ts';
import type { Member } from '../observed/member.ts';
import type { Observed } from '../observed/observed.ts';
import type { EndPod } from '../steps/member.ts';
import { deletePod, evictPod } from '../steps/pod.ts';
import { wait, type Verdict } from './rule.ts';

/** Another tool can be evicting a Pod at this moment. An eviction would be refused, with a less helpful message. */
export function budgetAllows(o: Observed, m: Member): Verdict | undefined {
  if (!isBudgetCurrent(o))
    return wait(
      'WaitingForBudget',
      `The restart of ${m.name} waits until Kubernetes has applied the changed PodDisruptionBudget.`,
    );
  if (!isUsedUp(o) || isCounted(o, m) || isUsedUpByUnreadyPod(o, m)) return undefined;
  return wait(
    'WaitingForBudget',
    `The restart of ${m.name} waits: the PodDisruptionBudget allows no eviction now. Another Pod is being evicted, or is not Ready yet.`,
  );
}

const isBudgetCurrent = ({ budget }: Observed): boolean =>
  (budget?.status?.observedGeneration ?? 0) >= (budget?.metadata?.generation ?? 0);

const isUsedUp = ({ budget }: Observed): boolean => budget?.status?.disruptionsAllowed === 0;

/** The Pods that are about to end. */
const counted = ({ budget }: Observed): readonly string[] => Object.keys(budget?.status?.disruptedPods ?? {});

export const isCounted = (o: Observed, m: Member): boolean => counted(o).join() === m.name;

/** The only cause is a Pod that is not Ready. No eviction is under way, and clients still reach another member. */
function isUsedUpByUnreadyPod(o: Observed, m: Member): boolean {
  const voters = o.members.filter(isVoter);
  const ready = voters.filter(({ pod }) => pod?.ready === true);
  const healthy = o.budget?.status?.currentHealthy ?? 0;
  const isAlone = ready.every((other) => other === m);
  return counted(o).length === 0 && ready.length < voters.length && healthy >= ready.length && !isAlone;
}

export const endWithinBudget =
  (o: Observed): EndPod =>
  (m) => {
    if (!isUsedUp(o)) return evictPod(m);
    if (isCounted(o, m)) return deletePod(m);
    const { metadata: { resourceVersion = '' } = {}, status: { currentHealthy = 1 } = {} } = o.budget ?? {};
    return [
      { kind: 'CountDisruption', member: m.name, resourceVersion, healthy: currentHealthy - 1, at: rfc3339(o.now) },
    ];
  };
