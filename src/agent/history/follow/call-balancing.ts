// Finds out whether a proxy sends the calls of one connection to different members.
// Danger avoided: an agent takes the watch, the hashes and the leases of several members for those of one.
import { EtcdError } from '../../../errors.ts';
import { MemberCall } from '../../../etcd/call.ts';
import type { EtcdConnection } from '../../../etcd/connection.ts';
import type { Endpoint } from '../../../etcd/etcd.ts';
import { Cluster, type Member, type StatusResponse } from '../../../etcd/gen/rpc_pb.ts';
import { memberCallTimeoutMs } from './member-connection.ts';

/** How many further calls must reach the same member. A proxy that passes by chance fails a later call. */
const probeCalls = 6;

/** A proxy at this address balances single calls. The message is for the case that no direct connection works. */
export class BalancedCallsError extends EtcdError {
  readonly members: readonly Member[];
  constructor(host: string, members: readonly Member[]) {
    const obstacle = members.length === 0 ? 'hides the member list' : 'no member answers at its own address';
    super('WrongMember', `a proxy at ${host} balances single calls, and ${obstacle}`);
    this.members = members;
  }
}

/** The status of the voter behind a new connection. Throws without a leader, or a `BalancedCallsError`. */
export async function statusOfOneVoter(at: Endpoint, connection: EtcdConnection): Promise<StatusResponse> {
  const call = () => new MemberCall(at, connection, Date.now() + memberCallTimeoutMs);
  const first = await call().status();
  if (first.isLearner || first.leader === 0n)
    throw new EtcdError('NoLeader', `${at.host} is a learner, or knows no leader`);
  // All at once, because some proxies prefer the member with the fewest open calls.
  const others = await Promise.all(Array.from({ length: probeCalls }, () => call().status()));
  if (others.every(({ header }) => header?.memberId === first.header?.memberId)) return first;
  throw new BalancedCallsError(at.host, await listMembers(call()));
}

/** The members of the cluster. By default, `etcd grpc-proxy` lists only itself, without an ID. */
export const listMembers = async (call: MemberCall): Promise<readonly Member[]> =>
  (await call.sendUnary(Cluster.method.memberList, {})).members.filter(({ ID }) => ID !== 0n);
