// Chooses the plan. The stages list all rules in order, with what each one needs, and the first rule that acts decides.
// A rule that waits says what is missing meanwhile (`lacks`), and later rules that need it are skipped.
// A wait names needs and not rules, so a new rule is not forgotten in the waits of others.
import type { Reason } from '../../crd/reasons.ts';
import { retryingMessage } from '../../values/sentence.ts';
import { withoutUndefined } from '../../values/without-undefined.ts';
import type { Observed } from './observed/observed.ts';
import { stages } from './stages.ts';
import { degradedVoters } from './assess/degraded/incidents.ts';
import { formatMemberNames } from './assess/members.ts';
import { preparationOf } from './assess/prepared.ts';
import { grantsRule } from './rules/auth/grants.rule.ts';
import { incidentsRule } from './rules/degraded/incidents.rule.ts';
import { startsRule } from './rules/integrity/starts.rule.ts';
import { tenantNamespacesRule } from './rules/network/tenant-namespaces.rule.ts';
import { preparationRule } from './rules/recovery/preparation.rule.ts';
import { wait, type Act, type Held, type UnmetNeeds, type Need, type Rule } from './rules/shared/rule.ts';

/** A rule with its own preconditions, and those of its stage. */
export interface StagedRule extends Rule {
  readonly needs: readonly Need[];
  readonly repairs?: true;
}

/** All rules of all stages, in evaluation order. */
export const rules: readonly StagedRule[] = stages.flatMap((stage) =>
  stage.rules.map(({ rule, needs, ...entry }) => ({
    ...rule,
    ...entry,
    needs: needs === 'nothing' ? [] : [...stage.needs, ...needs],
  })),
);

/** Whether a rule is blocked because one of its preconditions is unmet. */
const lacksNeed = ({ needs }: StagedRule, unmet: UnmetNeeds): boolean =>
  unmet === 'everything' || unmet.some((need) => needs.includes(need));

/** The names of the reconcile rules that are skipped while these preconditions are unmet. */
export const rulesBlockedBy = (unmet: UnmetNeeds): readonly string[] =>
  rules.filter((rule) => lacksNeed(rule, unmet)).map(({ name }) => name);

/** The decision of one reconcile: an act, a wait or stall, or nothing to do. */
export type Plan = (Act | Held | Settled) & {
  /** Other waits, and other problems that need a person, in the order of the rules. */
  readonly held: readonly Held[];
};

/** The plan of a cluster that matches its spec: nothing to do. */
export interface Settled {
  readonly kind: 'settled';
  readonly reason: Reason;
  readonly message: string;
}

/** Decides what one reconcile does for an EtcdCluster, by evaluating all rules on the observation. */
export const planCluster = (o: Observed): Plan => planWith(rules, o);

/**
 * Plans one reconcile with these rules: the first that returns steps wins. If Kubernetes or etcd has refused those
 * steps, other rules go first: repairs must not wait for them.
 */
export function planWith(rules: readonly StagedRule[], o: Observed): Plan {
  const { act, held, rest } = evaluateRules(rules, o, []);
  if (act === undefined) return planWithoutAct(o, held);
  const overtaking = o.refused === undefined ? undefined : actBeforeRefused({ act, held, rest }, o, o.refused);
  return overtaking?.act === undefined ? { ...act, held } : { ...overtaking.act, held: overtaking.held };
}

/** A rule whose act runs in addition to the plan of a reconcile. */
interface BackgroundRule extends StagedRule {
  /** False for a cluster that has nothing to do with the rule. */
  readonly concerns: (o: Observed) => boolean;
}

/**
 * Rules that run in addition to the plan: their acts show in no condition, and a wait of another rule blocks them only
 * through an unmet need.
 */
export const backgroundRules: readonly BackgroundRule[] = [
  {
    ...preparationRule,
    needs: ['own leader', 'names', 'valid spec'],
    concerns: (o) => preparationOf(o) !== undefined,
  },
  { ...tenantNamespacesRule, needs: [], concerns: (o) => o.networkPolicy !== undefined },
  {
    ...grantsRule,
    needs: ['own leader', 'running members', 'started members', 'own data', 'quorum', 'user'],
    concerns: (o) => o.grants !== undefined,
  },
  { ...startsRule, needs: ['own data', 'no switch'], concerns: (o) => o.cluster.spec.integrity.checkAtBoot },
  { ...incidentsRule, needs: ['own data', 'no switch'], concerns: (o) => o.earlier?.samples !== undefined },
];

