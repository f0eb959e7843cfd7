// What the controllers of a replica share in order to bound the cost of one namespace. docs/limits.md describes it for users.
import { CacheBudget } from '../../kube/cache-budget.ts';
import { monotonicClock } from '../../kube/clock.ts';
import { unlimited, type Limits } from '../../kube/limits.ts';
import { PassBudget } from '../../kube/pass-budget.ts';
import { WatchedSizes } from '../../kube/watched-sizes.ts';

/** The memory limits per namespace, and the accounting that all controllers share. */
export interface Budgets {
  readonly limits: Limits;
  readonly caches: CacheBudget;
  readonly passes: PassBudget;
  readonly sizes: WatchedSizes;
}

export const budgetsWithin = (limits: Limits = unlimited): Budgets => ({
  limits,
  caches: new CacheBudget(limits.cacheBytes),
  passes: new PassBudget(limits.passBytes, monotonicClock),
  sizes: new WatchedSizes(),
});
