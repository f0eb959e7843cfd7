// The answer of each rule to an observation, also of rules that the plan did not ask. Pure.
import type { Lacks, Rule, Verdict } from '../controllers/cluster/gates/rule.ts';
import type { Observed } from '../controllers/cluster/observed/observed.ts';
import {
  asideRules,
  planAside,
  planWith,
  rules,
  rulesWithout,
  type Plan,
  type StagedRule,
} from '../controllers/cluster/plan.ts';
import { faultPlan } from '../controllers/cluster/report/plan.ts';
import { listed } from '../values/sentence.ts';

/** Undefined: the rule has nothing to do. `fault`: the rule threw. */
type Answer = Verdict | undefined | { readonly kind: 'fault'; readonly message: string };

export interface Explained {
  readonly plan: Plan;
  /** A row for each rule, in their order: its name and its answer. */
  readonly answers: readonly (readonly [string, string])[];
}

export function explainRules(o: Observed): Explained {
  const asked = new Map<string, Answer>();
  const recorded = rules.map((rule): StagedRule => ({
    ...rule,
    decide(o) {
      const answer = ask(rule, o);
      asked.set(rule.name, answer);
      if (answer?.kind === 'fault') throw new Error(answer.message);
      return answer;
    },
  }));
  const plan = planOrFault(recorded, o);
  const answers = rules.map((rule) => [rule.name, sentenceOf(rule, o, plan, asked)] as const);
  const beside = asideRules.filter((rule) => rule.concerns(o));
  return { plan, answers: [...answers, ...beside.map((rule) => [rule.name, besidePlan(rule, o, plan)] as const)] };
}

function besidePlan(rule: Rule, o: Observed, plan: Plan): string {
  const answer = ask(rule, o);
  const isAsked = answer?.kind !== 'act' || (plan.reason !== 'Bug' && planAside(o, plan) !== undefined);
  return isAsked ? words(answer) : `not asked: ${plan.reason} goes first; alone it ${words(answer)}`;
}

function ask(rule: Rule, o: Observed): Answer {
  try {
    return rule.decide(o);
  } catch (error) {
    return { kind: 'fault', message: error instanceof Error ? error.message : String(error) };
  }
}

function planOrFault(recorded: readonly StagedRule[], o: Observed): Plan {
  try {
    return planWith(recorded, o);
  } catch (error) {
    return faultPlan(error);
  }
}

function sentenceOf(rule: Rule, o: Observed, plan: Plan, asked: ReadonlyMap<string, Answer>): string {
  if (asked.has(rule.name)) return answerInPlan(asked.get(rule.name), o, plan);
  const answer = ask(rule, o);
  return answer === undefined
    ? `not asked: ${whyNotAsked(rule, asked)}`
    : `not asked: ${whyNotAsked(rule, asked)}; alone it ${words(answer)}`;
}

/** Describes the answer of a rule that the plan asked. Another act goes first if this one was refused, or if it can wait while anything is refused. */
function answerInPlan(answer: Answer, o: Observed, plan: Plan): string {
  if (answer?.kind !== 'act' || answer.reason === plan.reason) return words(answer);
  const refused = answer.reason === o.refused?.plan ? `The last attempt was refused: ${o.refused.message}. ` : '';
  return `${words(answer)} ${refused}${plan.reason} goes first.`;
}

function whyNotAsked(rule: Rule, asked: ReadonlyMap<string, Answer>): string {
  const holding = [...asked].filter(([, answer]) => heldBackBy(answer).includes(rule.name));
  if (holding.length > 0) return `held back by ${listed(holding.map(([name]) => name))}`;
  const [last] = [...asked].findLast(([, answer]) => answer?.kind === 'act' || answer?.kind === 'fault') ?? [];
  return last === undefined ? 'no rule acts' : `${last} goes first`;
}

const heldBackBy = (answer: Answer): readonly string[] =>
  answer === undefined || answer.kind === 'fault' ? [] : rulesWithout(answer.lacks ?? []);

function words(answer: Answer): string {
  if (answer === undefined) return 'has nothing to do';
  if (answer.kind === 'fault') return `has a FAULT: ${answer.message}`;
  const says = `${verbs[answer.kind]} ${answer.reason}: ${answer.message}`;
  return answer.kind === 'act' || answer.lacks.length === 0 ? says : `${says} Holds back ${rulesIn(answer.lacks)}.`;
}

const verbs = { act: 'acts', wait: 'waits', stalled: 'is stalled' } as const satisfies Record<Verdict['kind'], string>;

const rulesIn = (lacks: Lacks): string => (lacks === 'everything' ? 'all other rules' : listed(rulesWithout(lacks)));
