// Whether the clients of a cluster are served, in capital letters, and how many members it can lose. Pure.
import type { Condition, EtcdClusterStatus } from '../../crd/schema/etcdcluster.ts';
import type { Freshness } from '../freshness.ts';
import { standbyHeadline } from '../move-in/migration-progress.ts';

export interface Headline {
  readonly state: string;
  readonly colour: 'red' | 'yellow' | 'green';
  /** Continues the state after a comma. */
  readonly remark?: string;
  /** Why clients are not served, or why that is unknown. */
  readonly cause?: string;
}

export function headlineOf(status: EtcdClusterStatus | undefined, freshness: Freshness): Headline {
  if (freshness.state === 'old') return { state: 'UNKNOWN', colour: 'red', cause: freshness.cause };
  const available = status?.conditions?.find(({ type }) => type === 'Available');
  if (status === undefined || available === undefined) return { state: 'NEW', colour: 'yellow' };
  return available.status === 'True' ? availableHeadline(status) : unavailableHeadline(status, available);
}

function unavailableHeadline(status: EtcdClusterStatus, available: Condition): Headline {
  const { reason, message } = available;
  if (available.status === 'Unknown') return { state: 'UNKNOWN', colour: 'yellow', cause: message };
  if (reason === 'NotBootstrapped' && status.plan?.kind === 'Stalled')
    return { state: 'NOT CREATED', colour: 'red', remark: 'waits for you' };
  const intended = intendedOutageOf(status, available);
  if (intended !== undefined) return { ...intended, colour: 'yellow' };
  // An operator that is short of CPU sees the same, while clients notice nothing.
  if (reason === 'MembersSlow')
    return { state: 'SLOW', colour: 'red', cause: 'The members answer the operator too late. Writes can still work.' };
  return { state: reason === 'NoReadyMember' ? 'UNREACHABLE' : 'NO WRITES', colour: 'red', cause: message };
}

/** The headline of a cluster that is unavailable on purpose. */
export function intendedOutageOf(
  status: EtcdClusterStatus,
  { reason }: Condition,
): Pick<Headline, 'state' | 'remark'> | undefined {
  const state = intendedOutageStates.get(reason);
  return standbyHeadline(status) ?? (state === undefined ? undefined : { state });
}

const intendedOutageStates = new Map([
  ['NotBootstrapped', 'IS BEING CREATED'],
  ['Hibernated', 'HIBERNATED'],
  ['Deleting', 'IS BEING DELETED'],
]);

/** The states for warnings that say that clients cannot connect, the worst first. */
const unreachableStates = { NoClientService: 'UNREACHABLE', ServiceNotMoved: 'PARTLY UNREACHABLE' };

function availableHeadline(status: EtcdClusterStatus): Headline {
  for (const [reason, state] of Object.entries(unreachableStates)) {
    const warning = status.plan?.also?.find((each) => each.reason === reason);
    if (warning !== undefined) return { state, colour: 'red', cause: warning.message };
  }
  return { state: 'WORKS', ...faultToleranceOf(status) };
}

/** How many more members can fail. Clients need a Ready member as well as a quorum. */
export const membersToSpare = ({ failuresTolerated, readyMembers = Infinity }: EtcdClusterStatus): number | undefined =>
  failuresTolerated && Math.max(0, Math.min(failuresTolerated, readyMembers - 1));

function faultToleranceOf(status: EtcdClusterStatus): Pick<Headline, 'colour' | 'remark'> {
  const spare = membersToSpare(status);
  if (spare === undefined) return { colour: 'green' };
  if (spare === 0)
    return status.size === 1
      ? { colour: 'green', remark: 'cannot lose its only member' }
      : { colour: 'yellow', remark: 'cannot lose another member' };
  const canLose = `can lose ${String(spare)} more ${spare === 1 ? 'member' : 'members'}`;
  return status.nodeFailuresTolerated === 0
    ? { colour: 'yellow', remark: `${canLose}, but not a node` }
    : { colour: 'green', remark: canLose };
}
