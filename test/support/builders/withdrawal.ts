// Skips the withdrawal from the client Service, for tests of the restart or removal that follows it.
import type { Observed } from '../../../src/controllers/cluster/observed/observed.ts';
import { stoppingReason } from '../../../src/controllers/cluster/observed/pod.ts';
import { planCluster, type Plan } from '../../../src/controllers/cluster/plan.ts';
import type { RuleVerdict } from '../../../src/controllers/cluster/rules/shared/rule.ts';
import { pod } from './observed.ts';

/** The observation once the wait after this withdrawal is over. The same one for any other verdict. */
export function afterWithdrawal(o: Observed, verdict: RuleVerdict | Plan | undefined): Observed {
  const steps = verdict?.kind === 'act' ? verdict.steps : [];
  const names = steps.flatMap((step) =>
    step.kind === 'SetInQuorum' && step.reason === stoppingReason ? step.member : [],
  );
  const withdrawn = pod({ inQuorum: false, stoppingSince: o.now - 20_000 });
  return names.length === 0 ? o : { ...o, members: o.members.map((m) => (names.includes(m.name) ? withdrawn(m) : m)) };
}

/** The plan, or the one that follows if it is a withdrawal. */
export function planAfterWithdrawal(o: Observed): Plan {
  const plan = planCluster(o);
  const later = afterWithdrawal(o, plan);
  return later === o ? plan : planCluster(later);
}
