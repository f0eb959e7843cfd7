// The verdict of a CheckPerformance, and its sentence.
import { expect, test } from '@jest/globals';
import type { CheckResult } from '../../../../src/agent/protocol/check-task.ts';
import {
  checkFiguresOf,
  formatCheckSummary,
  performanceVerdictOf,
} from '../../../../src/controllers/operation/check-verdict.ts';
import type { Fault } from '../../../../src/crd/schema/check.ts';
import { goodMeasurements } from '../../../support/builders/checks.ts';

const { lost: _, ...unread } = goodMeasurements;
const starved = { late: { p99: 30, most: 300 } };
const slowDisk = { members: [{ name: 'shop-bbbbb', fsyncP99: 32 }] };
const both: readonly Fault[] = ['StopLeader', 'KillLeader'];

interface Case {
  readonly measured: CheckResult;
  readonly faults?: readonly Fault[];
  readonly happened?: number;
  readonly verdict: string;
  /** A value in the advice. */
  readonly mentions?: string;
}

const cases: Readonly<Record<string, Case>> = {
  'all is within its limit': { measured: { ...goodMeasurements, p99: 99, writesPerSecond: 135 }, verdict: 'Good' },
  'a late agent does not spoil good figures': { measured: { ...goodMeasurements, ...starved }, verdict: 'Good' },
  'writes without an answer are not lost': { measured: { ...goodMeasurements, unanswered: 300 }, verdict: 'Good' },
  'one lost write': { measured: { ...goodMeasurements, lost: 1 }, verdict: 'WritesLost', mentions: 'CheckIntegrity' },
  'a loss goes before all else': {
    measured: { ...goodMeasurements, ...starved, p99: 200, lost: 2 },
    faults: both,
    verdict: 'WritesLost',
  },
  'nothing was read back': { measured: unread, verdict: 'Unclear', mentions: 'status.plan' },
  'p99 is high, and the disks are fast': {
    measured: { ...goodMeasurements, p99: 100 },
    verdict: 'Slow',
    mentions: 'resources',
  },
  'p99 is high, and a disk is slow': {
    measured: { ...goodMeasurements, p99: 100, ...slowDisk },
    verdict: 'Slow',
    mentions: 'shop-bbbbb',
  },
  'no member has told about its disk': {
    measured: { ...goodMeasurements, p99: 100, members: [{ name: 'a' }] },
    verdict: 'Slow',
    mentions: 'faster disks',
  },
  'a gap': { measured: { ...goodMeasurements, longestGap: 501 }, verdict: 'Slow', mentions: '0.5 s' },
  'too few writes': { measured: { ...goodMeasurements, writesPerSecond: 134 }, verdict: 'Slow' },
  'the agent explains the p99': {
    measured: { ...goodMeasurements, p99: 200, ...starved },
    verdict: 'Unclear',
    mentions: 'CPU',
  },
  'the agent explains the gap': { measured: { ...goodMeasurements, longestGap: 900, ...starved }, verdict: 'Unclear' },
  'the agent explains too little': { measured: { ...goodMeasurements, p99: 300, ...starved }, verdict: 'Slow' },
  'the agent has given up': {
    measured: { ...goodMeasurements, longestGap: 30_000, gaveUp: true },
    verdict: 'Slow',
    mentions: 'status.history',
  },
  'with faults, only the gap counts': {
    measured: { ...goodMeasurements, p99: 1_300, longestGap: 5_000, writesPerSecond: 100 },
    faults: both,
    happened: 2,
    verdict: 'Good',
  },
  'with faults, a long gap': {
    measured: { ...goodMeasurements, longestGap: 5_001 },
    faults: both,
    happened: 2,
    verdict: 'Slow',
    mentions: 'electionTimeout',
  },
  'a fault did not happen': {
    measured: goodMeasurements,
    faults: both,
    happened: 1,
    verdict: 'Unclear',
    mentions: 'KillLeader',
  },
};

test.each(Object.entries(cases))('%s', (_, { measured, faults = [], happened = 0, verdict, mentions = '' }) => {
  const { advice = '', ...judged } = performanceVerdictOf(
    { writesPerSecond: 150, durationMs: 60_000, faults },
    measured,
    happened,
  );
  expect(judged).toEqual({ verdict });
  expect(advice).toContain(mentions);
  expect(advice === '').toBe(verdict === 'Good');
  expect(advice.length).toBeLessThanOrEqual(200);
});

test.each<[CheckResult, string]>([
  [goodMeasurements, '150 writes a second. p99 12 ms, longest gap 0.5 s, no acknowledged write lost.'],
  [
    { ...goodMeasurements, writesPerSecond: 1, p99: 2.5, longestGap: 0, lost: 1 },
    '1 write a second. p99 2.5 ms, longest gap 0 ms, 1 acknowledged write lost.',
  ],
  [
    { ...goodMeasurements, p99: 1_340, lost: 7 },
    '150 writes a second. p99 1.3 s, longest gap 0.5 s, 7 acknowledged writes lost.',
  ],
  [unread, '150 writes a second. p99 12 ms, longest gap 0.5 s, writes not read back.'],
  [{ ...goodMeasurements, acknowledged: 0 }, 'etcd acknowledged no write.'],
])('the sentence %#', (measured, sentence) => {
  expect(formatCheckSummary(measured)).toBe(sentence);
});

test('the status has the numbers of each member', () => {
  expect(checkFiguresOf(goodMeasurements)).toMatchObject({
    p50: '3ms',
    longestGap: '0.5s',
    members: [{ fsyncP99: '16ms', commitP99: '32ms' }],
  });
});
