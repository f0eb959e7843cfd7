// Reads the NetworkPolicy of a cluster that enables one, or still has one. A read that fails is no error: a repair must not depend on it.
import { KubeError } from '../../../errors.ts';
import { orAbsent } from '../../../kube/absent.ts';
import { networkPolicies, pods } from '../../../kube/objects.ts';
import { withoutUndefined } from '../../../values/without-undefined.ts';
import { clusterName } from '../assess/identity.ts';
import { isBeforeFirstPod, isPolicyRefused, wantsPolicy } from '../assess/network-policy.ts';
import { networkPolicyName } from '../desired/names.ts';
import { foreignPolicy, operatorPodsLike, ownPolicy, type PolicyFacts } from '../observed/network-policy.ts';
import type { Observed } from '../observed/observed.ts';
import { isForeign } from './join.ts';
import type { Remembered, Sources } from './observe.ts';

export async function observeNetworkPolicy(
  sources: Sources,
  o: Observed,
  { reads, last }: Remembered,
): Promise<Pick<Observed, 'networkPolicy'>> {
  if (!wantsPolicy(o) && o.cluster.status?.networkPolicy === undefined) return {};
  const known = last?.networkPolicy;
  if (reads !== undefined && known !== undefined && isRecent(known, o.now)) return { networkPolicy: known };
  const refusedAt = isPolicyRefused(o) ? o.now : known?.refusedAt;
  const found = await readPolicy(sources, o, known).catch((error: unknown) => unreadable(o, error));
  return { networkPolicy: withoutUndefined<PolicyFacts>({ ...found, at: o.now, refusedAt }) };
}

/**
 * Whether the last read can be reused. A watch reports changes of our own policy, if the operator is allowed to watch. Nothing reports a new permission,
 * or a foreign policy.
 */
const isRecent = ({ at, live }: PolicyFacts, now: number): boolean =>
  Math.abs(now - at) < (live === undefined ? 30_000 : 300_000);

type Found = Omit<PolicyFacts, 'at'>;

async function readPolicy(sources: Sources, o: Observed, known: PolicyFacts | undefined): Promise<Found> {
  const cluster = clusterName(o);
  const at = { namespace: cluster.namespace, name: networkPolicyName(cluster.name) };
  const policy = await orAbsent(sources.kube.get(networkPolicies, at));
  if (policy !== undefined && isForeign(cluster, policy)) return { foreign: foreignPolicy(policy) };
  return withoutUndefined<Found>({
    live: policy && ownPolicy(cluster, policy),
    operator: wantsPolicy(o) ? (known?.operator ?? (await readOperator(sources))) : undefined,
  });
}

/**
 * Derives the selector of the operator's Pods. Throws if the operator cannot read its own Pod: a policy that is built on a guess could lock the operator
 * out.
 */
const readOperator = async ({ kube, agents: { ownPod } }: Sources): Promise<PolicyFacts['operator']> =>
  ownPod && operatorPodsLike(await kube.get(pods, ownPod));

/**
 * Turns a failed read into `unreadable`. A new cluster has nothing to repair, so there an outage of the API server ends the reconcile as usual, and does
 * not stall the cluster.
 */
function unreadable(o: Observed, error: unknown): Found {
  if (!(error instanceof KubeError)) throw error;
  if (isBeforeFirstPod(o) && error.code !== 'Forbidden' && error.code !== 'NotFound') throw error;
  return { unreadable: error.message };
}
