// The stage `mutants`: each mutant runs in simulated clusters, and an invariant has to detect it.
import { rules } from '../../src/controllers/cluster/plan.ts';
import { saboteurs } from '../../test/simulation/mutants/all.ts';
import type { Place } from '../../test/simulation/mutants/places.ts';
import { walk, type Saboteur } from '../../test/simulation/mutants/saboteur.ts';
import type { StepResult } from './stage.ts';

export interface MutantOptions {
  /** Only mutants whose name contains this. */
  readonly only?: string | undefined;
}

interface Result {
  readonly isRight: boolean;
  readonly words: string;
  readonly worlds: number;
}

export async function runMutants({ only = '' }: MutantOptions, tell: (line: string) => void): Promise<StepResult> {
  const chosen = saboteurs.filter(({ breaks }) => breaks.includes(only));
  const places = [...new Set(chosen.map((saboteur) => saboteur.in))];
  const trials = [...places.map((place) => () => withoutSaboteur(place)), ...chosen.map((each) => () => tried(each))];
  const wrong: string[] = [];
  for (const trial of trials) {
    const startedAt = performance.now();
    const { isRight, words, worlds } = trial();
    tell(`${words} (${((performance.now() - startedAt) / 1000).toFixed(1)} s, ${String(worlds)} worlds)`);
    if (!isRight) wrong.push(words);
  }
  return { passed: trials.length - wrong.length, failed: wrong.length, words: wrong.join('\n') };
}

/** Runs the real plan in a scenario. A violation there would also be reported for a mutant, and so prove nothing. */
function withoutSaboteur(place: Place): Result {
  const { found, worlds } = walk(place, rules);
  const isRight = found.length === 0;
  const words = `${isRight ? 'clean   ' : 'FAULTY  '} the real plan in the worlds "${place}": ${inWords(found)}`;
  return { isRight, words, worlds };
}

export function tried({ breaks, by, in: place, found: sentence }: Saboteur): Result {
  const { found, worlds } = walk(place, by(rules), sentence);
  const hit = found.find((what) => what.startsWith(sentence));
  if (hit !== undefined) return { isRight: true, words: `noticed  ${breaks}: ${hit}`, worlds };
  return { isRight: false, words: `SURVIVED ${breaks}: no judge says "${sentence}", and ${inWords(found)}`, worlds };
}

const inWords = (found: readonly string[]): string => `the judges find ${found.join('; ') || 'nothing'}`;
