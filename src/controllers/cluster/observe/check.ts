// Reads what a CheckPerformance has left, once its agent has no more work.
import { agentContainer } from '../../../agent/protocol/task.ts';
import { checkAgentName } from '../../../crd/schema/check-asked.ts';
import { EtcdError } from '../../../errors.ts';
import { endpointOf, type Asked } from '../../../etcd/endpoint.ts';
import { orAbsent } from '../../../kube/absent.ts';
import { pods, type Pod } from '../../../kube/objects.ts';
import { milliseconds } from '../../../values/time.ts';
import { isOver } from '../../agent-pod/state.ts';
import { runningCheck } from '../assess/check.ts';
import { leaderOf } from '../assess/members.ts';
import type { Observed } from '../observed/observed.ts';
import type { Sources } from './observe.ts';

/** Counts the keys that a finished CheckPerformance has left, and reads whether its agent can still write. */
export async function observeCheck(
  { kube, etcd }: Sources,
  asked: readonly Asked[],
  o: Observed,
): Promise<Pick<Observed, 'leftByCheck'>> {
  const { metadata: { namespace = '' } = {}, status: { check: note } = {} } = o.cluster;
  if (note === undefined || runningCheck(o) !== undefined) return {};
  const leader = asked.find(({ name }) => name === leaderOf(o)?.name);
  if (leader === undefined) return {};
  // First the agent: after its end, no key comes that the count lacks.
  const agent = await orAbsent(kube.get(pods, { namespace, name: checkAgentName(note) }));
  try {
    const keys = await etcd.countCheckKeys(endpointOf(leader));
    return { leftByCheck: { keys, hasAgent: agent !== undefined && canWrite(agent, o.now) } };
  } catch (error) {
    if (error instanceof EtcdError) return {};
    throw error;
  }
}

/** After this time a terminating agent Pod counts as stopped. Longer than the longest test. A Pod on a dead node never ends. */
const longestMs = 15 * 60_000;

const canWrite = (pod: Pod, now: number): boolean =>
  !isOver(pod, [agentContainer]) && !(now - milliseconds(pod.metadata?.deletionTimestamp ?? '') >= longestMs);
