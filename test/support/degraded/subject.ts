// The cluster that a partial failure hits: TLS, default settings, and clients of its Service.
import { startWriterOnEachMember } from '../e2e/client-on-each-member.ts';
import { applyCluster, getCluster, waitUntilSettled, type ClusterSpecInput } from '../e2e/etcdcluster.ts';
import { assertInvariant, DeadlineMissed, InvariantViolation } from '../e2e/failures.ts';
import { isReady, memberPods, type MemberPod } from '../e2e/members.ts';
import type { ScenarioRun } from '../e2e/scenario.ts';
import { until, type Observation } from '../e2e/wait.ts';
import { startWriter, type WriteAttempt, type Writer } from '../e2e/writer.ts';
import { requireTLS } from '../tenants/scenario.ts';
import { medianLatency, wellSince } from './recovery-time.ts';
import { findVerdict, leaderAmong, watchPodChanges, type PodChange } from './signs.ts';

export const clusterName = 'etcd';

/** Twice the longest target. */
const timeoutSeconds = 150;

/** Pods and roles are those from before the fault. */
export interface Subject extends ScenarioRun {
  readonly members: readonly MemberPod[];
  readonly leader: MemberPod;
  readonly follower: MemberPod;
  /** Opens a connection for each write. */
  readonly connecting: Writer;
  /** Has one client on each of `members`, which keeps its connection for as long as etcd's Go client does. */
  readonly connected: Writer;
  readonly changes: readonly PodChange[];
}

export async function createSubject(run: ScenarioRun, spec: ClusterSpecInput = {}): Promise<Subject> {
  await applyCluster(run, clusterName, { size: 3, tls: requireTLS, ...spec });
  await waitUntilSettled(run, clusterName);
  const members = await until('all Pods to be Ready', async () => {
    const pods = await memberPods(run, clusterName);
    return pods.every(isReady) ? { is: pods } : { seen: 'not all' };
  });
  const [connecting, connected] = await Promise.all([
    // Several clients would begin their handshakes at the same instant, and delay each other.
    startWriter(run, clusterName, { name: 'connecting', connect: 'each', rate: 4, command: ['run', '--clients=1'] }),
    startWriterOnEachMember(run, clusterName, { name: 'connected', connect: 'once' }),
  ]);
  const leader = await until('a leader', () => leaderAmong(run, members));
  const follower = members.find((pod) => pod !== leader);
  assertInvariant(follower !== undefined, 'there is no follower');
  return { ...run, members, leader, follower, connecting, connected, changes: watchPodChanges(run, members) };
}

/** Waits for a reaction of the operator. Without one, it fails with the status, and the scenario is not retried. */
export async function expectSoon<T>(subject: Subject, what: string, look: () => Promise<Observation<T>>): Promise<T> {
  try {
    return await until(what, look, timeoutSeconds);
  } catch (error) {
    if (!(error instanceof DeadlineMissed)) throw error;
    throw new InvariantViolation(`${error.message}\n${await describeStatus(subject)}`);
  }
}

export async function describeStatus(subject: Subject): Promise<string> {
  const { phase, leader, plan, members = [] } = (await getCluster(subject, clusterName)).status ?? {};
  return [
    `status: ${phase}, leader ${leader}, plan ${JSON.stringify(plan)}`,
    ...members.map((member) => JSON.stringify(member)),
  ].join('\n');
}

/** Resolves to the time of the Event that reports this member. */
export const expectReported = (subject: Subject, pod: MemberPod): Promise<number> =>
  expectSoon(subject, `an Event about ${pod.metadata.name}`, () => findVerdict(subject, pod));

/** `own`: the client that was connected to the faulty member. `others`: those of the other members. */
export const clientGroups = ['new', 'others', 'own'] as const;
export type ClientGroup = (typeof clientGroups)[number];

/** One list for each client that is judged by itself. All new connections count as one client. */
async function attemptsOf(subject: Subject, group: ClientGroup, faulty: MemberPod) {
  if (group === 'new') return [await subject.connecting.attempts()];
  const all = await subject.connected.attempts();
  return subject.members.flatMap((pod, index) =>
    (pod === faulty) === (group === 'own') ? [all.filter(({ client }) => client === index)] : [],
  );
}

/** Resolves to the time at which the last client of the group became well. Without a limit, any latency is well. */
export function expectWell(
  subject: Subject,
  group: ClientGroup,
  { faulty, since, limitMs = Infinity }: { faulty: MemberPod; since: number; limitMs?: number },
): Promise<number> {
  return expectSoon(subject, `the clients "${group}" to be well`, async () => {
    const clients = await attemptsOf(subject, group, faulty);
    const times = clients.flatMap((attempts) => wellSince(attempts, since, limitMs) ?? []);
    return times.length === clients.length
      ? { is: Math.max(...times) }
      : { seen: clients.map((attempts) => describeAttempts(attempts, since)).join('; ') };
  });
}

function describeAttempts(attempts: readonly WriteAttempt[], since: number): string {
  const later = attempts.filter(({ start }) => start >= since);
  const failures = later.filter(({ failed }) => failed).length;
  return `${failures} of ${later.length} writes failed, median ${medianLatency(later).toFixed(0)} ms`;
}

/** Ends the clients, and verifies their writes. One member is allowed not to answer, because it can be restarting. */
export async function verifyWrites({ connecting, connected, members }: Subject): Promise<void> {
  await Promise.all([connecting, connected].map((writer) => writer.verify(members.length - 1)));
}
