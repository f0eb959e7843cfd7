// The members as a table, with the problems of each member below its row. Pure.
import { answerOf, isHealthy, lagOf, leaderOf } from '../controllers/cluster/assess/members.ts';
import { troubleOf } from '../controllers/cluster/assess/troubles.ts';
import { leavingOf } from '../controllers/cluster/gates/leaving.ts';
import type { Latch } from '../controllers/cluster/observed/latch.ts';
import type { Member } from '../controllers/cluster/observed/member.ts';
import type { Observed } from '../controllers/cluster/observed/observed.ts';
import type { PodFacts } from '../controllers/cluster/observed/pod.ts';
import { memberStatuses } from '../controllers/cluster/report/members.ts';
import type { MemberStatus } from '../crd/etcdcluster.ts';
import { ticketKeys } from '../etcd/ticket.ts';
import { indented, table } from '../values/table.ts';

export function explainMembers(o: Observed): string[] {
  if (o.members.length === 0) return ['none'];
  // The status leaves out members that have left.
  const statuses = memberStatuses(o);
  const statusOf = (m: Member) => statuses.find(({ name }) => name === m.name);
  const rows = table([heading, ...o.members.map((m) => row(o, m, statusOf(m)))]);
  const [first = '', ...rest] = rows;
  return [first, ...rest.flatMap((line, index) => [line, ...indented(problems(o, o.members[index]), 4)])];
}

const heading = ['name', 'id', 'role', 'leader', 'healthy', 'pod', 'pvc', 'ticket', 'notes'];

function row(o: Observed, m: Member, status: MemberStatus | undefined): string[] {
  return [
    m.name,
    m.listed?.id ?? '-',
    m.listed === undefined ? `${status?.role ?? 'removed'}, not listed` : (status?.role ?? ''),
    leaderOf(o) === m ? 'leads' : '-',
    isHealthy(m) ? 'yes' : 'no',
    podOf(m.pod),
    claimOf(m),
    ticketOf(m),
    notesOf(m.latch),
  ];
}

function podOf(pod: PodFacts | undefined): string {
  if (pod === undefined) return 'none';
  const state = pod.deleting ? 'being deleted' : pod.container.state;
  return [state, ...(pod.inQuorum ? ['in quorum'] : []), ...(pod.node === undefined ? [] : [`on ${pod.node}`])].join(
    ', ',
  );
}

function claimOf({ claim, claimGone }: Member): string {
  if (claim === undefined) return claimGone === true ? 'deleted' : 'none';
  const parts = [
    claim.phase,
    ...(claim.deleting ? ['being deleted'] : []),
    ...(claim.volumeGone === true ? ['volume deleted'] : []),
  ];
  return parts.join(', ');
}

const ticketOf = ({ ticket }: Member): string =>
  ticket === undefined ? 'none' : ticket.voided ? 'voided' : (ticket.data[ticketKeys.state] ?? 'empty');

/** Which notes the PVC has. The dump has their values. */
function notesOf({ claimUID, clusterID, memberID, started, version, removed }: Latch): string {
  const parts = [
    ...(claimUID === undefined ? [] : ['place']),
    ...(clusterID === undefined || memberID === undefined ? [] : ['identity']),
    ...(started === undefined ? [] : ['started']),
    ...(version === undefined ? [] : [version]),
    ...(removed === undefined ? [] : [`removed: ${removed}`]),
  ];
  return parts.join(', ') || 'none';
}

function problems(o: Observed, m: Member | undefined): string[] {
  if (m === undefined) return [];
  const leaving = leavingOf(o, m);
  return [
    ...(isHealthy(m) ? [] : [`trouble: ${troubleOf(m)}`]),
    ...(leaving === undefined ? [] : [`leaves the cluster: ${leaving.kind}, ${leaving.why}`]),
    ...answerFacts(o, m),
  ];
}

/** Parts of the answer that decisions depend on. */
function answerFacts(o: Observed, m: Member): string[] {
  const answer = answerOf(m);
  if (answer === undefined) return m.answer.reachable ? ['another member answers at its address'] : [];
  const lag = lagOf(o, m);
  return [
    ...(answer.isLearner && lag !== undefined ? [`behind the leader: ${String(lag)} entries`] : []),
    ...(answer.activePeers === undefined ? [] : [`connected to: ${answer.activePeers.join(', ') || 'no member'}`]),
    ...answer.alarms.map(({ type, memberID }) => `alarm: ${type}${memberID === undefined ? '' : ` of ${memberID}`}`),
  ];
}
