// Every mutant that `npm run mutants` runs.
import { birth } from './birth.ts';
import { changes } from './changes.ts';
import { data } from './data.ts';
import { departures } from './departures.ts';
import { growth } from './growth.ts';
import { membership } from './membership.ts';
import type { Saboteur } from './saboteur.ts';

export const saboteurs: readonly Saboteur[] = [...birth, ...growth, ...departures, ...membership, ...data, ...changes];
