// The members as a table, with the problems of each member below its row. Pure.
import { answerOf, isHealthy, lagOf, leaderOf } from '../controllers/cluster/assess/members.ts';
import { isCopy } from '../controllers/cluster/assess/standby/standby.ts';
import { troubleOf } from '../controllers/cluster/assess/troubles.ts';
import { leavingOf } from '../controllers/cluster/gates/leaving.ts';
import type { Latch } from '../controllers/cluster/observed/latch.ts';
import type { Member } from '../controllers/cluster/observed/member.ts';
import type { Observed } from '../controllers/cluster/observed/observed.ts';
import type { PodFacts } from '../controllers/cluster/observed/pod.ts';
import type { Plan } from '../controllers/cluster/plan.ts';
import { memberStatuses } from '../controllers/cluster/report/members.ts';
import { statusOfCopy } from '../controllers/cluster/report/standby/standby.ts';
import type { MemberStatus } from '../crd/schema/etcdcluster.ts';
import { ticketKeys } from '../etcd/ticket.ts';
import { indented, table } from '../values/table.ts';

export function explainMembers(o: Observed, plan: Plan): string[] {
  if (o.members.length === 0) return ['none'];
  // The status leaves out members that have left.
  const statuses = statusOfCopy(o, plan).members ?? memberStatuses(o);
  const statusOf = (m: Member) => statuses.find(({ name }) => name === m.name);
  const rows = table([heading, ...o.members.map((m) => row(o, m, statusOf(m)))]);
  const [first = '', ...rest] = rows;
  const below = o.members.map((m) => (isCopy(o) ? problemsInCopy(statusOf(m)) : problems(o, m)));
  return [first, ...rest.flatMap((line, index) => [line, ...indented(below[index] ?? [], 4)])];
}

const heading = ['name', 'id', 'role', 'leader', 'healthy', 'pod', 'pvc', 'ticket', 'notes'];

function row(o: Observed, m: Member, status: MemberStatus | undefined): string[] {
  return [
    m.name,
    ...(isCopy(o) ? inCopy(status) : inCluster(o, m, status)),
    podOf(m.pod),
    claimOf(m),
    ticketOf(m),
    notesOf(m.latch),
  ];
}

const inCluster = (o: Observed, m: Member, { role }: Partial<MemberStatus> = {}): string[] => [
  m.listed?.id ?? '-',
  m.listed === undefined ? `${role ?? 'removed'}, not listed` : (role ?? ''),
  leaderOf(o) === m ? 'leads' : '-',
  isHealthy(m) ? 'yes' : 'no',
];

/** The cells id, role, leader and healthy of a standby member. The operator asks no such member, and the feeder leads. */
const inCopy = ({ id = '-', role, healthy }: Partial<MemberStatus> = {}): string[] => [
  id,
  role ?? 'of an earlier copy',
  '-',
  healthy === true ? 'yes' : 'no',
];

const problemsInCopy = ({ message }: Partial<MemberStatus> = {}): string[] =>
  message === undefined ? [] : [`trouble: ${message}`];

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

/** Which fields of the latch the PVC has. The dump has their values. */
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

function problems(o: Observed, m: Member): string[] {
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
