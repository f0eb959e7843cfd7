// Reads from the logs of the members whether they can resolve each other's names. The operator's own lookups would
// prove nothing: it needs no DNS, and other NetworkPolicies apply to it.
import { KubeError } from '../../../errors.ts';
import type { Kube } from '../../../kube/kube.ts';
import { clusterName } from '../assess/identity.ts';
import { awaitsLeader, isHealthy, isLearner, isOnDeadNode } from '../assess/members.ts';
import { etcdContainerName } from '../desired/container.ts';
import { hasFailedLookup } from '../observed/lookups.ts';
import type { ObservedMember } from '../observed/member.ts';
import type { Observed } from '../observed/observed.ts';

/** The time between two reads, and before the first: an election needs none. */
const readIntervalMs = 10_000;
/** etcd logs a failed probe of a peer every 5 s. A lookup that times out delays that by some seconds. */
const window = { sinceSeconds: 20, maxBytes: 256 * 1024 };

/** Reads the logs while a member runs without a leader, or a learner does not join. */
export async function observeLookups(
  kube: Pick<Kube, 'log'>,
  o: Observed,
  last: Observed['lookups'],
): Promise<Pick<Observed, 'lookups'>> {
  if (!o.members.some((m) => awaitsLeader(m) || (isLearner(m) && !isHealthy(m)))) return {};
  if (last === undefined) return { lookups: { at: o.now, failed: {} } };
  if (Math.abs(o.now - last.at) < readIntervalMs) return { lookups: last };
  // The kubelet of a silent member is possibly silent too, and would hold up the observation.
  const answering = o.members.filter((m) => (m.answer.reachable || awaitsLeader(m)) && !isOnDeadNode(o, m));
  const entries = (await Promise.all(answering.map((m) => readLookups(kube, o, m)))).flat();
  return { lookups: { at: o.now, failed: entries.length === 0 ? last.failed : Object.fromEntries(entries) } };
}

async function readLookups(kube: Pick<Kube, 'log'>, o: Observed, { name }: ObservedMember) {
  // Without a Service or a Pod, it is no fault of DNS that a name is missing.
  const named = o.members.filter(({ pod, service }) => pod?.ip !== undefined && service !== undefined);
  const hosts = named.map(({ peerURL }) => new URL(peerURL).hostname);
  try {
    const log = await kube.log({ namespace: clusterName(o).namespace, name }, etcdContainerName, undefined, window);
    return [[name, hasFailedLookup(log, hosts)] as const];
  } catch (error) {
    // Without this log, those of the other members decide.
    if (error instanceof KubeError) return [];
    throw error;
  }
}
