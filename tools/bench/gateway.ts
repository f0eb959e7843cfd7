// Calls to one etcd member over its JSON gateway, from inside the local cluster, where Pods can be dialled.
import { setTimeout as sleep } from 'node:timers/promises';

const answerWithinMs = 1000;
const lookAgainMs = 50;
const giveUpMs = 180_000;

export interface Listed {
  /** Decimal. */
  readonly ID: string;
  readonly name?: string;
  readonly isLearner?: boolean;
  readonly peerURLs: readonly string[];
}

export async function ask(address: string, method: string, body: object = {}): Promise<string> {
  const signal = AbortSignal.timeout(answerWithinMs);
  const answer = await fetch(`http://${address}:2379/v3/${method}`, {
    method: 'POST',
    body: JSON.stringify(body),
    signal,
  });
  if (!answer.ok) throw new Error(`${method}: ${answer.status} ${await answer.text()}`);
  return answer.text();
}

/** Lists the members. Linearizable, so it needs a quorum. */
export async function listMembers(address: string): Promise<readonly Listed[]> {
  const { members }: { members: readonly Listed[] } = JSON.parse(
    await ask(address, 'cluster/member/list', { linearizable: true }),
  );
  return members;
}

/** A linearizable read of a key that need not exist. */
export async function readKey(address: string): Promise<void> {
  await ask(address, 'kv/range', { key: Buffer.from('a key that need not exist').toString('base64') });
}

export async function leads(address: string): Promise<boolean> {
  const { header, leader }: { header: { member_id: string }; leader?: string } = JSON.parse(
    await ask(address, 'maintenance/status'),
  );
  return header.member_id === leader;
}

/** Tries again until it works: a member can be starting, or an election can be running. */
export async function persist<T>(what: string, attempt: () => Promise<T>): Promise<T> {
  const deadline = Date.now() + giveUpMs;
  for (;;) {
    try {
      return await attempt();
    } catch (error) {
      if (Date.now() > deadline) throw new Error(`${what}: not within ${giveUpMs / 1000} s`, { cause: error });
      await sleep(lookAgainMs);
    }
  }
}
