// The creation of a cluster: first the PVCs and Pods of all first members, and then all tickets together.
import { listed, listedShortly } from '../../../../values/sentence.ts';
import { milliseconds, rfc3339 } from '../../../../values/time.ts';
import { clusterName, hasStarted, latchedClusterID } from '../../assess/identity.ts';
import { isInMemory } from '../../assess/medium.ts';
import { isReadyToStart, isVoter, listedPeers, namesOf } from '../../assess/members.ts';
import { isBlocked, isOverdue } from '../../assess/new-members.ts';
import { troubleOf } from '../../assess/troubles.ts';
import { isHibernated } from '../../assess/wanted.ts';
import { joinTicket, newTicket } from '../../desired/ticket.ts';
import { kubectl, thisCluster } from '../../gates/commands.ts';
import { startsEmpty } from '../../gates/new-members.ts';
import { actIfAny, stalled, wait, type Rule, type Verdict } from '../../gates/rule.ts';
import { tlsFailure } from '../../gates/tls.ts';
import type { Member } from '../../observed/member.ts';
import type { Observed } from '../../observed/observed.ts';
import { placeLatch } from '../../steps/claim.ts';
import type { Bootstrap } from '../../steps/cluster.ts';
import { makeMember } from '../../steps/member.ts';
import { touch } from '../../steps/pod.ts';
import type { Step } from '../../steps/step.ts';
import { ticketOptions, writeTicket } from '../../steps/ticket.ts';

export const bootstrap: Rule = {
  name: 'bootstrap',
  does: 'Creates all first members, and starts them together once all are ready.',
  avoids: 'Two clusters start instead of one, or a member starts on a foreign disk.',
  decide(o) {
    if (isHibernated(o)) return undefined;
    const record = o.cluster.status?.bootstrap;
    // The rule `restore` starts a cluster that gets data first. Here it would start empty.
    if (record === undefined || !startsEmpty(record)) return undefined;
    const members = record.members.map((name) => o.members.find((m) => m.name === name) ?? name);
    if (members.every((m) => typeof m !== 'string' && hasStarted(m))) return undefined;
    if (isCreated(o)) return startLate(o, record);
    return makeMembers(o, record, members) ?? startTogether(o, record) ?? waitForStart(o, record);
  },
};

/**
 * Whether the etcd cluster has an ID. From then on, a first member that lost its storage is never created again: it would start under its old ID,
 * without its data.
 */
const isCreated = (o: Observed): boolean => latchedClusterID(o) !== undefined;

function makeMembers(o: Observed, record: Bootstrap, members: readonly (Member | string)[]): Verdict | undefined {
  const missing = members
    .filter((m) => typeof m === 'string' || !hasStorage(o, m))
    .map((m) => (typeof m === 'string' ? m : m.name));
  const ticketed = o.members.filter((m) => missing.includes(m.name) && m.ticket !== undefined);
  if (ticketed.length > 0) return interrupted(o, `${namesOf(ticketed)} lost the disk`);
  const steps = missing.flatMap((member) => makeMember(o, { member, version: record.version, role: 'voter' }));
  return actIfAny(
    'CreatingMembers',
    `The operator creates PVCs and Pods of the first members: ${listedShortly(missing)}.`,
    steps,
    { next: 'The members start together when all are ready.' },
  );
}

/** Whether the member has its PVC, or with storage in memory its Pod. */
const hasStorage = (o: Observed, m: Member): boolean =>
  isInMemory(o, m) ? m.pod !== undefined : m.claim !== undefined;

/**
 * Stalls for good after a first member has lost its data. The lost member had possibly started, and confirmed writes to the others. With an empty disk
 * it would have forgotten them.
 */
function interrupted(o: Observed, why: string): Verdict {
  const claims = o.members.filter((m) => m.claim !== undefined).map((m) => `pvc/${m.name}`);
  const objects = [thisCluster(o), ...claims];
  return stalled('BootstrapInterrupted', `The new cluster cannot start: ${why}. No client has written data yet.`, {
    action: `Run ${kubectl(o, `delete ${objects.join(' ')}`)}, and create the cluster again.`,
    lacks: 'everything',
  });
}

/** Writes the tickets of all first members. The first one is written only when each member is ready to start, or has its ticket already. */
function startTogether(o: Observed, record: Bootstrap): Verdict | undefined {
  const members = o.members.filter((m) => record.members.includes(m.name));
  const waiting = members.filter((m) => m.ticket === undefined);
  const notReady = waiting.filter((m) => !isReadyToStart(m));
  if (notReady.length > 0) return waitForReady(o, record, notReady);
  // Before any member can start, the operator notes that names and version are final, and on which disk each one starts.
  const steps = [
    ...(record.startTime === undefined && waiting.length > 0 ? recordStart(o, record) : []),
    ...waiting.flatMap(placeLatch),
    ...waiting.flatMap((m) => ticketFor(o, record, m)),
  ];
  return actIfAny(
    'StartingMembers',
    `All first members are ready. The operator starts ${listed(record.members)}.`,
    steps,
  );
}

const recordStart = (o: Observed, record: Bootstrap): Step[] => [
  { kind: 'RecordBootstrap', bootstrap: { ...record, startTime: rfc3339(o.now) } },
];

