// A restore to a time that the store does not have yet. All times are seconds after 03:00:00.
import { expect, test } from '@jest/globals';
import { listOnceTargetRecorded } from '../../../../src/agent/replay/wait-for-segment.ts';
import { rfc3339 } from '../../../../src/values/time.ts';
import { atSecond, HistoryBuilder } from '../../../support/builders/histories.ts';

test.each([
  ['a time that the store has', { time: 15, now: 30 }, 30],
  ['a time that a quiet recorder stores later', { time: 29, now: 30, stored: 80 }, 80],
  ['a time that no recorder stores', { time: 29, now: 30 }, 110],
  ['a time long after the end', { time: 29, now: 600 }, 600],
  ['a time in the future', { time: 600, now: 30 }, 30],
])('how long the agent waits for %s', async (_, given: { time: number; now: number; stored?: number }, end) => {
  const history = new HistoryBuilder();
  const part = await history.beginTimeline(0, 10);
  await part.appendUpTo(20, 30);
  let second = given.now;
  const pause = async () => {
    second += 5;
    if (second === given.stored) await part.appendUpTo(second, 30);
  };
  await listOnceTargetRecorded(
    history.catalog,
    { target: 'Time', time: rfc3339(atSecond(given.time)) },
    { now: () => atSecond(second), pause },
  );
  expect(second).toBe(end);
});
