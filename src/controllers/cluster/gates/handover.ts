// Which members can take over leadership, and the transfer before the leader leaves or restarts. Pure.
import { caughtUp } from '../assess/down.ts';
import { canHandOver, isHealthy, isOnCordonedNode, lagOf, leaderOf } from '../assess/members.ts';
import type { Member } from '../observed/member.ts';
import type { Observed } from '../observed/observed.ts';
import { moveLeaderTo } from '../steps/etcd.ts';
import { stayingVoters } from './leaving.ts';
import { act, type Act } from './rule.ts';

/**
 * The members that can become leader, best first: healthy voters that stay and have caught up. Those on uncordoned nodes come first, then those with the
 * smallest lag.
 */
export function leaderCandidates(o: Observed, leader: Member): readonly Member[] {
  const lag = (m: Member): number => lagOf(o, m) ?? Infinity;
  const cordoned = (m: Member): number => Number(isOnCordonedNode(o, m));
  return stayingVoters(o)
    .filter((m) => m !== leader && m.latch.removed === undefined && isHealthy(m) && lag(m) <= caughtUp)
    .sort((a, b) => cordoned(a) - cordoned(b) || lag(a) - lag(b));
}

/** Moves leadership away from `m` before it is disrupted. Undefined if `m` is not the leader, or no other member can lead. */
export function handOverBefore(
  o: Observed,
  m: Member,
  what: 'is removed' | 'is restarted' | 'gets less memory' | 'defragments its database',
): Act | undefined {
  const [next] = leaderOf(o) === m && canHandOver(o, m) ? leaderCandidates(o, m) : [];
  if (next === undefined) return undefined;
  const message = `The operator moves leadership from ${m.name} to ${next.name} before ${m.name} ${what}.`;
  return act('MovingLeader', message, [moveLeaderTo(next, m)]);
}
