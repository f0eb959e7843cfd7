// The EtcdOperation CheckPerformance: what it asks for, what it has measured, and the note about it on the cluster.
import { Type, type Static } from '@sinclair/typebox';
import { usualCheck } from './check-asked.ts';
import { duration, isDuration, secondsOf } from './duration.ts';
import { messages } from './messages.ts';
import { choice, integer, list, object, text, time, word } from './schema.ts';

const lasting = { least: '10s', most: '10m' };

/** The duration that each fault needs: the member must be back before the next fault, and the agent must see writes go on after the last one. */
const secondsForFault = 20;

const fault = choice('StopLeader or KillLeader.', ['StopLeader', 'KillLeader']);

export const check = object(
  'For the type CheckPerformance: how the agent writes, and what happens meanwhile. Default: 150 writes a second for 1m, without faults.',
  {
    writesPerSecond: integer('Each write has 1 KiB. From 1 to 1000. Default: 150.', {
      default: usualCheck.writesPerSecond,
      rules: [{ rule: 'self >= 1 && self <= 1000', message: messages.checkRate }],
    }),
    duration: duration('How long the agent writes, from 10s to 10m. Default: 1m.', messages.checkDuration, {
      ...lasting,
      default: usualCheck.duration,
    }),
    faults: Type.Optional(
      list(
        'What the operator does meanwhile, in this order. StopLeader: it evicts the Pod of the leader, as a drain does. KillLeader: the same without time to hand over, as when a node dies. Each fault needs 20s of the duration. Default: none.',
        fault,
        8,
      ),
    ),
  },
  {
    rules: [
      {
        rule: `!has(self.faults) || !${isDuration('self.duration', lasting)} || ${secondsOf('self.duration')} >= double(size(self.faults) * ${secondsForFault})`,
        message: messages.checkFaults,
      },
    ],
  },
);

export type Fault = Static<typeof fault>;

const count = (description: string) => Type.Optional(integer(description));
const span = (description: string) => Type.Optional(text(`${description} Such as 12ms or 1.5s.`, { maxLength: 32 }));

const ended = {
  type: word<Fault>('StopLeader or KillLeader.'),
  member: text('The member that led.', { maxLength: 63 }),
};
const happened = list('The faults that have happened.', object('A fault.', ended), 8);

const disk = object('The disk of a voter during the test. The figures are the ends of the buckets that etcd has.', {
  name: text('Name of the member.', { maxLength: 63 }),
  fsyncP99: span('How long 99 % of the writes to the log took at most.'),
  commitP99: span('How long 99 % of the commits to the database took at most.'),
});

export type CheckVerdict = 'Good' | 'Slow' | 'Unclear' | 'WritesLost';

export const checkStatus = object('For the type CheckPerformance: what the agent has measured.', {
  writingTime: Type.Optional(time('When the agent began to write.')),
  verdict: Type.Optional(
    word<CheckVerdict>(
      'Good, Slow, Unclear or WritesLost. Unclear: the test says nothing about the speed of the cluster.',
    ),
  ),
  summary: Type.Optional(text('The result in one sentence.', { maxLength: 1024 })),
  advice: Type.Optional(text('Why the verdict is not Good, and what to change.', { maxLength: 1024 })),
  writesPerSecond: count('Acknowledged writes a second.'),
  p50: span('Half of the acknowledged writes had their answer this long after they were due.'),
  p99: span('The same for 99 % of them.'),
  longestGap: span('The longest time in which a write was due, and none was acknowledged.'),
  acknowledged: count('Writes that etcd has acknowledged.'),
  unanswered: count('The other writes. Such a write is possibly stored, and never counts as lost.'),
  lost: count('Acknowledged writes that a voter did not have afterwards. Absent if no voter has answered.'),
  faults: Type.Optional(happened),
  members: Type.Optional(list('The voters, by name.', disk, 9, ['name'])),
});

export type CheckStatus = Static<typeof checkStatus>;

export const checkNote = object(
  'The EtcdOperation of type CheckPerformance whose keys are possibly in etcd. Absent when the operator has deleted them.',
  {
    operation: text('Name of the EtcdOperation.', { maxLength: 63 }),
    uid: text('Its UID.', { maxLength: 64 }),
    faults: Type.Optional(happened),
    ending: Type.Optional(
      object('The fault that the operator makes now.', { ...ended, podUID: text('The Pod.', { maxLength: 64 }) }),
    ),
  },
);

export type CheckNote = Static<typeof checkNote>;
