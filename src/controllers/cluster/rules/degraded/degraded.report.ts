// The warnings about one degraded member, and about several slow ones. Pure.
import { slowFsyncMs } from '../../../../etcd/wal.ts';
import { findSlowMembers } from '../../assess/degraded/detect.ts';
import { degradedVoters, openIncidentOf } from '../../assess/degraded/incidents.ts';
import { formatMemberNames, reachableLeaderOf } from '../../assess/members.ts';
import type { ObservedMember } from '../../observed/member.ts';
import type { Observed } from '../../observed/observed.ts';
import type { Warning } from '../shared/warning.ts';
import { describeIncident, incidentAdvice } from './degraded.ts';

const withNode = ({ name, pod }: ObservedMember): string =>
  pod?.node === undefined ? name : `${name} on node ${pod.node}`;

export const degradedMemberWarnings = (o: Observed): readonly Warning[] =>
  o.members.flatMap((m) => {
    const incident = openIncidentOf(o, m);
    if (incident === undefined) return [];
    const gate = m.pod?.inQuorum === true ? '' : ' It gets no new clients.';
    const message = `${withNode(m)} ${describeIncident(o, m) ?? ''}.${gate}`;
    return { reason: 'MemberDegraded', message, action: incidentAdvice(o, m, incident) };
  });

/** Warns of slowness that no single member explains. It has no figures: each change of them would be a write. */
export function slowClusterWarning(o: Observed): Warning | undefined {
  const { disks, reads } = findSlowMembers(o);
  // One slow disk is a degraded member, unless it has too few peers, or does not stand out from them.
  if (disks.length > 1 || (disks.length === 1 && degradedVoters(o).length === 0))
    return {
      reason: 'ClusterSlow',
      message: `Requests are slow: fsync takes more than ${String(slowFsyncMs)} ms on ${formatMemberNames(disks)}.`,
      action: 'Check the IOPS limits of the volumes, shared storage, and how much clients write.',
    };
  if (reads.length < 2 || degradedVoters(o).length > 0) return undefined;
  const leader = reachableLeaderOf(o);
  return {
    reason: 'ClusterSlow',
    message: `Requests are slow: linearizable reads are often late on ${formatMemberNames(reads)}.`,
    action: `Check the load of clients, and CPU and packet loss, first at the leader${leader ? `, ${withNode(leader)}` : ''}.`,
  };
}

/** The first warning about slowness: it says why a cluster whose voters all answer is still degraded. */
export const slownessOf = (o: Observed): Warning | undefined => degradedMemberWarnings(o)[0] ?? slowClusterWarning(o);
