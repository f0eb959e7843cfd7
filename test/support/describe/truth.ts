// The real state of a cluster, from the fakes, and whether its status is true.
import { expect } from '@jest/globals';
import type { EtcdCluster, EtcdClusterStatus } from '../../../src/crd/schema/etcdcluster.ts';
import { quorumSize } from '../../../src/etcd/quorum.ts';
import { inQuorumGate } from '../../../src/crd/labels.ts';
import { findPodCondition, podKind } from '../../../src/kube/objects.ts';
import type { TestEnv } from '../loop/loop.ts';

/**
 * The real quorum, voter counts and client access of a simulated cluster, against which its reported status is checked.
 */
export interface ActualState {
  /** A majority of the voters is connected, also if the operator cannot see that. */
  readonly hasQuorum: boolean;
  /** In the membership list of the leader. */
  readonly voters: number;
  /** Voters that the operator created. */
  readonly ours: number;
  /** Voters that are connected to the leader, and that the operator can reach. */
  readonly serving: number;
  /** The Service for clients has a member. */
  readonly open: boolean;
}

/** Reads the real quorum, voter counts and client access of a simulated cluster from its fakes. */
export async function actualStateOf(env: TestEnv): Promise<ActualState> {
  const { leads, voters, serving } = env.etcd.truth();
  const ours = voters.filter((name) => name.startsWith('shop-'));
  const ending = await shuttingDown(env);
  const stays = serving.filter((address) => !ending.includes(address));
  const open = (await env.others.list(podKind, {})).items.some(
    (pod) =>
      pod.metadata?.deletionTimestamp === undefined &&
      ['Ready', inQuorumGate].every((type) => findPodCondition(pod, type)?.status === 'True'),
  );
  const count = { voters: voters.length, ours: ours.length, serving: stays.length };
  return { hasQuorum: leads && stays.length > 0, ...count, open };
}

/** The addresses of members that serve no clients any more, because their Pods were just deleted. */
async function shuttingDown({ others, now }: TestEnv): Promise<readonly string[]> {
  const { items } = await others.list(podKind, {});
  return items.flatMap(({ metadata, status }) =>
    now < Date.parse(metadata?.deletionTimestamp ?? '') && status?.podIP !== undefined ? [status.podIP] : [],
  );
}

/**
 * Asserts that an EtcdCluster's status is up to date, well-formed, and agrees with the real state of the simulated
 * cluster.
 */
export function expectAccurateStatus(truth: ActualState, { metadata, status, spec }: EtcdCluster): void {
  if (status === undefined) throw new Error('the cluster has no status');
  const generations = [status.observedGeneration, ...(status.conditions ?? []).map((c) => c.observedGeneration)];
  expect(new Set(generations)).toEqual(new Set([metadata?.generation]));
  expectHeadline(status);
  expectWellFormedMessages(status);
  if (status.phase === 'Healthy') expect(isConditionTrue(status, 'Degraded')).toBe(false);
  if (status.plan?.reason === 'MissingPermission') return;
  expect({ reported: reportedHealthOf(status), truth }).toEqual({ reported: expectedReport(truth, status), truth });
  if (isConditionTrue(status, 'Ready') && spec.size > 0) {
    expect(truth).toEqual({ hasQuorum: true, voters: spec.size, ours: spec.size, serving: spec.size, open: true });
  }
}

/** The EtcdCluster's status condition of this type, if it has one. */
const findCondition = ({ conditions }: EtcdClusterStatus, type: string) => conditions?.find((c) => c.type === type);
/** Whether the EtcdCluster's status condition of this type is True. */
const isConditionTrue = (status: EtcdClusterStatus, type: string): boolean =>
  findCondition(status, type)?.status === 'True';

/** Asserts that exactly one of Ready, Reconciling and Stalled is True. */
function expectHeadline(status: EtcdClusterStatus): void {
  const headlines = ['Ready', 'Reconciling', 'Stalled'].filter((type) => isConditionTrue(status, type));
  expect({ plan: status.plan?.reason, headlines: headlines.length }).toEqual({
    plan: status.plan?.reason,
    headlines: 1,
  });
}

