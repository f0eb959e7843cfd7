// Explains an observation to people: the plan, its steps, the answer of each rule, the status and the members. Pure.
import { clusterName } from '../controllers/cluster/assess/identity.ts';
import { formatRestartRequester } from '../controllers/cluster/assess/rollout/restart.ts';
import type { ListedMember } from '../controllers/cluster/observed/answer.ts';
import type { Observed } from '../controllers/cluster/observed/observed.ts';
import type { Plan } from '../controllers/cluster/plan.ts';
import type { ReportedFailure } from '../controllers/cluster/report/plan.ts';
import { clusterStatusOf } from '../controllers/cluster/report/status.ts';
import { describeStep, stepTargetOf, type Step } from '../controllers/cluster/steps/step.ts';
import type { Condition, EtcdClusterStatus } from '../crd/schema/etcdcluster.ts';
import { errorMessage } from '../errors.ts';
import { printableParagraphs } from '../values/printable.ts';
import { formatMinutesSeconds, indented, formatTable } from '../values/table.ts';
import { rfc3339 } from '../values/time.ts';
import { operatorVersion } from '../version.ts';
import type { Dump } from './dump.ts';
import { explainMembers } from './members.ts';
import { formatPlan, summarizePlan } from './plan.ts';
import { explainRules, type ExplainedRule } from './rules.ts';
import { explainFeeder } from './standby.ts';

/** `brief` leaves out the rules that have nothing to do, the conditions and the other facts. */
export type Detail = 'brief' | 'all';

/** Renders a dump for people: first the plan, then its steps, the answers of the rules, and the members. */
export function explain({ operator, at, observed: o }: Dump, detail: Detail = 'all'): string {
  const { plan, answers } = explainRules(o);
  const shown = answersAt(detail, answers);
  const inDetail = (section: () => readonly string[]) => (detail === 'all' ? section : () => []);
  const omitted = `Not shown: ${String(answers.length - shown.length)} rules with nothing to do, the conditions and other facts. To see them, add --verbose.`;
  return printableParagraphs([
    renderSection('Plan', () => formatPlan(summarizePlan(o, plan))),
    renderSection('Steps', () => formatTable(stepsOf(plan).map(explainStep))),
    renderSection('Rules, in order', () => formatTable(shown.map(({ name, answer }) => [name, answer]))),
    renderSection(
      'Conditions of the status',
      inDetail(() => conditionLines(clusterStatusOf(o, plan, failureOf(o, plan)))),
    ),
    renderSection('Members', () => explainMembers(o, plan)),
    renderSection('Feeder', () => explainFeeder(o)),
    renderSection(
      'Other facts',
      inDetail(() => otherFacts(o)),
    ),
    [...sourceLines(o, operator, at), ...(detail === 'all' ? [] : [omitted])],
  ]);
}

/** The explanation as data, for scripts. Conditions and members have the form that they have in the status. */
export function explanationOf({ operator, at, observed: o }: Dump, detail: Detail): object {
  const { plan, answers } = explainRules(o);
  const { namespace, name } = clusterName(o);
  const { conditions, members } = clusterStatusOf(o, plan, failureOf(o, plan));
  return {
    namespace,
    name,
    observedTime: at,
    operatorVersion: operator,
    plan: summarizePlan(o, plan),
    steps: stepsOf(plan).map((step) => ({ kind: step.kind, target: stepTargetOf(step), does: describeStep(step) })),
    rules: answersAt(detail, answers),
    conditions,
    members,
  };
}

const answersAt = (detail: Detail, answers: readonly ExplainedRule[]): readonly ExplainedRule[] =>
  answers.filter(({ isIdle }) => detail === 'all' || !isIdle);

const stepsOf = (plan: Plan): readonly Step[] => (plan.kind === 'act' ? plan.steps : []);

/** The refusal that the operator reports with this plan: that of its act, or of an act that waits behind it. */
function failureOf({ refusals }: Observed, plan: Plan): ReportedFailure | undefined {
  const refusal = refusals?.plan;
  if (plan.kind !== 'act' || refusal === undefined) return undefined;
  const isShown = [plan, ...plan.held].some(({ reason }) => reason === refusal.reason);
  return isShown ? { reason: refusal.code, message: refusal.message, degrades: refusal.isLasting } : undefined;
}

