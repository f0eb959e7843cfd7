// Which stalls and new members fail a scenario under the profile `cloud`.
import { expect, test } from '@jest/globals';
import { DisruptionTracker } from '../../support/e2e/disruptions.ts';

/** Each letter is a member. One in upper case is not yet known to etcd. */
function after(states: readonly (readonly [size: number, members: string, stalled?: string])[]): DisruptionTracker {
  const tracker = new DisruptionTracker();
  for (const [size, names, reason] of states) {
    const members = names.split('').map((name) => ({ name, id: /[a-z]/.test(name) ? name : undefined }));
    const conditions = [{ type: 'Stalled', status: reason === undefined ? 'False' : 'True', reason, message: 'Why.' }];
    tracker.record(Object({ metadata: { name: 'etcd', uid: '1' }, spec: { size }, status: { members, conditions } }));
  }
  return tracker;
}

test('growing and shrinking replaces nobody', () => {
  const tracker = after([
    [1, 'a'],
    [3, 'abc'],
    [1, 'abc'],
    [1, 'c'],
    [3, 'cdE'],
    [3, 'cdf'],
  ]);
  expect(tracker.unexpected({})).toEqual([]);
});

test('a member that joins without a growth is a replacement', () => {
  const tracker = after([
    [3, 'abc'],
    [3, 'abcd'],
    [3, 'abd'],
  ]);
  expect(tracker.unexpected({})).toEqual(['members replaced: 1, expected: at most 0']);
  expect(tracker.unexpected({ replacements: 1 })).toEqual([]);
});

test('a stall counts although it has ended, unless its reason is expected', () => {
  const tracker = after([
    [1, 'a', 'RolloutStalled'],
    [1, 'a', 'QuorumLost'],
    [1, 'a'],
  ]);
  expect(tracker.unexpected({ stalls: ['QuorumLost'] })).toEqual(['etcd (RolloutStalled) was Stalled: Why.']);
});
