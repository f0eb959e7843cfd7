// The end of a takeover: the members learn that the votes are removed, and elect one of their own.
import { setTimeout as delay } from 'node:timers/promises';
import type { Call } from '../../etcd/call.ts';
import { MessageType } from '../../etcd/gen/raft_pb.ts';
import { Cluster } from '../../etcd/gen/rpc_pb.ts';
import type { Position } from './common-log.ts';
import { emptyEntry } from './entries.ts';
import type { Follower } from './follower.ts';
import type { Followers } from './followers.ts';

const pauseMs = 10;

/** How often MsgTimeoutNow is sent. A member ignores it while it still applies a removal. Once it has a new term, it ignores the further ones. */
const calls = 4;

/** Commits the removal of the votes, and makes a member start an election. `removals`: the last of those entries, which most members have on their disks. */
export async function handOver(followers: Followers, removals: Position): Promise<void> {
  // Etcd syncs its commit index only together with an entry. Without one, a member that is killed now could refuse the votes and still need them.
  const entries = [{ ...emptyEntry, term: removals.logTerm, index: removals.index + 1n }];
  const commit = () => followers.message(MessageType.MSG_APP, { ...removals, commit: removals.index, entries });
  const asked = new Set<Follower>();
  let first: Follower | undefined;
  async function tell(follower: Follower): Promise<void> {
    asked.add(follower);
    await follower.send(commit());
    const list = await follower.list();
    if (list?.members.length === followers.size) first ??= follower;
    else await delay(list === undefined ? 10 * pauseMs : pauseMs);
    asked.delete(follower);
    followers.wake();
  }
  const isToTell = (each: Follower) => each.confirmed >= removals.index && !asked.has(each);
  await followers.until(
    () => first !== undefined,
    () => {
      if (!followers.all.some(({ isRefusing }) => isRefusing)) followers.watch();
      for (const follower of followers.all.filter(isToTell)) void tell(follower);
    },
  );
  // Saves the election timeout. The member refuses the votes now, so it is its own sender.
  const call = { type: MessageType.MSG_TIMEOUT_NOW, term: commit().term ?? 0n, from: first?.id ?? 0n };
  for (let left = calls; left > 0 && (await first?.send(call)) === true; left -= 1) await delay(pauseMs);
}

/**
 * After the feeder is closed. Resolves when the members have a leader of their own and no vote remains; to be repeated until then.
 * A vote remains if a loss of power has cut the removals in two. It would count for the quorum, and never answer.
 */
export async function finishTakeover(call: Call, ownURLs: readonly string[]): Promise<void> {
  await call.catchUp();
  const { members } = await call.ask(Cluster.method.memberList, { linearizable: true });
  for (const { ID, peerURLs } of members)
    if (peerURLs.some((url) => ownURLs.includes(url))) await call.ask(Cluster.method.memberRemove, { ID });
}
