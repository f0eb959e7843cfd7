// What `npm run mutants` relies on. That command runs all mutants.
import { expect, test } from '@jest/globals';
import { rules } from '../../src/controllers/cluster/plan.ts';
import { runMutant } from '../../tools/testing/mutants.ts';
import { allMutants } from './mutants/all.ts';
import { withoutRule } from './mutants/mutations.ts';

test('each mutant has a name of its own', () => {
  const names = allMutants.map(({ breaks }) => breaks);
  expect(names.filter((name, index) => names.indexOf(name) !== index)).toEqual([]);
});

test('each mutant changes rules that exist', () => {
  for (const { by } of allMutants) expect(by(rules)).not.toEqual(rules);
  expect(() => withoutRule('renamed')(rules)).toThrow('no rule has the name renamed');
});

test('a mutant is noticed only by the sentence that it names', () => {
  const mutant = { breaks: 'Services exist', by: withoutRule('services'), in: 'restored' } as const;
  expect(runMutant({ ...mutant, found: 'settled without its Services' }).isRight).toBe(true);
  expect(runMutant({ ...mutant, found: 'acts though it is paused' }).isRight).toBe(false);
});
