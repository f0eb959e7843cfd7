// Lets one rule act on real objects until it has nothing to do.
import { executeSteps, type Actors } from '../../../src/controllers/cluster/execute.ts';
import type { Observed } from '../../../src/controllers/cluster/observed/observed.ts';
import type { Rule } from '../../../src/controllers/cluster/rules/shared/rule.ts';

/** Observes and acts, as the operator would, until the rule has nothing to do. Returns the number of acts. */
export async function settleRule(actors: Actors, rule: Rule, observe: () => Promise<Observed>): Promise<number> {
  for (let acts = 0; acts < 4; acts += 1) {
    const o = await observe();
    const verdict = rule.decide(o);
    if (verdict?.kind !== 'act') return acts;
    await executeSteps(actors, o, verdict.steps);
  }
  throw new Error(`${rule.name} finds no end`);
}