/** Asserts that status messages are complete sentences, and that exactly the unhealthy and unready members have a message. */
function expectWellFormedMessages({ plan, members = [], conditions = [] }: EtcdClusterStatus): void {
  const sentences = [...textsOf(plan), ...conditions.map(({ message }) => message)];
  expect(
    sentences.filter((sentence) => !/^[^ ].*[.…]$/s.test(sentence) || /undefined|\.\.|  |: \.|: ;/.test(sentence)),
  ).toEqual([]);
  expect(members.filter((m) => !m.healthy && !m.message)).toEqual([]);
  expect(members.filter((m) => m.healthy && (m.message === undefined) !== (m.heldBackBy === undefined))).toEqual([]);
}

/** All messages, suggested actions and the next step in `status.plan`. */
const textsOf = (plan: EtcdClusterStatus['plan']): readonly string[] =>
  [plan?.next, ...[plan, ...(plan?.also ?? [])].flatMap((each) => [each?.message, each?.action])].filter(
    (text) => text !== undefined,
  );

/**
 * The truncated texts in `status.plan`, except those cut within a quote of Kubernetes or etcd that a member's or
 * condition's message has in full.
 */
export function truncatedTexts({ plan, members = [], conditions = [] }: EtcdClusterStatus): readonly string[] {
  const whole = [...members, ...conditions].map(({ message = '' }) => message).join('\n');
  return textsOf(plan).filter((text) => text.endsWith('…') && !whole.includes(text.slice(-21, -1)));
}

/** The health that an EtcdCluster's status reports: Available, Degraded, and the number of tolerated failures. */
interface ReportedHealth {
  readonly available: string | undefined;
  readonly failuresTolerated: number | undefined;
  readonly degraded: boolean;
}

/** Extracts Available, Degraded and the number of tolerated failures from an EtcdCluster's status. */
const reportedHealthOf = (status: EtcdClusterStatus): ReportedHealth => ({
  available: findCondition(status, 'Available')?.status,
  failuresTolerated: status.failuresTolerated,
  degraded: isConditionTrue(status, 'Degraded'),
});

/**
 * The health that the status must report for a cluster's real state. New, hibernated and deleted clusters are never
 * Degraded because of their members. If no member answers, the operator knows nothing.
 */
function expectedReport(truth: ActualState, status: EtcdClusterStatus): ReportedHealth {
  const { hasQuorum, voters, ours, serving } = truth;
  const why = findCondition(status, 'Available')?.reason ?? '';
  const isRefused = findCondition(status, 'Degraded')?.reason === 'Forbidden';
  if (['NotBootstrapped', 'Hibernated', 'Deleting'].includes(why))
    return { available: 'False', failuresTolerated: 0, degraded: isRefused };
  if (isUnknowable(truth, why)) return { available: 'Unknown', failuresTolerated: undefined, degraded: true };
  const failuresTolerated = Math.max(0, serving - quorumSize(voters));
  if (!hasQuorum) return { available: 'False', failuresTolerated: 0, degraded: true };
  const isStuck = voters < (status.wantedSize ?? 0) && reportsNoProgress(status);
  const available = isOpenToClients(truth, status, why) ? 'True' : 'False';
  return {
    available,
    failuresTolerated,
    degraded: [
      stopsWrites(status),
      isRefused,
      serving + stoppedOnPurpose(status) < ours,
      voters === 2,
      isStuck,
    ].includes(true),
  };
}

/**
 * Whether the status must report the cluster as available to clients. Not yet in the step that lets them in, whose
 * status was written before it.
 */
const isOpenToClients = ({ open }: ActualState, status: EtcdClusterStatus, why: string): boolean =>
  open && !stopsWrites(status) && !(why === 'NoReadyMember' && status.plan?.reason === 'UpdatingPods');

/** Whether the status has an etcd alarm that blocks writes: NOSPACE or CORRUPT. */
const stopsWrites = ({ alarms = [] }: EtcdClusterStatus): boolean =>
  alarms.some((alarm) => /^(NOSPACE|CORRUPT)\b/.test(alarm));

/** Whether the operator cannot know if the cluster is available, because it reaches no serving member. */
const isUnknowable = ({ hasQuorum, serving }: ActualState, why: string): boolean =>
  serving === 0 && (hasQuorum || why === 'Unreachable');

/** At most one voter is down for its removal. The fakes know no intent, so the status decides that. */
const stoppedOnPurpose = ({ members = [] }: EtcdClusterStatus): number =>
  Number(members.some(({ message }) => message === 'it is stopped for its removal'));

/** The fakes do not know for how long a learner has made no progress, so the status decides that. */
const reportsNoProgress = (status: EtcdClusterStatus): boolean =>
  isConditionTrue(status, 'Stalled') || findCondition(status, 'Degraded')?.reason === 'TooFewVoters';