/**
 * A heading with its lines, or empty without lines. Catches errors: a fault of the operator in one section must not
 * hide the others.
 */
function renderSection(heading: string, made: () => readonly string[]): readonly string[] {
  try {
    const lines = made();
    return lines.length === 0 ? [] : [heading, ...indented(lines)];
  } catch (error) {
    return [heading, `  FAULT: ${errorMessage(error)}`];
  }
}

function sourceLines(o: Observed, operator: string, at: string): readonly string[] {
  const { namespace, name } = clusterName(o);
  const seen = `${namespace}/${name} at ${at}, observed by operator ${operator}`;
  if (operator === operatorVersion) return [seen];
  return [seen, `Explained by operator ${operatorVersion}: its rules are possibly different.`];
}

const explainStep = (step: Step, index: number): string[] => [
  `${String(index + 1)}.`,
  step.kind,
  stepTargetOf(step),
  describeStep(step),
];

/** The status conditions as a table, and a line with ready members and tolerated failures. */
const conditionLines = ({ conditions, membersReady, failuresTolerated }: EtcdClusterStatus): string[] => [
  ...formatTable((conditions ?? []).flatMap(conditionRows)),
  `Members ready: ${membersReady ?? '-'}. Failures tolerated: ${String(failuresTolerated ?? 'unknown')}.`,
];

/**
 * The table rows of a condition, one for each line of its message. That of ReadyToSwitch has a line for each obstacle.
 */
const conditionRows = ({ type, status, reason, message }: Condition): string[][] =>
  message.split('\n').map((line, index) => (index === 0 ? [type, status, reason, line] : ['', '', '', line]));

/**
 * The lines of `explain` with facts that decisions depend on and that no other section has, such as etcd's member list.
 */
const otherFacts = (o: Observed): string[] => [
  o.membership.known
    ? `Membership list: ${o.membership.members.map(formatListedMember).join(', ')}`
    : `No membership list: ${o.membership.why}`,
  ...(o.membership.known && o.membership.disagreeing !== undefined
    ? [`Voters with another list: ${o.membership.disagreeing.join(', ')}`]
    : []),
  ...o.foreign.map(
    (m) => `Member that this operator did not create: ${formatListedMember(m)} at ${m.peerURLs.join(' ')}`,
  ),
  ...Object.entries(o.earlier?.since ?? {}).map(
    ([what, since]) => `Seen at every reconcile for ${formatMinutesSeconds(o.now - since)}: ${what}`,
  ),
  ...Object.entries(o.nodes).map(([name, node]) => `Node ${name}: ${formatNode(node)}`),
  ...(o.restart === undefined
    ? []
    : [
        `${formatRestartRequester(o)} for a restart of all Pods from before ${rfc3339(o.restart.at)}${o.restart.ignoresWindows ? ', also outside maintenance windows' : ''}`,
      ]),
  ...o.taken.map(({ object, owner }) => `Name taken by another object: ${object}, ${owner}`),
  ...o.retained.map(({ kind, name, clusterUID }) => `Left by an earlier cluster (UID ${clusterUID}): ${kind} ${name}`),
  ...(o.protection === undefined ? [] : [`Admission policy for deletionProtection: ${o.protection}`]),
  ...(o.crd === undefined ? [] : [`CRD of clusters: ${o.crd}`]),
];

const formatListedMember = ({ name, id, isLearner }: ListedMember): string =>
  `${name || 'never started'} (${id}${isLearner ? ', learner' : ''})`;

const formatNode = ({ gone, ready, cordoned, zone }: Observed['nodes'][string]): string =>
  [
    gone ? 'deleted' : ready ? 'ready' : 'not ready',
    ...(cordoned ? ['cordoned'] : []),
    ...(zone === undefined ? [] : [`zone ${zone}`]),
  ].join(', ');
