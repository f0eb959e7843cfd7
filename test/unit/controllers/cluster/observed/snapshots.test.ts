// What a cluster concludes from the status of a snapshot that it waits for.
import { expect, test } from '@jest/globals';
import { snapshotProblemOf } from '../../../../../src/controllers/cluster/observed/snapshots.ts';
import { healthConditions, type Health } from '../../../../../src/crd/health.ts';

const time = '2026-01-01T00:00:00Z';
const failure = { reason: 'AgentNotStarted', message: 'The PVC does not exist.' };

test.each<[Health, boolean]>([
  ['reconciling', false],
  ['overdue', true],
])('a snapshot that fails and is %s needs a person: %s', (health, needsPerson) => {
  const conditions = Object.entries(healthConditions(health, failure)).map(([type, state]) => ({
    ...state,
    type,
    lastTransitionTime: time,
  }));
  const status = { observedGeneration: 1, conditions, lastFailure: { ...failure, attempt: 1, time } };
  expect(snapshotProblemOf(status)).toEqual({ words: failure.message, needsPerson });
});
