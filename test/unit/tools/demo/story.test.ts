// Which changes of a status the demo tells, and in which words.
import { describe, expect, test } from '@jest/globals';
import type { EtcdClusterStatus, PlanStatus } from '../../../../src/crd/schema/etcdcluster.ts';
import { linesBetween, repeatInBackground } from '../../../../tools/demo/story.ts';

const sinceTime = '2030-01-01T00:00:00Z';
const waits = (message: string): PlanStatus => ({ kind: 'Wait', reason: 'WaitingForMembers', message, sinceTime });

const told = (before: Partial<EtcdClusterStatus> | undefined, after: Partial<EtcdClusterStatus>) =>
  linesBetween(before, after).map(({ tone, text: words }) => `${tone}: ${words}`);

describe('the story', () => {
  test('tells nothing of a cluster that the operator has not seen', () => {
    expect(told(undefined, {})).toEqual([]);
  });

  test('tells a new plan in its own words', () => {
    const plan = waits('0 of 3 are ready; a: not scheduled.');
    expect(told(undefined, { plan })).toEqual(['Wait: 0 of 3 are ready; a: not scheduled.']);
  });

  test('does not repeat a plan whose particulars alone have changed', () => {
    const before = waits('0 of 3 are ready; a: not scheduled.');
    const after = waits('0 of 3 are ready; a: on node1.');
    expect(told({ plan: before }, { plan: after })).toEqual([]);
  });

  test('tells a plan again when what it says first has changed', () => {
    const before = waits('0 of 3 are ready; a: not scheduled.');
    const after = waits('1 of 3 are ready; b: on node1.');
    expect(told({ plan: before }, { plan: after })).toEqual(['Wait: 1 of 3 are ready; b: on node1.']);
  });

  test('tells who leads when that changes, not when it is first known', () => {
    expect(told({}, { leader: 'a' })).toEqual([]);
    expect(told({ leader: 'a' }, { leader: 'b' })).toEqual(['Leader: b leads now; before, it was a.']);
  });
});

test('a watch that fails begins again, and ends with the demo', async () => {
  const again = Promise.withResolvers<void>();
  const signals: AbortSignal[] = [];
  {
    await using _ = repeatInBackground(async (ended) => {
      if (signals.push(ended) === 1) throw new Error('the API server is busy');
      again.resolve();
    });
    await again.promise;
  }
  expect(signals.map(({ aborted }) => aborted)).toEqual([true, true]);
});
