// A restore to the newest data after a wrong clock and a second event. All times are seconds after 03:00:00.
import { describe, expect, test } from '@jest/globals';
import { AgentError } from '../../../../src/agent/failure.ts';
import { chooseRestore } from '../../../../src/agent/replay/choose.ts';
import { rfc3339 } from '../../../../src/values/time.ts';
import { atSecond, HistoryBuilder } from '../../../support/builders/histories.ts';

/** The revision that the restore reaches, or the reason of its refusal. */
async function newestOf(history: HistoryBuilder): Promise<number | string> {
  try {
    const { snapshot, restorePlan } = chooseRestore(await history.catalog.listAll(), { target: 'Newest', copy: '' });
    return Number(restorePlan?.range.last ?? snapshot.manifest.revision);
  } catch (error) {
    if (error instanceof AgentError) return error.reason;
    throw error;
  }
}

/** The fields of the first segment after the recorder's clock went back to this second. */
const afterClockStep = (second: number) => ({ late: { from: atSecond(second) - 1, until: atSecond(second) + 1 } });

test('a history that began under a clock that was ahead does not compete with its continuation after a gap', async () => {
  const history = new HistoryBuilder();
  const first = await history.beginTimeline(600, 10);
  await first.appendUpTo(20, 10, afterClockStep(20));
  history.snapshot(25, 15);
  await first.appendUpTo(30, 20);
  const second = await history.beginTimeline(60, 40, { cause: 'Compacted', begin: atSecond(600) + 1 });
  history.snapshot(65, 45);
  await second.appendUpTo(70, 50);
  expect(await newestOf(history)).toBe(50);
});

test('a later generation with lower revisions is ambiguous, also if its clock went back', async () => {
  const history = new HistoryBuilder();
  const first = await history.beginTimeline(0, 40);
  history.snapshot(5, 45);
  await first.appendUpTo(30, 50);
  const second = await history.beginTimeline(60, 10, { cause: 'Compacted' });
  history.snapshot(65, 15);
  await second.appendUpTo(70, 20);
  await second.appendUpTo(20, 20, afterClockStep(20));
  expect(await newestOf(history)).toBe('SnapshotUnclear');
});

describe('after volumes went back in time', () => {
  /** Revision 30 has a snapshot whose agent was ten minutes ahead. The second timeline reaches revision 15. */
  async function rolledBack(firstEnd = 30): Promise<HistoryBuilder> {
    const history = new HistoryBuilder();
    const first = await history.beginTimeline(0, 10);
    await first.appendUpTo(20, 30);
    history.snapshot(25, 30, { completionTime: rfc3339(atSecond(625)) });
    await first.appendUpTo(firstEnd, 30);
    const second = await history.beginTimeline(100, 12, { cause: 'Diverged', begin: atSecond(firstEnd + 70) });
    await second.appendUpTo(120, 15);
    return history;
  }

  test('an earlier snapshot with a late completion does not replace the new writes', async () => {
    const history = await rolledBack();
    history.snapshot(110, 13);
    expect(await newestOf(history)).toBe(15);
  });

  test('it does not count as complete if the new writes have no base', async () => {
    expect(await newestOf(await rolledBack())).toBe('MomentNotCovered');
  });

  test('without a base for the new timeline, the newest snapshot of the earlier one is chosen', async () => {
    const history = new HistoryBuilder();
    const first = await history.beginTimeline(0, 10);
    history.snapshot(5, 11);
    await first.appendUpTo(20, 20);
    history.snapshot(40, 28, { completionTime: rfc3339(atSecond(640)) });
    await history.beginTimeline(60, 30, { cause: 'Compacted' });
    await history.beginTimeline(100, 29, { cause: 'Diverged' });
    expect(await newestOf(history)).toBe(28);
  });

  test.each([115, 130])(
    'a snapshot with more writes at second %i counts, although the earlier timeline is dated later',
    async (second) => {
      const history = await rolledBack(600);
      history.snapshot(110, 13);
      history.snapshot(second, 18);
      expect(await newestOf(history)).toBe(18);
    },
  );
});

describe('a snapshot is not the newest data by its date alone', () => {
  async function endedHistory(): Promise<HistoryBuilder> {
    const history = new HistoryBuilder();
    const part = await history.beginTimeline(0, 10);
    history.snapshot(5, 15);
    await part.appendUpTo(30, 20);
    return history;
  }

  test('if an older one of its cluster has a higher revision', async () => {
    const history = await endedHistory();
    history.snapshot(600, 90);
    expect(await newestOf(history)).toBe(90);
    history.snapshot(6_000, 30);
    expect(await newestOf(history)).toBe('SnapshotUnclear');
  });

  test('if it is in the future, and another cluster has the last backup before now', async () => {
    const history = await endedHistory();
    const cluster = { namespace: 'prod', name: 'etcd', id: 'beef' };
    history.snapshot(100 * 365 * 86_400, 90, { cluster });
    expect(await newestOf(history)).toBe('SnapshotUnclear');
    history.snapshot(600, 80, { cluster });
    expect(await newestOf(history)).toBe(90);
  });
});
