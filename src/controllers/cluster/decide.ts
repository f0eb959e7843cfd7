// All decisions of one reconcile: the plan, and the background act. Pure.
import { memoizeByObject } from '../../values/memo.ts';
import type { Observed } from './observed/observed.ts';
import { planBackgroundAct, planCluster, type Plan } from './plan.ts';
import { internalErrorPlan } from './report/plan.ts';
import type { Act } from './rules/shared/rule.ts';

/**
 * Runs the rules for an EtcdCluster: computes the plan of a reconcile and its background steps, once per observation. A
 * rule that throws is a bug of the operator: the reconcile fails, and the status says so.
 */
export const decide = memoizeByObject(
  (o: Observed): { readonly decided: Plan; readonly backgroundAct?: Act | undefined; readonly bug?: unknown } => {
    try {
      const decided = planCluster(o);
      return { decided, backgroundAct: planBackgroundAct(o, decided) };
    } catch (bug) {
      return { decided: internalErrorPlan(bug), bug };
    }
  },
);
