// The real plan. Rules that look at what few worlds differ in are asked once for each of it.
import type { Observed } from '../../src/controllers/cluster/observed/observed.ts';
import { planWith, type Plan, type StagedRule } from '../../src/controllers/cluster/plan.ts';
import type { Verdict } from '../../src/controllers/cluster/gates/rule.ts';

export function planner(rules: readonly StagedRule[]): (o: Observed) => Plan {
  const quick = rules.map((rule) =>
    rule.name === 'services' ? onceFor(rule, (o) => [o.services, o.cluster.spec]) : rule,
  );
  return (o) => planWith(quick, o);
}

/** `reads`: all that this rule looks at that may differ, as objects that are the same where nothing differs. */
function onceFor(rule: StagedRule, reads: (o: Observed) => readonly [object, object]): StagedRule {
  const known = new WeakMap<object, WeakMap<object, { readonly verdict: Verdict | undefined }>>();
  return {
    ...rule,
    decide(o) {
      const [one, other] = reads(o);
      const of = known.get(one) ?? new WeakMap<object, { readonly verdict: Verdict | undefined }>();
      known.set(one, of);
      const answer = of.get(other) ?? { verdict: rule.decide(o) };
      of.set(other, answer);
      return answer.verdict;
    },
  };
}
