// When a replica counts as able to work.
import { expect, test } from '@jest/globals';
import { createCanWorkCheck, type ReplicaHealth } from '../../../src/process/replica-health.ts';

const blind = { isWatching: false };

const cases: readonly (readonly [string, readonly Partial<ReplicaHealth>[], boolean])[] = [
  ['not before its watches are open', [{ ...blind, isInTouch: false }, blind], false],
  ['while it watches', [{}], true],
  ['not while a pass hangs', [{ isStuck: true }], false],
  ['while a watch is broken for a moment', [{}, { ...blind, now: 29_000 }], true],
  ['not after 30 s of that', [{}, { ...blind, now: 30_000 }], false],
  ['after an outage for all', [{}, { ...blind, now: 90_000, isInTouch: false }, { ...blind, now: 99_000 }], true],
];

test.each(cases)('%s', (_, moments, expected) => {
  const isAble = createCanWorkCheck();
  const answers = moments.map((moment) =>
    isAble({ now: 0, isWatching: true, isStuck: false, isInTouch: true, ...moment }),
  );
  expect(answers.at(-1)).toBe(expected);
});
