// Calls to one etcd member over its JSON gateway, from inside the local cluster, where Pods can be dialled.
import { setTimeout as sleep } from 'node:timers/promises';

/** The timeout of one request to etcd's JSON gateway. */
const requestTimeoutMs = 1000;
/** The pause between two attempts of `retryUntilSuccess`. */
const retryIntervalMs = 50;
/** How long `retryUntilSuccess` tries before it gives up. */
const retryTimeoutMs = 180_000;

/** An entry of the member list, as etcd's JSON gateway returns it. */
export interface ListedMember {
  /** Decimal. */
  readonly ID: string;
  readonly name?: string;
  readonly isLearner?: boolean;
  readonly peerURLs: readonly string[];
}

/**
 * Posts a request to a member's JSON gateway, and resolves to the response text. Throws on an HTTP error or a timeout.
 */
export async function callGateway(address: string, method: string, body: object = {}): Promise<string> {
  const signal = AbortSignal.timeout(requestTimeoutMs);
  const answer = await fetch(`http://${address}:2379/v3/${method}`, {
    method: 'POST',
    body: JSON.stringify(body),
    signal,
  });
  if (!answer.ok) throw new Error(`${method}: ${answer.status} ${await answer.text()}`);
  return answer.text();
}

/** Lists the members. Linearizable, so it needs a quorum. */
export async function listMembers(address: string): Promise<readonly ListedMember[]> {
  const { members }: { members: readonly ListedMember[] } = JSON.parse(
    await callGateway(address, 'cluster/member/list', { linearizable: true }),
  );
  return members;
}

/** A linearizable read of a key that need not exist. */
export async function readKey(address: string): Promise<void> {
  await callGateway(address, 'kv/range', { key: Buffer.from('a key that need not exist').toString('base64') });
}

/** Whether the etcd member at this address reports itself as the leader. */
export async function isLeader(address: string): Promise<boolean> {
  const { header, leader }: { header: { member_id: string }; leader?: string } = JSON.parse(
    await retryUntilSuccess(`the status of ${address}`, () => callGateway(address, 'maintenance/status')),
  );
  return header.member_id === leader;
}

/** Tries again until it works: a member can be starting, or an election can be running. */
export async function retryUntilSuccess<T>(what: string, attempt: () => Promise<T>): Promise<T> {
  const deadline = Date.now() + retryTimeoutMs;
  for (;;) {
    try {
      return await attempt();
    } catch (error) {
      if (Date.now() > deadline) throw new Error(`${what}: not within ${retryTimeoutMs / 1000} s`, { cause: error });
      await sleep(retryIntervalMs);
    }
  }
}
