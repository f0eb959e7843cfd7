// Explains an observation to people: the plan, its steps, the answer of each rule, the status and the members. Pure.
import { clusterName } from '../controllers/cluster/assess/identity.ts';
import { whoAsks } from '../controllers/cluster/assess/restart.ts';
import type { ListedMember } from '../controllers/cluster/observed/answer.ts';
import type { Observed } from '../controllers/cluster/observed/observed.ts';
import type { Plan } from '../controllers/cluster/plan.ts';
import { statusOf } from '../controllers/cluster/report/status.ts';
import { warningsOf } from '../controllers/cluster/report/warnings.ts';
import { stepInWords, targetOf, type Step } from '../controllers/cluster/steps/step.ts';
import type { Condition, EtcdClusterStatus } from '../crd/schema/etcdcluster.ts';
import { printableParagraphs } from '../values/printable.ts';
import { duration, indented, table } from '../values/table.ts';
import { rfc3339 } from '../values/time.ts';
import { operatorVersion } from '../version.ts';
import { explainFeeder } from './copy.ts';
import type { Dump } from './dump.ts';
import { explainMembers } from './members.ts';
import { explainRules } from './rules.ts';

export function explain({ operator, at, observed: o }: Dump): string {
  const { plan, answers } = explainRules(o);
  const sections = [
    section('Plan', () => explainPlan(o, plan)),
    section('Steps', () => (plan.kind === 'act' ? table(plan.steps.map(explainStep)) : [])),
    section('Rules, in order', () => table(answers)),
    section('Conditions of the status', () => conditionsOf(statusOf(o, plan))),
    section('Members', () => explainMembers(o, plan)),
    section('Feeder', () => explainFeeder(o)),
    section('Other facts', () => otherFacts(o)),
  ];
  return printableParagraphs([title(o, operator, at), ...sections]);
}

/** A heading with its lines, or empty without lines. Catches errors: a fault of the operator in one section must not hide the others. */
function section(heading: string, made: () => readonly string[]): readonly string[] {
  try {
    const lines = made();
    return lines.length === 0 ? [] : [heading, ...indented(lines)];
  } catch (error) {
    return [heading, `  FAULT: ${error instanceof Error ? error.message : String(error)}`];
  }
}

function title(o: Observed, operator: string, at: string): readonly string[] {
  const { namespace, name } = clusterName(o);
  const seen = `${namespace}/${name} at ${at}, observed by operator ${operator}`;
  if (operator === operatorVersion) return [seen];
  return [seen, `Explained by operator ${operatorVersion}: its rules are possibly different.`];
}

const verbs = { act: 'Act', wait: 'Wait', stalled: 'Stalled', settled: 'Settled' } as const satisfies Record<
  Plan['kind'],
  string
>;

export function explainPlan(o: Observed, plan: Plan): string[] {
  const until = 'until' in plan ? plan.until : undefined;
  return [
    `${verbs[plan.kind]} ${plan.reason}`,
    ...[plan.message, 'next' in plan ? plan.next : undefined, 'action' in plan ? plan.action : undefined].filter(
      (text) => text !== undefined,
    ),
    ...(until === undefined ? [] : [`Until ${rfc3339(until)} (${fromNow(until - o.now)}).`]),
    ...[...plan.held, ...warningsOf(o)].map(({ reason, message, action = '' }) =>
      `Also: ${reason}: ${message} ${action}`.trimEnd(),
    ),
    ...(o.refused === undefined ? [] : [`Refused at the last attempt: ${o.refused.plan}: ${o.refused.message}`]),
  ];
}

const fromNow = (ms: number): string =>
  ms < 0 ? `${duration(-ms)} before this look` : `${duration(ms)} after this look`;

const explainStep = (step: Step, index: number): string[] => [
  `${String(index + 1)}.`,
  step.kind,
  targetOf(step),
  stepInWords(step),
];

const conditionsOf = ({ conditions, membersReady, failuresTolerated }: EtcdClusterStatus): string[] => [
  ...table((conditions ?? []).flatMap(conditionRows)),
  `Members ready: ${membersReady ?? '-'}. Failures tolerated: ${String(failuresTolerated ?? 'unknown')}.`,
];

/** The table rows of a condition, one for each line of its message. That of ReadyToSwitch has a line for each obstacle. */
const conditionRows = ({ type, status, reason, message }: Condition): string[][] =>
  message.split('\n').map((line, index) => (index === 0 ? [type, status, reason, line] : ['', '', '', line]));

/** Facts that decisions depend on, and that no other section has. */
const otherFacts = (o: Observed): string[] => [
  o.membership.known
    ? `Membership list: ${o.membership.members.map(listedWords).join(', ')}`
    : `No membership list: ${o.membership.why}`,
  ...(o.membership.known && o.membership.disagreeing !== undefined
    ? [`Voters with another list: ${o.membership.disagreeing.join(', ')}`]
    : []),
  ...o.foreign.map((m) => `Member that this operator did not create: ${listedWords(m)} at ${m.peerURLs.join(' ')}`),
  ...Object.entries(o.earlier?.since ?? {}).map(
    ([what, since]) => `Seen at every look for ${duration(o.now - since)}: ${what}`,
  ),
  ...Object.entries(o.nodes).map(([name, node]) => `Node ${name}: ${nodeWords(node)}`),
  ...(o.restart === undefined
    ? []
    : [
        `${whoAsks(o)} for a restart of all Pods from before ${rfc3339(o.restart.at)}${o.restart.ignoresWindows ? ', also outside maintenance windows' : ''}`,
      ]),
  ...o.taken.map(({ object, owner }) => `Name taken by another object: ${object}, ${owner}`),
  ...o.retained.map(({ kind, name, clusterUID }) => `Left by an earlier cluster (UID ${clusterUID}): ${kind} ${name}`),
  ...(o.protection === undefined ? [] : [`Admission policy for deletionProtection: ${o.protection}`]),
];

const listedWords = ({ name, id, isLearner }: ListedMember): string =>
  `${name || 'never started'} (${id}${isLearner ? ', learner' : ''})`;

const nodeWords = ({ gone, ready, cordoned, zone }: Observed['nodes'][string]): string =>
  [
    gone ? 'deleted' : ready ? 'ready' : 'not ready',
    ...(cordoned ? ['cordoned'] : []),
    ...(zone === undefined ? [] : [`zone ${zone}`]),
  ].join(', ');
