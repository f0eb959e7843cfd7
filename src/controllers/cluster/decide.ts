// All decisions of one reconcile: the plan, and the background act. Pure.
import { oncePerObject } from '../../values/memo.ts';
import type { Act } from './gates/rule.ts';
import type { Observed } from './observed/observed.ts';
import { planAside, planCluster, type Plan } from './plan.ts';
import { faultPlan } from './report/plan.ts';

/** Computes the plan and the background act, once per observation. A rule that throws is a bug of the operator: the reconcile fails, and the status says so. */
export const decide = oncePerObject(
  (o: Observed): { readonly decided: Plan; readonly aside?: Act | undefined; readonly bug?: unknown } => {
    try {
      const decided = planCluster(o);
      return { decided, aside: planAside(o, decided) };
    } catch (bug) {
      return { decided: faultPlan(bug), bug };
    }
  },
);
