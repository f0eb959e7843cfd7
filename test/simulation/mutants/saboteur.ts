// A mutant is the real plan with one mutation. It proves that an invariant of the simulation detects that defect.
import type { StagedRule } from '../../../src/controllers/cluster/plan.ts';
import { Explorer } from '../explore.ts';
import { planner } from '../planner.ts';
import type { Fault } from './faults.ts';
import { places, type Place } from './places.ts';

export interface Saboteur {
  /** The safety rule that it breaks. This is its name. */
  readonly breaks: string;
  readonly by: Fault;
  readonly in: Place;
  /** The beginning of the violation that an invariant must report. */
  readonly found: string;
}

export interface Walked {
  /** The reported violations, each once. */
  readonly found: readonly string[];
  readonly worlds: number;
}

/** Explores the states of a scenario, to their end or until a violation starts with `sentence`. */
export function walk(place: Place, rules: readonly StagedRule[], sentence?: string): Walked {
  const explorer = new Explorer(planner(rules), Infinity);
  for (const world of places[place]()) {
    explorer.explore(world);
    if (sentence !== undefined && explorer.findings.some(({ what }) => what.startsWith(sentence))) break;
  }
  return { found: [...new Set(explorer.findings.map(({ what }) => what))], worlds: explorer.worlds };
}
