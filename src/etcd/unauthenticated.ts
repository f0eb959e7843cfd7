// What a member says to a client without a user, after somebody has turned authentication on: its health, its metrics,
// and at the port for peers the membership list.
import { EtcdError } from '../errors.ts';
import { metricLabel, metricValue } from '../values/prometheus.ts';
import { metricsPort, peerPort } from './arguments.ts';
import type { Endpoint, MemberListEntry, UnauthenticatedStatus, EtcdStatus } from './etcd.ts';
import { toEtcdError } from './grpc-errors.ts';
import { fetchPage } from './member-metrics.ts';

/** Reads a member's status from its HTTP pages, which need no login while authentication is on. */
export async function fetchUnauthenticatedStatus(at: Endpoint, milliseconds: number): Promise<UnauthenticatedStatus> {
  const { clusterID, metricsPort: port = metricsPort } = at;
  // No page names the cluster.
  if (clusterID === undefined) throw new EtcdError('UserRequired', `${at.host} asks for a user`);
  // This answer is linearizable. So the list that follows is up to date.
  await fetchPage({ at, port, path: '/health' }, milliseconds);
  const [metrics, list] = await Promise.all([
    fetchPage({ at, port, path: '/metrics' }, milliseconds),
    fetchPage({ at, port: peerPort, path: '/members' }, milliseconds),
  ]);
  const status = parseStatusFromMetrics(metrics, clusterID);
  const { memberID } = status.header;
  if (at.memberID !== undefined && at.memberID !== memberID)
    throw new EtcdError('WrongMember', `member ${memberID.toString(16)} answers at ${at.host}`);
  return { status, members: parseMemberList(list) };
}

/**
 * Reads the status from the metrics of a member without a leader, where nobody can log in. Throws `error` in every
 * other case.
 */
export async function statusWithoutLeader(at: Endpoint, error: unknown, milliseconds: number): Promise<EtcdStatus> {
  const { tls, clusterID, memberID, metricsPort: port = metricsPort } = at;
  const { code } = toEtcdError('status', error);
  if (tls === undefined || clusterID === undefined || (code !== 'NoLeader' && code !== 'UserRequired')) throw error;
  const metrics = await fetchPage({ at, port, path: '/metrics' }, milliseconds).catch(() => '');
  const status = parseStatusFromMetrics(metrics, clusterID);
  if (metricValue(metrics, 'etcd_server_has_leader') !== 0 || status.header.memberID !== memberID) throw error;
  return status;
}

/** Builds a status from the metrics page. It lists no alarms: with an alarm, the member is not healthy. */
export function parseStatusFromMetrics(metrics: string, clusterID: bigint): EtcdStatus {
  const number = (name: string) => BigInt(Math.round(metricValue(metrics, name) ?? 0));
  const memberID = BigInt(`0x${metricLabel(metrics, 'etcd_server_id', 'server_id') ?? '0'}`);
  return {
    header: { clusterID, memberID, revision: 0n, raftTerm: 0n },
    version: metricLabel(metrics, 'etcd_server_version', 'server_version') ?? '',
    // A follower does not say who leads.
    leader: number('etcd_server_is_leader') === 1n ? memberID : 0n,
    isLearner: number('etcd_server_is_learner') === 1n,
    raftIndex: number('etcd_server_proposals_committed_total'),
    raftAppliedIndex: number('etcd_server_proposals_applied_total'),
    dbSize: number('etcd_mvcc_db_total_size_in_bytes'),
    dbSizeInUse: number('etcd_mvcc_db_total_size_in_use_in_bytes'),
    alarms: [],
  };
}

/** One entry of etcd's HTTP page /members. */
interface MemberJSON {
  readonly id: string;
  readonly name?: string;
  readonly peerURLs: readonly string[];
  readonly clientURLs?: readonly string[];
  readonly isLearner?: boolean;
}

/** Parses the /members page. IDs are quoted first, because they are larger than the numbers of JavaScript. */
export function parseMemberList(list: string): readonly MemberListEntry[] {
  const found: readonly MemberJSON[] = JSON.parse(list.replaceAll(/"id":(\d+)/g, '"id":"$1"'));
  return found.map(({ id, name = '', peerURLs, clientURLs = [], isLearner = false }) => ({
    id: BigInt(id),
    name,
    peerURLs,
    clientURLs,
    isLearner,
  }));
}
