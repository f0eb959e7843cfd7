// The schemas of `spec.placement` and `status.rebalance`.
import { Type, type Static } from '@sinclair/typebox';
import { choice, integer, object, openEnum, text, time } from './schema.ts';

/** What can fail as a whole, with all members in it. */
export type FailureDomain = 'node' | 'zone';

export const placementSchema = object('What the operator does about members that share a node or a zone.', {
  rebalance: Type.Optional(
    choice(
      'Automatic: if the quorum has depended on one node or zone for 10 minutes (--rebalance-delay of the operator), the operator replaces a healthy member by one in a better place. Maintenance windows apply. Never: the operator only warns. Default: Never.',
      ['Never', 'Automatic'],
    ),
  ),
});

const attemptSchema = object('The attempt that is in progress.', {
  member: text('The member that is to leave.', { maxLength: 63 }),
  successor: text('The new member. It joins only if its node improves the placement.', { maxLength: 63 }),
  domain: openEnum<FailureDomain>('What has too many voters: node or zone.'),
  startTime: time('When the attempt began.'),
});

export const rebalanceStatusSchema = object(
  'The progress of placement.rebalance: Automatic. Absent while no attempt is planned or in progress.',
  {
    nextAttemptTime: Type.Optional(
      time('The earliest time of the next attempt. It also needs a healthy cluster, and an open maintenance window.'),
    ),
    attempt: Type.Optional(attemptSchema),
    failedAttempts: Type.Optional(integer('How many attempts in a row have moved no member.')),
    lastFailure: Type.Optional(text('Why the last attempt has moved no member.', { maxLength: 1024 })),
    discarded: Type.Optional(text('The new member of that attempt, until it is deleted.', { maxLength: 63 })),
  },
);

export type RebalanceStatus = Static<typeof rebalanceStatusSchema>;
export type RebalanceAttempt = Static<typeof attemptSchema>;
