// Whether two members are connected, by what they report themselves. These reports are not always right. Pure.
//
// - A member can report a working connection as broken. A peer restarted with a new address, and a call to the old
//   address timed out late. etcd then takes the peer for inactive for ever.
// - From 3.5 on a member can report a broken connection as working: reads have no deadline. If the node of a follower
//   is lost, this lasts until TCP gives up, some 15 minutes.
//
// So the probes of etcd decide: each opens a new connection. etcd reads their results every 30 s, and every 5 s after a
// failure. If the number of results stands still for a while, the last probe succeeded. If the number never stands
// still, the probes fail.
// Whose report counts, and why: docs/decisions/0006-when-a-member-is-connected.md
import { quorum } from '../../../etcd/quorum.ts';
import type { Member } from '../observed/member.ts';
import type { Observed, Timer } from '../observed/observed.ts';
import { answerOf, healthyVoters, isHealthy, isVoter, leaderOf } from './members.ts';
import { idOf, misjudgedTimer, probesTimer, seenFor, unprovenTimer } from './timers.ts';

/** A probe count that stands still for so long proves a connection. After a failed probe the next result comes within 5 s. */
const standsMs = 10_000;

/**
 * After so long without proof, a reported connection counts as broken. While probes succeed, the number of results stands still for at least 15 s in each
 * half minute.
 */
const unprovenMs = 45_000;

/**
 * Whether the member has a connection to the peer: by its report, by a read through the leader, or by its probes. False also where it reports no
 * connections.
 */
export const isConnected = (o: Observed, m: Member, peer: Member): boolean =>
  answerOf(m)?.activePeers !== undefined &&
  (reportsConnection(m, peer) || isLedBy(m, peer) || isLedBy(peer, m) || isProven(o, m, peer));

/** Healthy voters that would have no connection to a quorum if this member left. */
export function disconnectedWithout(o: Observed, without: Member): readonly Member[] {
  const rest = o.members.filter((m) => isVoter(m) && m !== without);
  const needed = quorum(rest.length) - 1;
  return rest.filter((m) => {
    if (!isHealthy(m) || needed === 0) return false;
    return rest.filter((other) => other !== m && isConnected(o, m, other)).length < needed;
  });
}

/** The member has just read through this leader, so both directions work. */
function isLedBy(m: Member, leader: Member): boolean {
  const answer = answerOf(m);
  return isVoter(m) && answer?.linearizable === true && answer.leader === idOf(leader);
}

/**
 * No connection to the peer, or only a reported connection whose probes fail. Undefined: the member reports no
 * connections.
 */
export function isDisconnected(o: Observed, m: Member, peer: Member): boolean | undefined {
  if (answerOf(m)?.activePeers === undefined) return undefined;
  if (isProven(o, m, peer)) return false;
  return !reportsConnection(m, peer) || seenFor(o, unprovenTimer(m, peer), unprovenMs);
}

/** A reported connection that the probes have neither proved nor disproved yet. They decide within two minutes. */
export const isUndecided = (o: Observed, m: Member, peer: Member): boolean =>
  reportsConnection(m, peer) &&
  countOf(m, peer) !== undefined &&
  !isProven(o, m, peer) &&
  isDisconnected(o, m, peer) === false;

/** The states of connections that the operator times. */
export const timedConnections = (o: Observed): readonly Timer[] => [
  ...o.members.filter(isVoter).flatMap((m) => o.members.flatMap((peer) => timedProbes(o, m, peer))),
  ...misjudged(o),
];

/** How long the leader can report a healthy voter as inactive before that counts. The leader needs a moment to connect to a member that has just started. */
const misjudgedMs = 2_000;

/** The leader has taken this healthy voter for inactive for longer than a start takes. */
export const leaderMisjudges = (o: Observed, leader: Member, peer: Member, ms = misjudgedMs): boolean =>
  seenFor(o, misjudgedTimer(leader, peer), ms);

/** The timers of healthy voters to which the leader reports no connection. */
function misjudged(o: Observed): readonly Timer[] {
  const leader = leaderOf(o);
  if (leader === undefined || answerOf(leader)?.activePeers === undefined) return [];
  return healthyVoters(o).flatMap((m) =>
    m === leader || reportsConnection(leader, m) ? [] : [misjudgedTimer(leader, m)],
  );
}

function timedProbes(o: Observed, m: Member, peer: Member): readonly Timer[] {
  const count = countOf(m, peer);
  if (count === undefined) return [];
  const standing = [probesTimer(m, peer, count)];
  return peer.answer.reachable || isProven(o, m, peer) ? standing : [...standing, unprovenTimer(m, peer)];
}

function isProven(o: Observed, m: Member, peer: Member): boolean {
  const count = countOf(m, peer);
  return count !== undefined && seenFor(o, probesTimer(m, peer, count), standsMs);
}

/** Whether the member lists the peer as active, right or wrong. */
export const reportsConnection = (m: Member, peer: Member): boolean =>
  answerOf(m)?.activePeers?.includes(idOf(peer)) === true;
const countOf = (m: Member, peer: Member): number | undefined => answerOf(m)?.probes?.[idOf(peer)];