/** Chooses the background act. Only for a reconcile whose plan has no act, or an act that is refused again. */
export function planBackgroundAct(o: Observed, plan: Plan): Act | undefined {
  if (plan.kind === 'act' && (o.refused === undefined || plan.lacks !== undefined)) return undefined;
  const rule = backgroundRules.find((each) => each.concerns(o) && evaluateRules([each], o, []).act !== undefined);
  return rule && evaluateRules([rule], o, evaluateRules(rules, o, [], () => false).held).act;
}

/**
 * Finds the act of another rule to execute ahead of one that Kubernetes or etcd has refused. An act that yields waits
 * as long as anything is refused.
 */
function actBeforeRefused(
  { act, held, rest }: RuleEvaluation & { readonly act: Act },
  o: Observed,
  refused: NonNullable<Observed['refused']>,
): RuleEvaluation | undefined {
  if (act.reason !== refused.plan) return act.yields === true ? evaluateRules(rest, o, held, doesNotYield) : undefined;
  const waiting = [
    ...held,
    wait(act.reason, act.message, {
      next: retryingMessage(refused.message),
      ...withoutUndefined({ action: act.action, lacks: act.lacks }),
    }),
  ];
  const repairing = rest.filter(({ repairs }) => repairs === true);
  if (act.yields !== true) return evaluateRules(repairing, o, waiting);
  const important = evaluateRules(rest, o, waiting, doesNotYield);
  return important.act === undefined ? evaluateRules(rest, o, waiting) : important;
}

/** The default filter of `evaluateRules`: accepts the act of any rule. */
const anyAct = (): boolean => true;
/** Whether an act is not marked `yields`, and so need not wait while another act is refused. */
const doesNotYield = (act: Act): boolean => act.yields !== true;

/** The result of evaluating rules: the first act, and the waits before it. */
interface RuleEvaluation {
  readonly act?: Act;
  readonly held: readonly Held[];
  /** The rules after the one that acts. */
  readonly rest: readonly StagedRule[];
}

/** Evaluates the rules in order until one returns an act that `takes` accepts. Skips rules with an unmet need. */
function evaluateRules(
  rules: readonly StagedRule[],
  o: Observed,
  before: readonly Held[],
  takes: (act: Act) => boolean = anyAct,
): RuleEvaluation {
  const held = [...before];
  for (const [index, rule] of rules.entries()) {
    if (held.some(({ lacks }) => lacksNeed(rule, lacks))) continue;
    const verdict = rule.decide(o);
    if (verdict?.kind === 'act') {
      if (takes(verdict)) return { act: verdict, held, rest: rules.slice(index + 1) };
    } else if (verdict !== undefined) held.push(verdict);
  }
  return { held, rest: [] };
}

/** The plan if no rule acts: the first stall, else the first wait, else settled. */
function planWithoutAct(o: Observed, held: readonly Held[]): Plan {
  const unsettled = held.filter((h) => h.settles !== true);
  const headline = unsettled.find((h) => h.kind === 'stalled') ?? unsettled[0];
  if (headline === undefined) return { ...settledPlan(o, held.at(-1)), held: [] };
  return { ...headline, held: unsettled.filter((h) => h !== headline) };
}

/** Builds the plan of a cluster that needs no change. `wanted`: a state that the spec asks for, such as hibernation. */
function settledPlan(o: Observed, wanted: Held | undefined): Settled {
  if (wanted !== undefined) return { kind: 'settled', reason: wanted.reason, message: wanted.message };
  const { spec } = o.cluster;
  const size = String(spec.size);
  const degraded = formatMemberNames(degradedVoters(o));
  if (degraded !== '')
    return { kind: 'settled', reason: 'Settled', message: `${size} of ${size} members vote. Degraded: ${degraded}.` };
  const message = spec.size === 1 ? 'The only member is healthy.' : `${size} of ${size} members are healthy voters.`;
  return { kind: 'settled', reason: 'Settled', message };
}