/** Starts first members that were left out because an operator stopped between two tickets. They never ran, so they join with the list of the others. */
function startLate(o: Observed, record: Bootstrap): Verdict | undefined {
  const late = o.members.filter((m) => record.members.includes(m.name) && isReadyToJoin(m));
  const steps = late.flatMap((m): Step[] => {
    const ticket = joinTicket({
      cluster: clusterName(o),
      member: m.name,
      members: listedPeers(o),
      token: record.token,
      options: ticketOptions(o, m),
    });
    return [...placeLatch(m), writeTicket(m, ticket), ...touch(o, m)];
  });
  return actIfAny('StartingMembers', `The operator starts ${namesOf(late)}. The other members already run.`, steps);
}

/** Whether a listed voter has never started, has no ticket, and is ready to start. */
const isReadyToJoin = (m: Member): boolean =>
  isVoter(m) && m.ticket === undefined && !hasStarted(m) && isReadyToStart(m);

/** The steps that write a first member's ticket and notify its kubelet. */
function ticketFor(o: Observed, { members: names, token }: Bootstrap, m: Member): Step[] {
  const members = o.members.filter(({ name }) => names.includes(name));
  const ticket = newTicket({ cluster: clusterName(o), member: m.name, members, token, options: ticketOptions(o, m) });
  return [writeTicket(m, ticket), ...touch(o, m)];
}

/** Announces a start without unschedulable members. The rule `first-members` leaves them out. */
const withoutOthers =
  'The cluster starts without members that find no node within 30 s, if at least 3 members are ready.';

function waitForReady(o: Observed, { members, size }: Bootstrap, notReady: readonly Member[]): Verdict {
  const message = `${String(members.length - notReady.length)} of ${String(members.length)} first members are ready to start. Waiting for ${namesAndCause(notReady)}.`;
  const canStartWithout = size > 3 && notReady.some(({ pod }) => pod?.unschedulableSince !== undefined);
  const next = `${canStartWithout ? withoutOthers : 'The members start together when all are ready.'} Until then, you can correct everything in the spec.`;
  const isLate = notReady.some((m) => isOverdue(o, m));
  const advice = isLate || notReady.some((m) => isBlocked(o, m)) ? { action: correct(o) } : {};
  const details = { next, ...advice, lacks: ['running members'] } as const;
  return isLate ? stalled('NewMemberStuck', message, details) : wait('WaitingForMembers', message, details);
}

/** Waits for the first members to start. After a minute, stalls if it finds a cause. */
function waitForStart(o: Observed, record: Bootstrap): Verdict {
  const members = o.members.filter((m) => record.members.includes(m.name) && !hasStarted(m));
  const trouble = isLongAgo(o, record)
    ? (withoutData(o, members) ?? failing(o, members) ?? silent(o, members))
    : undefined;
  if (trouble !== undefined) return trouble;
  return wait('WaitingForStart', `The first members are starting. Waiting for ${namesAndCause(members)}.`, {
    lacks: ['started members'],
  });
}

/** Stalls if etcd was killed before it wrote the membership to disk: it then never finds a leader. That is rare, but a low memory limit does it. */
function withoutData(o: Observed, members: readonly Member[]): Verdict | undefined {
  const areEmpty = members.every(({ answer }) => !answer.reachable && answer.hasEmptyLog === true);
  return areEmpty ? interrupted(o, `${namesOf(members)} ended before etcd had written its first data`) : undefined;
}

function failing(o: Observed, members: readonly Member[]): Verdict | undefined {
  const failed = members.filter((m) => hasFailed(m) || (isPending(m) && isOverdue(o, m)));
  if (failed.length === 0) return undefined;
  return stalled('NewMemberStuck', `The first members do not start. Waiting for ${namesAndCause(failed)}.`, {
    next: 'The kubelets try again and again.',
    action: correct(o),
    lacks: ['started members'],
  });
}

/** Whether the container has exited with an error. A member that was corrected has a new Pod, whose container has not ended yet. */
const hasFailed = ({ pod }: Member): boolean => (pod?.container.end?.code ?? 0) !== 0;

const isPending = ({ pod }: Member): boolean => pod?.container.state === 'pending';

/** Stalls if first members run, but do not answer the operator. Clients can possibly reach them, and write. */
function silent(o: Observed, members: readonly Member[]): Verdict | undefined {
  const running = members.filter((m) => m.pod?.container.state === 'running' && !m.answer.reachable);
  if (running.length === 0) return undefined;
  const failure = tlsFailure(o, running, ['started members']);
  if (failure !== undefined) return failure;
  return stalled('Unreachable', `The first members run, but do not answer the operator: ${namesAndCause(running)}.`, {
    next: 'The operator continues when they answer.',
    action: `Find what blocks ports 2379 to 2381 of the Pods: a NetworkPolicy (${kubectl(o, 'get networkpolicies')}), or a missing route.`,
    lacks: ['started members'],
  });
}

/** Whether the start was a minute ago or more. Members find each other within seconds. Before that, etcd can exit once or twice. */
const isLongAgo = (o: Observed, { startTime }: Bootstrap): boolean =>
  startTime !== undefined && o.now - milliseconds(startTime) >= 60_000;

const correct = (o: Observed): string =>
  `Fix what \`status.members\` says, or correct the spec: ${kubectl(o, `edit ${thisCluster(o)}`)}.`;

/** The names of the members, with their problem if all have the same: a message has room for one only. The status has that of each member. */
function namesAndCause(members: readonly Member[]): string {
  const [cause = '', ...others] = new Set(members.map(troubleOf));
  const names = namesOf(members);
  return others.length === 0 ? `${names} (${cause})` : names;
}
