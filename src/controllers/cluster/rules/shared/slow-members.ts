// What the status says about members that run, but do not answer the operator. Pure.
import { diagnose } from '../../assess/diagnosis/diagnose.ts';
import { awaitsLeader, formatMemberNames, isSlow, reachableAnswerOf } from '../../assess/members.ts';
import type { ObservedMember } from '../../observed/member.ts';
import type { Observed } from '../../observed/observed.ts';
import { kubectl } from './commands.ts';
import { wait, type Held } from './rule.ts';

/**
 * Reports a wait with the reason MembersSlow if at least `needed` voters accept connections but answer too slowly. Not
 * if a voter lacks a leader, or names one that is gone: reads time out during an election too.
 */
export function waitForSlowMembers(o: Observed, voters: readonly ObservedMember[], needed: number): Held | undefined {
  const slow = voters.filter(isSlow);
  const leaders = voters.flatMap((m) => reachableAnswerOf(m)?.leader ?? []);
  const isLeaderGone = leaders.some((id) => !slow.some(({ latch }) => latch.memberID === id));
  if (slow.length < needed || isLeaderGone || voters.some(awaitsLeader)) return undefined;
  const leader = slow.length > 1 ? slow.find(({ latch }) => leaders.includes(latch.memberID ?? '')) : undefined;
  const message =
    leader === undefined
      ? `Requests wait or time out: etcd is too slow on ${formatMemberNames(slow)}. The client port accepts connections.`
      : `Requests wait or time out on ${formatMemberNames(slow)}. All go through the leader, ${leader.name}.`;
  return wait('MembersSlow', message, {
    next: 'A large request or a hash of the data ends by itself.',
    action: slowMemberAdvice(o, leader === undefined ? slow : [leader]),
    lacks: ['quorum'],
  });
}

/**
 * Reports a wait with the reason MembersSlow if a slow voter knows a leader, and the others of a quorum only time out
 * while their Pods are ready. An operator that is short of CPU sees that. Without a quorum, the leader would be gone
 * within seconds.
 */
export function waitForTimeouts(o: Observed, voters: readonly ObservedMember[], needed: number): Held | undefined {
  const led = voters.filter((m) => isSlow(m) && reachableAnswerOf(m)?.leader !== undefined);
  const silent = voters.filter((m) => {
    const { server, health } = diagnose(o, m);
    return server.state === 'ready' && (health.state === 'unreachable' || health.state === 'slow');
  });
  if (led.length === 0 || led.length + silent.length < needed || voters.some(awaitsLeader)) return undefined;
  const message = `No quorum answers the operator in time. Writes can still work, because a leader is known to ${formatMemberNames(led)}.`;
  return wait('MembersSlow', message, { action: slowMemberAdvice(o, led), lacks: ['quorum'] });
}

export const slowMemberAdvice = (o: Observed, [first]: readonly ObservedMember[]): string =>
  `If this lasts, check CPU, memory and disk, and read the log: ${kubectl(o, `logs ${first?.name ?? ''}`)}.`;

/** Whether one of the members is in the client Service, as each ready Pod is, and none is slow. */
const seemToServe = (o: Observed, members: readonly ObservedMember[]): boolean =>
  members.some((m) => diagnose(o, m).clients.state !== 'heldBack') && !members.some(isSlow);

/** The sentence on clients while the operator has no access to these members. */
export const describeClientImpact = (o: Observed, members: readonly ObservedMember[]): string =>
  seemToServe(o, members) ? 'Clients are probably not affected.' : 'Clients are probably affected too.';

/**
 * The sentence on clients while these members do not answer. The Pods of a failed node stay ready for about a minute,
 * but several nodes rarely fail at once.
 */
export const describeImpactOfSilence = (o: Observed, members: readonly ObservedMember[]): string =>
  seemToServe(o, members) && new Set(members.map(({ pod }) => pod?.node)).size === 1
    ? 'If the node has just failed, clients are affected too.'
    : describeClientImpact(o, members);
