// What `npm run mutants` relies on. That command runs all saboteurs.
import { expect, test } from '@jest/globals';
import { rules } from '../../src/controllers/cluster/plan.ts';
import { runMutant } from '../../tools/testing/mutants.ts';
import { allMutants } from './mutants/all.ts';
import { withoutRule } from './mutants/mutations.ts';

test('each saboteur has a name of its own', () => {
  const names = allMutants.map(({ breaks }) => breaks);
  expect(names.filter((name, index) => names.indexOf(name) !== index)).toEqual([]);
});

test('each saboteur changes rules that exist', () => {
  for (const { by } of allMutants) expect(by(rules)).not.toEqual(rules);
  expect(() => withoutRule('renamed')(rules)).toThrow('no rule has the name renamed');
});

test('a saboteur is noticed only by the sentence that it names', () => {
  const saboteur = { breaks: 'Services exist', by: withoutRule('services'), in: 'restored' } as const;
  expect(runMutant({ ...saboteur, found: 'settled without its Services' }).isRight).toBe(true);
  expect(runMutant({ ...saboteur, found: 'acts though it is paused' }).isRight).toBe(false);
});
