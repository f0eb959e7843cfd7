// Ends the alarm CORRUPT when all members that serve clients have the same data, and reports the other alarms of etcd.
import { isRaised, raised } from '../../assess/alarms.ts';
import { areAllEqual, isStoppedByCheck, unwellBeside } from '../../assess/comparison.ts';
import { isDown } from '../../assess/down.ts';
import { leaderOf, whyNoLeader } from '../../assess/members.ts';
import { whoIsNot } from '../../assess/troubles.ts';
import { etcdctl } from '../../gates/commands.ts';
import { actIfAny, stalled, wait, type Rule, type Verdict } from '../../gates/rule.ts';
import { isSetAside } from '../../observed/latch.ts';
import type { Member } from '../../observed/member.ts';
import type { Observed } from '../../observed/observed.ts';
import type { Step } from '../../steps/step.ts';

export const alarms: Rule = {
  name: 'alarms',
  does: 'Disarms the alarm CORRUPT when all members have the same data, and reports the other alarms of etcd.',
  avoids: 'A false alarm stops writes for hours, or clients write while members have different data.',
  decide: (o) => corrupt(o) ?? unknown(o),
};

/**
 * Disarms the alarm CORRUPT, which stops all writes, when no member serves other data: the alarm was false, or the wrong members have left. While
 * members have different data, the rule `integrity` says so.
 */
function corrupt(o: Observed): Verdict | undefined {
  if (!isRaised(o, 'CORRUPT') || !areAllEqual(o)) return undefined;
  if (o.fence !== undefined) return possiblyFenced;
  const unwell = unwellBeside(o, []);
  const unknown = unwell.filter((m) => !isOutOfUse(o, m));
  const via = leaderOf(o)?.name;
  if (unknown.length > 0 || via === undefined)
    return wait(
      'ComparingData',
      `etcd refuses writes (alarm CORRUPT). The alarm stays, because ${whyItStays(o, unknown)}.`,
      {
        next: 'The operator disarms the alarm when all members have the same data.',
        lacks: ['same data'],
      },
    );
  const steps = raised(o, 'CORRUPT').map((alarm): Step => ({ kind: 'Disarm', member: via, ...alarm }));
  const isFalse = unwell.length === 0 && !o.members.some(({ latch, pod }) => isSetAside(latch) && pod !== undefined);
  const [reason, who] = isFalse
    ? (['FalseAlarm', 'All members'] as const)
    : (['DisarmingAlarm', 'The members that clients can use'] as const);
  const message = `${who} have the same data. The operator disarms the alarm CORRUPT, and etcd accepts writes again.`;
  return actIfAny(reason, message, steps);
}

/** The wait while the alarm CORRUPT is possibly the fence of a switch. */
const possiblyFenced = wait(
  'ComparingData',
  'etcd refuses writes (alarm CORRUPT). The alarm stays, because it possibly belongs to a switch to another cluster.',
  {
    next: 'The operator disarms the alarm when etcd has listed its roles, and no role belongs to a switch.',
    lacks: ['same data'],
  },
);

/** Whether the member is down, and its note says that clients use it only after a comparison. */
const isOutOfUse = (o: Observed, m: Member): boolean =>
  m.latch.data === 'Differs' && (isStoppedByCheck(m) || isDown(o, m));

const whyItStays = (o: Observed, unknown: readonly Member[]): string =>
  unknown.length === 0 ? whyNoLeader(o) : whoIsNot('healthy', o, unknown);

function unknown(o: Observed): Verdict | undefined {
  if (!isRaised(o, 'UNKNOWN')) return undefined;
  return stalled(
    'UnknownAlarm',
    'The operator adds, promotes and updates no member: etcd has raised an alarm that the operator does not know.',
    {
      action: `Find the alarm with ${etcdctl(o, 'alarm list')}. Fix its cause, then run \`etcdctl alarm disarm\`.`,
      lacks: ['known alarms'],
    },
  );
}
