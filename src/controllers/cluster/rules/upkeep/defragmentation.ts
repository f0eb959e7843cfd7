// Gives unused space of databases back to the disk before they are full. Mostly a restart does that: see assess/restart.ts.
// Here are the members for which a restart is worse, and the EtcdOperations of type Defragment.
import { isMadeSince, milliseconds } from '../../../../values/time.ts';
import { isRaised } from '../../assess/alarms.ts';
import { healthyVoters, isVoter, leaderOf, voterCount } from '../../assess/members.ts';
import { defragmentsByRestart, isToDefragment } from '../../assess/restart.ts';
import { howToGrow, isNearlyFull, neededSpace } from '../../assess/space.ts';
import { tasksOfEarlierSeconds } from '../../assess/wanted.ts';
import { compactableTo, defragment } from '../../gates/defragmentation.ts';
import { outsideWindows } from '../../gates/restart.ts';
import { wait, type Rule, type Verdict } from '../../gates/rule.ts';
import type { Member } from '../../observed/member.ts';
import type { Observed } from '../../observed/observed.ts';
import type { Task } from '../../observed/operation.ts';

export const defragmentation: Rule = {
  name: 'defragmentation',
  does: 'Defragments databases when it pays or an EtcdOperation asks, and says which size the data needs.',
  avoids: 'A database reaches its quota, though it has unused space.',
  decide: (o) => asked(o) ?? due(o) ?? almostFull(o),
};

/** Defragments the next member that a Defragment operation asks for. */
function asked(o: Observed): Verdict | undefined {
  for (const task of tasksOfEarlierSeconds(o, 'Defragment')) {
    const next = leaderLast(o, leftOf(o, task));
    if (next !== undefined) return defragmentFor(o, next, task);
  }
  return undefined;
}

/** The voters that the operation covers, and that were not defragmented since its creation. Without a name in it, it covers all. */
const leftOf = (o: Observed, { createdAt, spec: { member } }: Task): readonly Member[] =>
  o.members.filter(
    (m) =>
      isVoter(m) &&
      [undefined, m.name].includes(member) &&
      !isMadeSince(milliseconds(m.latch.defragmented ?? ''), createdAt),
  );

/** The first of these members, the leader only if there is no other. */
const leaderLast = (o: Observed, members: readonly Member[]): Member | undefined =>
  members.find((m) => m !== leaderOf(o)) ?? members[0];

function defragmentFor(o: Observed, m: Member, { operation, spec }: Task): Verdict | undefined {
  const why = `EtcdOperation ${operation} asks for a defragmentation.`;
  const closed = spec.ignoreWindow ? undefined : outsideWindows(o, why);
  const compactTo = spec.compact === true ? compactableTo(o) : undefined;
  return closed ?? defragment(o, m, { reason: 'Defragmenting', why, compactTo });
}

/**
 * Defragments a member with much unused space, unless a restart will. An only member blocks all clients meanwhile, so there only a nearly full database
 * is a reason.
 */
function due(o: Observed): Verdict | undefined {
  if (healthyVoters(o).length < voterCount(o)) return undefined;
  const members = o.members.filter(
    (m) => isToDefragment(o, m) && !defragmentsByRestart(o, m) && (voterCount(o) > 1 || isNearlyFull(m)),
  );
  const next = leaderLast(o, members);
  const why = 'A database has much unused space.';
  return next && defragment(o, next, { reason: 'Defragmenting', why });
}

/** Reports that the data nearly fills the quota, with the size that it needs. */
function almostFull(o: Observed): Verdict | undefined {
  const needed = isRaised(o, 'NOSPACE') ? undefined : neededSpace(o);
  if (needed === undefined) return undefined;
  return wait('AlmostFull', 'The data fills most of the database quota. When it is full, etcd accepts no writes.', {
    action: howToGrow(o, needed),
  });
}
