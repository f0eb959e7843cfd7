// Whether a voter can stop now. Each rule that restarts or ends one on purpose asks here. Pure.
// Danger avoided: a restart costs the quorum, because another voter is about to stop too, or those that stay cannot
// elect a leader.
// When a member stops is up to each rule: maintenance windows, cordoned nodes, and its clients.
import { quorumSize } from '../../../../etcd/quorum.ts';
import { isCreatedAfter, parseTimeMs } from '../../../../values/time.ts';
import type { ObservedMember } from '../../observed/member.ts';
import type { Observed } from '../../observed/observed.ts';
import { disconnectedWithout, isConnected } from '../connections.ts';
import { isStartAwaited } from '../integrity/starts.ts';
import { caughtUpLagEntries, isHealthy, lagOf, voters } from '../members.ts';

/**
 * `planned`: the member works, so its stop can wait until all others are steady. `repair`: the member fails its
 * clients, so a connected quorum of the others is enough. `removal`: like `planned`, but other voters can have left the
 * client Service for their own removal, which comes later. They do not count for the quorum: a drain can evict them.
 */
export type StopKind = 'planned' | 'removal' | 'repair';

/**
 * Why a voter cannot stop now, with the other voters that are the cause.
 * - `onlyVoter`: each stop is an outage. A rule can accept that.
 * - `voters`: these are not steady, or are leaving the client Service for a stop of their own.
 * - `quorum`: too few would stay. Names those that do not count.
 * - `connections`: these would have no connection to a quorum.
 * - `eviction`: Kubernetes has admitted the eviction of these.
 */
export interface StopBlocker {
  readonly by: 'onlyVoter' | 'voters' | 'quorum' | 'connections' | 'eviction';
  readonly members: readonly ObservedMember[];
}

/** Undefined if the voter can stop. */
export function stopBlockerOf(o: Observed, m: ObservedMember, kind: StopKind): StopBlocker | undefined {
  const others = voters(o).filter((other) => other !== m);
  if (others.length === 0) return { by: 'onlyVoter', members: [] };
  const needed = quorumSize(others.length + 1);
  if (kind === 'repair') return repairBlocker(o, m, others, needed);
  const nextToLeave = kind === 'removal' ? others.filter(({ pod }) => pod?.stoppingSince !== undefined) : [];
  return plannedStopBlocker(o, m, others, { needed, nextToLeave });
}

function plannedStopBlocker(
  o: Observed,
  m: ObservedMember,
  others: readonly ObservedMember[],
  { needed, nextToLeave }: { readonly needed: number; readonly nextToLeave: readonly ObservedMember[] },
): StopBlocker | undefined {
  const unsteady = others.filter(
    (other) => !isSteady(o, other) || (isWithdrawn(other) && !nextToLeave.includes(other)),
  );
  if (unsteady.length > 0) return { by: 'voters', members: unsteady };
  if (others.length - nextToLeave.length < needed) return { by: 'quorum', members: nextToLeave };
  const apart = disconnectedWithout(o, m);
  if (apart.length > 0) return { by: 'connections', members: apart };
  const evicted = others.filter((other) => isEvictionAdmitted(o, other));
  return evicted.length > 0 ? { by: 'eviction', members: evicted } : undefined;
}

function repairBlocker(
  o: Observed,
  m: ObservedMember,
  others: readonly ObservedMember[],
  needed: number,
): StopBlocker | undefined {
  const staying = others.filter((other) => staysUp(other) && !isEvictionAdmitted(o, other));
  if (staying.length < needed) return { by: 'quorum', members: others.filter((other) => !staying.includes(other)) };
  // Only a voter that has a connection to the member loses one. The others stay healthy through the leader, also if a
  // wrong spec keeps them from each other, or hides the metrics in which they report their connections.
  const apart = disconnectedWithout(o, m).filter((other) => staying.includes(other) && isConnected(o, other, m));
  return staying.length - apart.length < needed ? { by: 'connections', members: apart } : undefined;
}

/** Whether the member is healthy, and neither its Pod nor its container is being replaced. */
const staysUp = (m: ObservedMember): boolean => isHealthy(m) && m.pod?.deleting === false && m.pod.changing !== true;

/** Whether the voter stays up, has caught up, and has data that the operator has no doubt about. */
export const isSteady = (o: Observed, m: ObservedMember): boolean =>
  staysUp(m) && (lagOf(o, m) ?? Infinity) <= caughtUpLagEntries && !isStartAwaited(o, m) && m.latch.data !== 'Differs';

const isWithdrawn = ({ pod }: ObservedMember): boolean => (pod?.stoppingSince ?? pod?.withdrawnAt) !== undefined;

/**
 * An eviction from before the Pod was created does not count: the PodDisruptionBudget can keep the name for two
 * minutes.
 */
function isEvictionAdmitted({ budget }: Observed, { name, pod }: ObservedMember): boolean {
  const admitted = budget?.status?.disruptedPods?.[name];
  return admitted !== undefined && !isCreatedAfter(pod?.createdAt ?? 0, parseTimeMs(admitted));
}
