import { expect, test } from '@jest/globals';
import { isOwnRecovery } from '../../../src/crd/helpers/operation-note.ts';

const time = '2026-01-01T00:00:00Z';
const at = Date.parse(time);
const note = { clusterID: 'cafe', operation: 'back', time };

test('a recovery without a UID stays that of its operation if the clock of the API server is ahead', () => {
  expect(isOwnRecovery(note, { operation: 'back', uid: 'u', createdAt: at + 60_000, acceptedAt: at })).toBe(true);
});

test('the UID decides, whatever the clocks say', () => {
  const noted = { ...note, operationUID: 'u' };
  expect(isOwnRecovery(noted, { operation: 'back', uid: 'u', createdAt: at + 60_000 })).toBe(true);
  expect(isOwnRecovery(noted, { operation: 'back', uid: 'later', createdAt: at })).toBe(false);
});
