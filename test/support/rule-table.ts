// Table-driven tests for one rule. Each case has a title, an observation, and the reason and steps of the verdict.
// Cases do not check wording: the golden files in test/fixtures do.
import { expect, test } from '@jest/globals';
import type { Observed } from '../../src/controllers/cluster/observed/observed.ts';
import { rulesBlockedBy } from '../../src/controllers/cluster/plan.ts';
import type { Rule } from '../../src/controllers/cluster/rules/shared/rule.ts';
import { stepTargetOf } from '../../src/controllers/cluster/steps/step.ts';
import { commandsIn, lintMessages, membersIn, textOf } from './wording.ts';
import { afterWithdrawal } from './builders/withdrawal.ts';

/** A reconcile rule's verdict without its messages: kind, reason, and its steps or the rules that it blocks. */
interface VerdictSummary {
  readonly kind: 'act' | 'wait' | 'stalled';
  readonly reason: string;
  /** Kind and target of each step of an act. */
  readonly steps?: readonly string[];
  /** The rules that a wait holds back. */
  readonly holds?: readonly string[];
}

/**
 * Expected values in a rule's verdict that no rewording changes: member names, commands and wait time. Each is checked
 * only where a case has it.
 */
interface VerdictValues {
  /** All members that the words name. */
  readonly names?: readonly string[];
  /** All commands that the user can paste. */
  readonly commands?: readonly string[];
  /** Some other values in the words: a version, a size, a field, or a quote. */
  readonly mentions?: readonly string[];
  /** How long until the wait ends by the clock. */
  readonly waitsMs?: number;
}

/** One row of a table-driven test of a reconcile rule: an observation, and the expected verdict. */
export interface RuleCase extends VerdictValues {
  readonly given: Observed;
  /** Absent if the rule has nothing to do. */
  readonly expected?: VerdictSummary;
  /** Only words tell the cause from others with the same reason, so test/fixtures/words shows them. */
  readonly printed?: true;
}

/** Defines one Jest test for each case, which checks the rule's verdict and lints its messages. */
export function testRuleTable(rule: Rule, cases: Readonly<Record<string, RuleCase>>): void {
  test.each(Object.entries(cases))('%s', (_, { given: before, expected, printed, ...values }) => {
    const given = afterWithdrawal(before, rule.decide(before));
    expect(summarizeVerdict(rule, given)).toEqual(expected);
    expect(valuesOf(rule, given, values)).toMatchObject(values);
    expect(lintMessages(rule.decide(given))).toEqual([]);
    if (printed) expect(textOf(rule.decide(given))).toMatchSnapshot();
  });
}

/** Runs a rule, and extracts the member names, commands, expected mentions and wait time from its verdict. */
function valuesOf(rule: Rule, o: Observed, { mentions = [] }: VerdictValues) {
  const verdict = rule.decide(o);
  const until = verdict?.kind === 'act' ? undefined : verdict?.until;
  return {
    names: membersIn(verdict),
    commands: commandsIn(verdict),
    mentions: mentions.filter((value) => textOf(verdict).includes(value)),
    waitsMs: until === undefined ? undefined : until - o.now,
  };
}

/** Runs the rule, and returns its verdict without the messages. */
export function summarizeVerdict(rule: Rule, o: Observed): VerdictSummary | undefined {
  const verdict = rule.decide(afterWithdrawal(o, rule.decide(o)));
  if (verdict === undefined) return undefined;
  const { kind, reason } = verdict;
  return verdict.kind === 'act'
    ? { kind, reason, steps: verdict.steps.map((step) => `${step.kind} ${stepTargetOf(step)}`) }
    : { kind, reason, holds: rulesBlockedBy(verdict.lacks) };
}
