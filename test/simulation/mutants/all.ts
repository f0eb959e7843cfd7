// Every mutant that `npm run mutants` runs.
import { bootstrapMutants } from './birth.ts';
import { rolloutMutants } from './changes.ts';
import { dataMutants } from './data.ts';
import { departureMutants } from './departures.ts';
import { growthMutants } from './growth.ts';
import { membershipMutants } from './membership.ts';
import type { Mutant } from './saboteur.ts';

export const allMutants: readonly Mutant[] = [
  ...bootstrapMutants,
  ...growthMutants,
  ...departureMutants,
  ...membershipMutants,
  ...dataMutants,
  ...rolloutMutants,
];
