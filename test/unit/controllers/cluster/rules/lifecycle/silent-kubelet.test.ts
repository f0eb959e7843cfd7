// The operator asks a kubelet that does not react less and less often. So a node that is down for a day costs one write
// a minute.
import { expect, test } from '@jest/globals';
import type { ObservedMember } from '../../../../../../src/controllers/cluster/observed/member.ts';
import { notifyKubelets } from '../../../../../../src/controllers/cluster/rules/lifecycle/latches.rule.ts';
import {
  bootstrapping,
  awaitingTicket,
  listedAs,
  member,
  members,
  now,
  observed,
  pod,
  ticket,
} from '../../../../../support/builders/observed.ts';

const madeAt =
  (ago: number) =>
  (m: ObservedMember): ObservedMember =>
    m.ticket === undefined ? m : { ...m, ticket: { ...m.ticket, madeAt: now - ago } };

const isAsked = (made: number, touched: number): boolean =>
  notifyKubelets(
    observed(
      members(
        member(
          'b',
          listedAs('learner'),
          awaitingTicket(),
          ticket({ joins: ['b'] }),
          madeAt(made),
          pod({ touched: now - touched }),
        ),
      ),
    ),
  ) !== undefined;

test.each([
  { made: 2_000, touched: 2_000, asked: true },
  { made: 1_000, touched: 4_000, asked: false },
  { made: -60_000, touched: 2_000, asked: true },
  { made: 10_000, touched: 2_000, asked: false },
  { made: 8_000, touched: 6_000, asked: true },
  { made: 16_000, touched: 8_000, asked: false },
  { made: 32_000, touched: 24_000, asked: true },
  { made: 86_400_000, touched: 59_000, asked: false },
  { made: 86_400_000, touched: 60_000, asked: true },
])('$touched ms after the last time, and $made ms after the ticket was written: $asked', ({ made, touched, asked }) => {
  expect(isAsked(made, touched)).toBe(asked);
});

test('a last time in the future, by a clock that was ahead, holds back nothing', () => {
  expect(isAsked(5_000, -3_600_000)).toBe(true);
});

test.each([
  { prepared: 1_000, touched: 2_000, asked: true },
  { prepared: 7_000, touched: 6_000, asked: false },
  { prepared: 300_000, touched: 10_000, asked: true },
])('a first member that was prepared in $prepared ms, after $touched ms: $asked', ({ prepared, touched, asked }) => {
  const times = pod({ touched: now - touched, createdAt: now - touched - prepared });
  const first = member('a', awaitingTicket(), ticket('new'), madeAt(touched), times);
  expect(notifyKubelets(observed(bootstrapping(first))) !== undefined).toBe(asked);
});
