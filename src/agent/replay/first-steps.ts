// How a new feeder finds the log that all members have. The members are its only memory.
import { MessageType } from '../../etcd/gen/raft_pb.ts';
import { commonEnd, lowestTerm, type Position } from './common-log.ts';
import type { Follower } from './follower.ts';
import type { Followers } from './followers.ts';

/** An index beyond any log. So each member rejects an append there, and names its last entry up to the term of the probe. */
const beyond = 1n << 60n;

export async function findCommonEnd(followers: Followers): Promise<Position> {
  const { all } = followers;
  for (let round = 0n; ; round += 2n) {
    await awaitVotes(followers);
    followers.takeTerm();
    // From the first answer on, no earlier feeder changes a log. Until then one could, so the requests for votes are possibly old.
    const lasts = await hintsAt(followers, { index: beyond + round, logTerm: beyond });
    const ends = all.flatMap(({ end }, at) => (end !== undefined && isSame(end, lasts[at]) ? [end] : []));
    for (const follower of all) follower.end = undefined;
    if (ends.length < all.length) continue;
    const hints = await hintsAt(followers, { index: beyond + round + 1n, logTerm: lowestTerm(ends) });
    // A member answers a message from before its commit index with that index.
    await ask(followers, start, ({ confirmed }) => confirmed > 0n);
    return commonEnd(
      all.map(({ peerURL, confirmed }, at) => ({
        peerURL,
        committed: confirmed,
        end: ends[at] ?? start,
        hint: hints[at] ?? start,
      })),
    );
  }
}

const start: Position = { index: 0n, logTerm: 0n };

/** Whether a reject hint names this end of a log. Etcd 3.4 names no term. */
const isSame = (end: Position, { index, logTerm }: Position = start): boolean =>
  index === end.index && (logTerm === 0n || logTerm === end.logTerm);

/** Waits until each member has asked for a vote, and so has no leader. */
async function awaitVotes(followers: Followers): Promise<void> {
  const { all } = followers;
  let isReady = false;
  let lookedAt = -Infinity;
  await followers.until(
    () => isReady,
    async () => {
      const haveAsked = all.every(({ end }) => end !== undefined);
      if (!haveAsked && performance.now() - lookedAt < lookMs) return;
      lookedAt = performance.now();
      if (!(await followers.look())) return;
      isReady = haveAsked;
      const led = all.filter(({ end, isSilent }) => end === undefined && !isSilent);
      if (led.length === 0 || !followers.areInEarlierTerm) return;
      // An earlier feeder still runs, for example on a node that is cut off from Kubernetes. A higher term makes the members ignore it.
      followers.takeTerm();
      await Promise.all(all.map((follower) => follower.send(followers.message(MessageType.MSG_APP, start))));
    },
  );
}

const lookMs = 250;

async function hintsAt(followers: Followers, question: Position): Promise<readonly Position[]> {
  await ask(followers, question, ({ refusal }) => refusal?.index === question.index);
  return followers.all.map(({ refusal }) => ({ index: refusal?.rejectHint ?? 0n, logTerm: refusal?.logTerm ?? 0n }));
}

function ask(followers: Followers, question: Position, hasAnswered: (follower: Follower) => boolean): Promise<void> {
  return followers.until(
    () => followers.all.every(hasAnswered),
    () => {
      followers.watch();
      for (const follower of followers.all.filter((each) => !hasAnswered(each)))
        follower.repeat(question, followers.message(MessageType.MSG_APP, question));
    },
  );
}
