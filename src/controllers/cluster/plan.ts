// Chooses the plan, from the one list of rules in stages.ts. The order of work:
// 1. The first rule that acts decides. A rule that waits says what is missing meanwhile (`lacks`), and later rules that
//    need it are skipped.
// 2. An act that was refused counts as such a wait, and is tried again when no later rule acts. If it lacks nothing, it
//    has low priority: while anything is refused, other acts go first.
// 3. Quiet rules come last, and act beside a plan that has no act, or while an act is refused.
// A wait names needs and not rules, so a new rule is not forgotten in the waits of others.
import { natureOf, type Reason } from '../../crd/reasons.ts';
import { retryingMessage } from '../../values/sentence.ts';
import { withoutUndefined } from '../../values/without-undefined.ts';
import type { Observed } from './observed/observed.ts';
import type { Refusal } from './observed/refusals.ts';
import { stages } from './stages.ts';
import { degradedVoters } from './assess/degraded/incidents.ts';
import { formatMemberNames } from './assess/members.ts';
import { wait, type Act, type Held, type UnmetNeeds, type Need, type Rule } from './rules/shared/rule.ts';

/** A rule with all its preconditions. */
export interface StagedRule extends Rule {
  readonly needs: readonly Need[];
  readonly isQuiet?: boolean;
}

/** All rules of all stages, in evaluation order. */
export const rules: readonly StagedRule[] = stages.flatMap(({ isQuiet = false, ...stage }) =>
  stage.rules.map(({ rule, needs, repairs = false }) => ({
    ...rule,
    isQuiet,
    needs: [
      ...(needs === 'nothing' ? [] : [...stage.needs, ...needs]),
      ...(repairs || isQuiet ? [] : (['no refusal'] as const)),
    ],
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
  /** The act of a quiet rule. It is executed beside the plan, and shows in no condition. */
  readonly quietAct?: Act;
};

/** The plan of a cluster that matches its spec: nothing to do. */
export interface Settled {
  readonly kind: 'settled';
  readonly reason: Reason;
  readonly message: string;
}

/** Decides what one reconcile does for an EtcdCluster, by evaluating all rules on the observation. */
export const planCluster = (o: Observed): Plan => planWith(rules, o);

/** Plans one reconcile with these rules. */
export function planWith(rules: readonly StagedRule[], o: Observed): Plan {
  const first = findAct(rules, o, []);
  if (first.act === undefined) return planWithoutAct(o, first.held);
  if (first.rule.isQuiet === true) return { ...planWithoutAct(o, first.held), quietAct: first.act };
  const refusal = o.refusals?.plan;
  if (refusal === undefined) return { ...first.act, held: first.held };
  const { act, held } = overtakingAct(first, o, refusal) ?? first;
  if (act.lacks === 'everything') return { ...act, held };
  // Quiet rules pass the acts of all other rules, but not their waits.
  const quietAct = findAct(first.rest, o, first.held, (_, rule) => rule.isQuiet === true).act;
  return { ...act, held, ...(quietAct && { quietAct }) };
}

/** The later act that goes before the first one, after a refusal. */
function overtakingAct(first: FoundAct, o: Observed, refusal: Refusal): FoundAct | undefined {
  const isRefused = first.act.reason === refusal.reason;
  const held = isRefused ? [...first.held, waitForRetry(first.act, refusal)] : first.held;
  const later = first.rest.filter(({ isQuiet }) => isQuiet !== true);
  // Otherwise two refused acts of low priority would take turns, and no later rule would act.
  const urgent = hasLowPriority(first.act) ? findAct(later, o, held, (act) => !hasLowPriority(act)) : undefined;
  if (urgent?.act !== undefined) return urgent;
  const next = isRefused ? findAct(later, o, held) : undefined;
  return next?.act === undefined ? undefined : next;
}

const hasLowPriority = ({ lacks }: Act): boolean => lacks?.length === 0;

/** A refused act as a wait. */
const waitForRetry = ({ reason, message, action, lacks = ['no refusal'] }: Act, refusal: Refusal): Held =>
  wait(reason, message, { next: retryingMessage(refusal.message), lacks, ...withoutUndefined({ action }) });

interface FoundAct {
  readonly act: Act;
  readonly rule: StagedRule;
  /** The waits before the act. */
  readonly held: readonly Held[];
  /** The rules after the one that acts. */
  readonly rest: readonly StagedRule[];
}

/** Evaluates the rules in order, up to the first act that counts. Skips rules that need what a wait lacks. */
function findAct(
  rules: readonly StagedRule[],
  o: Observed,
  before: readonly Held[],
  counts: (act: Act, rule: StagedRule) => boolean = () => true,
): FoundAct | { readonly act?: undefined; readonly held: readonly Held[] } {
  const held = [...before];
  for (const [index, rule] of rules.entries()) {
    if (held.some(({ lacks }) => lacksNeed(rule, lacks))) continue;
    const verdict = rule.decide(o);
    if (verdict === undefined) continue;
    if (verdict.kind !== 'act') held.push(verdict);
    else if (counts(verdict, rule)) return { act: verdict, rule, held, rest: rules.slice(index + 1) };
  }
  return { held };
}

/** The plan if no rule acts: the stall on a cause, or the first stall, or the first wait (side notes last), or settled. */
function planWithoutAct(o: Observed, held: readonly Held[]): Plan {
  const unsettled = held.filter((h) => h.settles !== true);
  const headline =
    unsettled.find((h) => h.namesCause) ??
    unsettled.find((h) => h.kind === 'stalled') ??
    unsettled.find((h) => !isSideNote(h)) ??
    unsettled[0];
  if (headline === undefined) return { ...settledPlan(o, held.at(-1)), held: [] };
  return { ...headline, held: unsettled.filter((h) => h !== headline) };
}

/** The reasons with which the operator postpones a change. The waits of later rules can follow from that. */
const postponements: ReadonlySet<Reason> = new Set<Reason>([
  'Paused',
  'RolloutPaused',
  'WaitingForWindow',
  'Rebalancing',
]);

/** Whether the wait lets a cluster be Ready, and explains no other wait. So it must not hide one. */
const isSideNote = ({ reason }: Held): boolean => natureOf(reason) === 'purpose' && !postponements.has(reason);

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
