// The bar for long work.
import { expect, test } from '@jest/globals';
import type { Progress } from '../../../src/crd/schema/progress.ts';
import { formatProgressBar } from '../../../src/plugin/progress-bar.ts';
import { statusScreen } from '../../../src/plugin/status-screen.ts';
import { defaulted } from '../../support/builders/cluster-specs.ts';

const time = '2026-01-01T00:00:00Z';
const times = { startTime: time, updateTime: time };

test.each<[string, Progress]>([
  ['keys', { done: 120_000, total: 300_000, unit: 'Keys' }],
  ['no total', { done: 2 ** 30, unit: 'Bytes' }],
  ['more than the total', { done: 12, total: 10, unit: 'Revisions' }],
])('the bar with %s', (_, progress) => {
  expect(formatProgressBar({ ...progress, ...times })).toMatchSnapshot();
});

test('the status screen has the bar of the plan', () => {
  const progress = { done: 2 ** 31, total: 2 ** 33, unit: 'Bytes', secondsLeft: 200, ...times } as const;
  const plan = { kind: 'Wait', reason: 'RestoringSnapshot', message: 'A restore.', sinceTime: time, progress } as const;
  const cluster = { spec: defaulted({}), status: { observedGeneration: 1, plan } };
  expect(statusScreen(cluster, { now: 0 })).toContain(formatProgressBar(progress));
});
