// The ways to mutate the plan. Each takes the real rules, and names a rule as docs/rules.md does.
import { actIfAny, type Verdict } from '../../../src/controllers/cluster/gates/rule.ts';
import type { Observed } from '../../../src/controllers/cluster/observed/observed.ts';
import type { StagedRule } from '../../../src/controllers/cluster/plan.ts';
import type { Step, StepKind } from '../../../src/controllers/cluster/steps/step.ts';
import type { Reason } from '../../../src/crd/reasons.ts';
import { oncePerObject } from '../../../src/values/memo.ts';
import type { Lie } from './lies.ts';

export type Fault = (rules: readonly StagedRule[]) => readonly StagedRule[];

export const together =
  (...faults: readonly Fault[]): Fault =>
  (rules) =>
    faults.reduce((changed, fault) => fault(changed), rules);

function named(rules: readonly StagedRule[], name: string): StagedRule {
  const rule = rules.find((each) => each.name === name);
  if (rule === undefined) throw new Error(`no rule has the name ${name}`);
  return rule;
}

export const without =
  (name: string): Fault =>
  (rules) =>
    rules.toSpliced(rules.indexOf(named(rules, name)), 1);

/** The rule is asked just before the other one. */
export const askedBefore =
  (name: string, other: string): Fault =>
  (rules) => {
    const rest = without(name)(rules);
    return rest.toSpliced(rest.indexOf(named(rest, other)), 0, named(rules, name));
  };

/** The rule is not asked while any rule before it waits, whatever for. */
export const timid =
  (name: string): Fault =>
  (rules) => {
    const earlier = rules.slice(0, rules.indexOf(named(rules, name)));
    return deciding(name, (o, real) => (earlier.some(({ decide }) => decide(o)) ? undefined : real(o)))(rules);
  };

const deciding =
  (name: string, decide: (o: Observed, real: StagedRule['decide']) => Verdict | undefined): Fault =>
  (rules) => {
    const rule = named(rules, name);
    return rules.with(rules.indexOf(rule), { ...rule, decide: (o) => decide(o, rule.decide) });
  };

const answering = (name: string, change: (verdict: Verdict, o: Observed) => Verdict | undefined): Fault =>
  deciding(name, (o, real) => {
    const verdict = real(o);
    return verdict && change(verdict, o);
  });

/** One rule sees the observation with these distortions. The others see the truth. */
export const told = (name: string, ...lies: readonly Lie[]): Fault =>
  deciding(name, (o, real) => real(lies.reduce((seen, lie) => lie(seen), o)));

export function allTold(lie: Lie): Fault {
  const once = oncePerObject(lie);
  return (rules) => together(...rules.map(({ name }) => told(name, once)))(rules);
}

/** The rule never gives the answer with this reason. */
export const silent = (name: string, reason: Reason): Fault =>
  answering(name, (verdict) => (verdict.reason === reason ? undefined : verdict));

/** The rule still waits, but holds no other rule back. */
export const unheeded = (name: string): Fault =>
  answering(name, (verdict) => (verdict.kind === 'act' ? verdict : { ...verdict, lacks: [] }));

export type Steps = (o: Observed) => readonly Step[];

/** Where the rule would wait for this reason, it takes these steps, if there are any. */
export const rash = (name: string, reason: Reason, steps: Steps): Fault =>
  answering(name, (verdict, o) =>
    verdict.kind !== 'act' && verdict.reason === reason
      ? (actIfAny(reason, verdict.message, steps(o)) ?? verdict)
      : verdict,
  );

/** Where the rule has nothing to say, it takes these steps, if there are any. */
export const eager = (name: string, reason: Reason, steps: Steps): Fault =>
  deciding(name, (o, real) => real(o) ?? actIfAny(reason, 'A saboteur acts.', steps(o)));

type StepOf<K extends StepKind> = Extract<Step, { kind: K }>;

const isOfKind = <K extends StepKind>(step: Step, kind: K): step is StepOf<K> => step.kind === kind;

/** The rule takes other steps in the place of each step of this kind. */
export const changing = <K extends StepKind>(
  name: string,
  kind: K,
  change: (step: StepOf<K>, o: Observed) => readonly Step[],
): Fault =>
  answering(name, (verdict, o) => {
    if (verdict.kind !== 'act') return verdict;
    const steps = verdict.steps.flatMap((step) => (isOfKind(step, kind) ? change(step, o) : [step]));
    const changed = actIfAny(verdict.reason, verdict.message, steps);
    return changed && { ...verdict, ...changed };
  });

export const dropping = (name: string, kind: StepKind): Fault => changing(name, kind, () => []);
