import { expect, test } from '@jest/globals';
import { coveringArray, dimensions, isPossiblePair, nameOf, parseCombination, type Value } from './combinations.ts';

const lists: readonly (readonly Value[])[] = Object.values(dimensions);
const pairs = lists.flatMap((first, i) =>
  first.flatMap((a) => lists.slice(i + 1).flatMap((second) => second.map((b) => [a, b] as const))),
);

test.each([1, 2, 3])('the combinations of seed %d have each possible pair of values, and no other', (seed) => {
  const all = coveringArray(seed).map((each): readonly Value[] => Object.values(each));
  const occurring = pairs.filter(([a, b]) => all.some((values) => values.includes(a) && values.includes(b)));
  expect(occurring).toEqual(pairs.filter(([a, b]) => isPossiblePair(a, b)));
});

test('only these pairs are impossible, besides those with an unused dimension', () => {
  const unused: readonly Value[] = ['noSymptom', 'noCause', 'noPolicy', 'never'];
  expect(pairs.filter(([a, b]) => !isPossiblePair(a, b) && !unused.includes(a) && !unused.includes(b))).toEqual([
    ['memory', 'restore'],
    ['workingSpec', 'creation'],
  ]);
});

test('the name of a combination gives that combination', () => {
  const all = coveringArray(1);
  expect(all.map(nameOf).map(parseCombination)).toEqual(all);
});

test('a short name is completed, and a wrong one is refused', () => {
  expect(parseCombination('hangs,five')).toMatchObject({ size: 'five', cause: 'badSpec', admission: 'noPolicy' });
  expect(() => parseCombination('hang')).toThrow('no dimension has the value hang');
  expect(() => parseCombination('memory,restore')).toThrow('no possible combination');
});
