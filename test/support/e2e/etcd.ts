// One member of etcd, asked through its own JSON gateway: without the operator and its client. What a person would do
// with etcdctl is done here as well.
import { assertInvariant } from './failures.ts';
import { callGateway } from './gateway.ts';
import { memberPods, type MemberPod } from './members.ts';
import type { ScenarioRun } from './scenario.ts';
import { until } from './wait.ts';

/** An entry of etcd's member list, as a scenario reads it from the JSON gateway. */
export interface EtcdMember {
  /** Decimal, as the gateway has it. */
  readonly id: string;
  /** Empty: it never started. */
  readonly name: string;
  readonly isLearner: boolean;
  readonly peerURLs: readonly string[];
}

/** The version, member ID, leader and revision that one etcd member reports. */
export interface EtcdStatus {
  readonly version: string;
  /** Member IDs, decimal. */
  readonly id: string;
  readonly leader: string;
  /** What the member has applied. */
  readonly revision: number;
}

interface MemberListResponse {
  readonly members: readonly {
    readonly ID: string;
    readonly name?: string;
    readonly isLearner?: boolean;
    readonly peerURLs?: readonly string[];
  }[];
}

/** Writes a key through this etcd member, as `etcdctl put` does. */
export async function put(run: ScenarioRun, member: string, key: string, value: string): Promise<void> {
  await callGateway(run, member, 'kv/put', { key: base64(key), value: base64(value) });
}

/** Reads the value of a key from this member's own data (a serializable read). Undefined if the key is absent. */
export async function valueOf(run: ScenarioRun, member: string, key: string): Promise<string | undefined> {
  const { kvs = [] }: { kvs?: { value: string }[] } = JSON.parse(
    await callGateway(run, member, 'kv/range', { key: base64(key), serializable: true }),
  );
  return kvs[0] && Buffer.from(kvs[0].value, 'base64').toString();
}

/** Compacts etcd's key history up to this revision, as `etcdctl compact` does. */
export async function compact(run: ScenarioRun, member: string, revision: number): Promise<void> {
  await callGateway(run, member, 'kv/compaction', { revision: String(revision) });
}

/** The size of each value that is written to exhaust etcd's quota. */
const fillingBytes = 1_000_000;

/**
 * Writes until etcd has no space: one key again and again, or others each time. Resolves to how many writes that took.
 * `from`: the number of the first key.
 */
export async function fillUntilNoSpace(
  run: ScenarioRun,
  member: string,
  keys: 'one key' | 'many keys',
  from = 0,
): Promise<number> {
  for (let count = from; count < from + maxFillWrites; count += 1) {
    const key = keys === 'one key' ? 'filling' : `filling-${count}`;
    const full = await put(run, member, key, 'x'.repeat(fillingBytes)).then(
      () => false,
      (error: unknown) => String(error).includes('database space exceeded') || Promise.reject(error),
    );
    if (full) return count - from;
  }
  throw new Error(`${member} took ${maxFillWrites} MB`);
}

/** How many writes of 1 MB may be tried to exhaust etcd's quota before the test fails. */
const maxFillWrites = 200;

/** Reads all keys from an etcd member, each with the revision of its last write. */
export async function revisionsOf(run: ScenarioRun, member: string): Promise<ReadonlyMap<string, number>> {
  const all = { key: base64('\0'), range_end: base64('\0'), keys_only: true };
  const { kvs = [] }: { kvs?: { key: string; mod_revision: string }[] } = JSON.parse(
    await callGateway(run, member, 'kv/range', all),
  );
  return new Map(kvs.map((kv) => [Buffer.from(kv.key, 'base64').toString(), Number(kv.mod_revision)]));
}

/**
 * Reads etcd's member list from this member. Fails without a quorum and during an election. A linearizable read at the
 * same member goes first, so that the list is up to date on 3.4 too.
 */
export async function listMembers(run: ScenarioRun, member: string): Promise<EtcdMember[]> {
  await callGateway(run, member, 'kv/range', { key: base64('a-key-that-need-not-exist') });
  const { members }: MemberListResponse = JSON.parse(
    await callGateway(run, member, 'cluster/member/list', { linearizable: true }),
  );
  return members.map(({ ID: id, name = '', isLearner = false, peerURLs = [] }) => ({ id, name, isLearner, peerURLs }));
}

/** Asks an etcd member for its version, member ID, leader and revision. */
export async function statusOf(run: ScenarioRun, member: string): Promise<EtcdStatus> {
  const answer: { header: { member_id: string; revision: string }; version: string; leader?: string } = JSON.parse(
    await callGateway(run, member, 'maintenance/status', {}),
  );
  return {
    version: answer.version,
    id: answer.header.member_id,
    leader: answer.leader ?? '0',
    revision: Number(answer.header.revision),
  };
}

/** The Pod of the etcd leader, according to the first member that answers. Waits out an election. */
export function leaderOf(run: ScenarioRun, cluster: string): Promise<MemberPod> {
  return until(`a leader of ${cluster}`, async () => {
    const found = await memberPods(run, cluster);
    const statuses = await Promise.allSettled(found.map((pod) => statusOf(run, pod.metadata.name)));
    const known = statuses.flatMap((one) => (one.status === 'fulfilled' ? [one.value] : []));
    const index = statuses.findIndex((one) => one.status === 'fulfilled' && one.value.id === known[0]?.leader);
    const leader = found[index];
    return leader === undefined ? { seen: JSON.stringify(known) } : { is: leader };
  });
}

/** The Pod of any etcd member that is not the leader. */
export async function followerOf(run: ScenarioRun, cluster: string): Promise<MemberPod> {
  const leader = await leaderOf(run, cluster);
  const follower = (await memberPods(run, cluster)).find(({ metadata }) => metadata.uid !== leader.metadata.uid);
  assertInvariant(follower !== undefined, `there is only one Pod of ${cluster}`);
  return follower;
}

/** Transfers etcd's leadership to this member, as `etcdctl move-leader` does. */
export async function moveLeader(run: ScenarioRun, cluster: string, to: string): Promise<void> {
  const leader = await leaderOf(run, cluster);
  if (leader.metadata.name === to) return;
  const { id } = await statusOf(run, to);
  await callGateway(run, leader.metadata.name, 'maintenance/transfer-leadership', { targetID: id });
}

/** Removes an etcd member without the operator, as `etcdctl member remove` does. The request goes to another member. */
export async function removeByHand(run: ScenarioRun, at: string, id: string): Promise<void> {
  await callGateway(run, at, 'cluster/member/remove', { ID: id });
}

/** Adds a learner without the operator, as `etcdctl member add --learner` does. Resolves to its member ID. */
export async function addLearnerByHand(run: ScenarioRun, at: string, peerURL: string): Promise<string> {
  const answer: { member: { ID: string } } = JSON.parse(
    await callGateway(run, at, 'cluster/member/add', { peerURLs: [peerURL], isLearner: true }),
  );
  return answer.member.ID;
}

const base64 = (text: string): string => Buffer.from(text).toString('base64');
