// The EtcdOperation CheckPerformance: what it asks for, what it has measured, and the record of it in the cluster's
// status.
import { Type, type Static } from '@sinclair/typebox';
import { defaultCheck } from './check-defaults.ts';
import { durationSchema, isDurationCEL, durationSecondsCEL } from './duration.ts';
import { messages } from './messages.ts';
import { choice, integer, list, object, text, time, openEnum } from './schema.ts';

const durationBounds = { least: '10s', most: '10m' };

/**
 * The duration that each fault needs: the member must be back before the next fault, and the agent must see writes go
 * on after the last one.
 */
const minSecondsPerFault = 20;

const faultSchema = choice('StopLeader or KillLeader.', ['StopLeader', 'KillLeader']);

export const checkSchema = object(
  'For the type CheckPerformance: how the agent writes, and what happens meanwhile. Default: 150 writes a second for 1m, without faults.',
  {
    writesPerSecond: integer('Each write has 1 KiB. From 1 to 1000. Default: 150.', {
      default: defaultCheck.writesPerSecond,
      rules: [{ rule: 'self >= 1 && self <= 1000', message: messages.checkRate }],
    }),
    duration: durationSchema('How long the agent writes, from 10s to 10m. Default: 1m.', messages.checkDuration, {
      ...durationBounds,
      default: defaultCheck.duration,
    }),
    faults: Type.Optional(
      list(
        'What the operator does meanwhile, in this order. StopLeader: it evicts the Pod of the leader, as a drain does. KillLeader: the same without time to hand over, as when a node dies. Each fault needs 20s of the duration. Default: none.',
        faultSchema,
        8,
      ),
    ),
  },
  {
    rules: [
      {
        rule: `!has(self.faults) || !${isDurationCEL('self.duration', durationBounds)} || ${durationSecondsCEL('self.duration')} >= double(size(self.faults) * ${minSecondsPerFault})`,
        message: messages.checkFaults,
      },
    ],
  },
);

export type Fault = Static<typeof faultSchema>;

const optionalCount = (description: string) => Type.Optional(integer(description));
const optionalLatency = (description: string) =>
  Type.Optional(text(`${description} Such as 12ms or 1.5s.`, { maxLength: 32 }));

const faultFields = {
  type: openEnum<Fault>('StopLeader or KillLeader.'),
  member: text('The member that led.', { maxLength: 63 }),
};
const pastFaultsSchema = list('The faults that have happened.', object('A fault.', faultFields), 8);

const diskLatencySchema = object(
  'The disk of a voter during the test. The figures are the ends of the buckets that etcd has.',
  {
    name: text('Name of the member.', { maxLength: 63 }),
    fsyncP99: optionalLatency('How long 99 % of the writes to the log took at most.'),
    commitP99: optionalLatency('How long 99 % of the commits to the database took at most.'),
  },
);

export type CheckVerdict = 'Good' | 'Slow' | 'Unclear' | 'WritesLost';

export const checkStatusSchema = object('For the type CheckPerformance: what the agent has measured.', {
  writingTime: Type.Optional(time('When the agent began to write.')),
  verdict: Type.Optional(
    openEnum<CheckVerdict>(
      'Good, Slow, Unclear or WritesLost. Unclear: the test says nothing about the speed of the cluster.',
    ),
  ),
  summary: Type.Optional(text('The result in one sentence.', { maxLength: 1024 })),
  advice: Type.Optional(text('Why the verdict is not Good, and what to change.', { maxLength: 1024 })),
  writesPerSecond: optionalCount('Acknowledged writes a second.'),
  p50: optionalLatency('Half of the acknowledged writes had their answer this long after they were due.'),
  p99: optionalLatency('Of the acknowledged writes, 99 % had their answer this long after they were due.'),
  longestGap: optionalLatency('The longest time in which a write was due, and none was acknowledged.'),
  acknowledged: optionalCount('Writes that etcd has acknowledged.'),
  unanswered: optionalCount('The other writes. Such a write is possibly stored, and never counts as lost.'),
  lost: optionalCount('Acknowledged writes that a voter did not have afterwards. Absent if no voter has answered.'),
  faults: Type.Optional(pastFaultsSchema),
  members: Type.Optional(list('The voters, by name.', diskLatencySchema, 9, ['name'])),
});

export type CheckStatus = Static<typeof checkStatusSchema>;

export const checkRecordSchema = object(
  'The EtcdOperation of type CheckPerformance whose keys are possibly in etcd. Absent when the operator has deleted them.',
  {
    operation: text('Name of the EtcdOperation.', { maxLength: 63 }),
    uid: text('Its UID.', { maxLength: 64 }),
    faults: Type.Optional(pastFaultsSchema),
    ending: Type.Optional(
      object('The fault that the operator makes now.', { ...faultFields, podUID: text('The Pod.', { maxLength: 64 }) }),
    ),
  },
);

/** The record in a cluster's status of a performance test whose keys are possibly still in etcd. */
export type CheckRecord = Static<typeof checkRecordSchema>;
