// The ways to mutate the plan. Each takes the real rules, and names a rule as docs/rules.md does.
import type { Observed } from '../../../src/controllers/cluster/observed/observed.ts';
import type { StagedRule } from '../../../src/controllers/cluster/plan.ts';
import { actIfAny, type RuleVerdict } from '../../../src/controllers/cluster/rules/shared/rule.ts';
import type { Step, StepKind } from '../../../src/controllers/cluster/steps/step.ts';
import type { Reason } from '../../../src/crd/reasons.ts';
import { memoizeByObject } from '../../../src/values/memo.ts';
import type { Distortion } from './distortions.ts';

export type Mutation = (rules: readonly StagedRule[]) => readonly StagedRule[];

export const combineMutations =
  (...faults: readonly Mutation[]): Mutation =>
  (rules) =>
    faults.reduce((changed, fault) => fault(changed), rules);

function findRule(rules: readonly StagedRule[], name: string): StagedRule {
  const rule = rules.find((each) => each.name === name);
  if (rule === undefined) throw new Error(`no rule has the name ${name}`);
  return rule;
}

export const withoutRule =
  (name: string): Mutation =>
  (rules) =>
    rules.toSpliced(rules.indexOf(findRule(rules, name)), 1);

/** The rule is asked just before the other one. */
export const moveRuleBefore =
  (name: string, other: string): Mutation =>
  (rules) => {
    const rest = withoutRule(name)(rules);
    return rest.toSpliced(rest.indexOf(findRule(rest, other)), 0, findRule(rules, name));
  };

/** The rule is not asked while any rule before it waits, whatever for. */
export const blockedByAnyWait =
  (name: string): Mutation =>
  (rules) => {
    const earlier = rules.slice(0, rules.indexOf(findRule(rules, name)));
    return overrideDecide(name, (o, real) => (earlier.some(({ decide }) => decide(o)) ? undefined : real(o)))(rules);
  };

const overrideDecide =
  (name: string, decide: (o: Observed, real: StagedRule['decide']) => RuleVerdict | undefined): Mutation =>
  (rules) => {
    const rule = findRule(rules, name);
    return rules.with(rules.indexOf(rule), { ...rule, decide: (o) => decide(o, rule.decide) });
  };

const mapVerdict = (name: string, change: (verdict: RuleVerdict, o: Observed) => RuleVerdict | undefined): Mutation =>
  overrideDecide(name, (o, real) => {
    const verdict = real(o);
    return verdict && change(verdict, o);
  });

/** One rule sees the observation with these distortions. The others see the truth. */
export const distortFor = (name: string, ...lies: readonly Distortion[]): Mutation =>
  overrideDecide(name, (o, real) => real(lies.reduce((seen, lie) => lie(seen), o)));

export function distortForAll(lie: Distortion): Mutation {
  const once = memoizeByObject(lie);
  return (rules) => combineMutations(...rules.map(({ name }) => distortFor(name, once)))(rules);
}

/** The rule never gives the answer with this reason. */
export const suppressReason = (name: string, reason: Reason): Mutation =>
  mapVerdict(name, (verdict) => (verdict.reason === reason ? undefined : verdict));

/** The rule still waits, but holds no other rule back. */
export const nonBlocking = (name: string): Mutation =>
  mapVerdict(name, (verdict) => (verdict.kind === 'act' ? verdict : { ...verdict, lacks: [] }));

export type StepFactory = (o: Observed) => readonly Step[];

/** Where the rule would wait for this reason, it takes these steps, if there are any. */
export const actInsteadOfWaiting = (name: string, reason: Reason, steps: StepFactory): Mutation =>
  mapVerdict(name, (verdict, o) =>
    verdict.kind !== 'act' && verdict.reason === reason
      ? (actIfAny(reason, verdict.message, steps(o)) ?? verdict)
      : verdict,
  );

/** Where the rule has nothing to say, it takes these steps, if there are any. */
export const actWhenIdle = (name: string, reason: Reason, steps: StepFactory): Mutation =>
  overrideDecide(name, (o, real) => real(o) ?? actIfAny(reason, 'A mutant acts.', steps(o)));

type StepOf<K extends StepKind> = Extract<Step, { kind: K }>;

const isOfKind = <K extends StepKind>(step: Step, kind: K): step is StepOf<K> => step.kind === kind;

/** The rule takes other steps in the place of each step of this kind. */
export const replaceSteps = <K extends StepKind>(
  name: string,
  kind: K,
  change: (step: StepOf<K>, o: Observed) => readonly Step[],
): Mutation =>
  mapVerdict(name, (verdict, o) => {
    if (verdict.kind !== 'act') return verdict;
    const steps = verdict.steps.flatMap((step) => (isOfKind(step, kind) ? change(step, o) : [step]));
    const changed = actIfAny(verdict.reason, verdict.message, steps);
    return changed && { ...verdict, ...changed };
  });

export const dropSteps = (name: string, kind: StepKind): Mutation => replaceSteps(name, kind, () => []);
