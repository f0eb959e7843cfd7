// A saboteur is the real plan with one fault. It proves that a judge of the simulated clusters notices that fault.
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
  /** The beginning of the sentence that a judge must say. */
  readonly found: string;
}

export interface Walked {
  /** The sentences of the judges, each once. */
  readonly found: readonly string[];
  readonly worlds: number;
}

/** Walks through the worlds of a place, to their end or until a judge says this sentence. */
export function walk(place: Place, rules: readonly StagedRule[], sentence?: string): Walked {
  const explorer = new Explorer(planner(rules), Infinity);
  for (const world of places[place]()) {
    explorer.explore(world);
    if (sentence !== undefined && explorer.findings.some(({ what }) => what.startsWith(sentence))) break;
  }
  return { found: [...new Set(explorer.findings.map(({ what }) => what))], worlds: explorer.worlds };
}
