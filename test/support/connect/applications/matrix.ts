// Takes the applications through events, and prints the outcome for each pair. It fails only at the end, so that one
// run tells everything.
import { errorMessage } from '../../../../src/errors.ts';
import { assertInvariant } from '../../e2e/failures.ts';
import type { ScenarioRun } from '../../e2e/scenario.ts';
import { applicationSets, type ApplicationSet } from './catalog.ts';
import type { ApplicationOutcome } from './monitor.ts';
import { startApplications, type RunningApplications } from './worker-client.ts';

/** Something that a test does to an etcd cluster, such as maintenance or an outage, while real applications use it. */
export interface ClusterEvent {
  readonly name: string;
  /** Etcd does not serve throughout, so applications only have to recover. */
  readonly isOutage?: true;
  run(trial: ScenarioRun, applications: RunningApplications): Promise<unknown>;
}

/** The no-op first event of the application test matrix, which checks that each application has started. */
const startEvent: ClusterEvent = { name: 'start', isOutage: true, run: () => Promise.resolve() };

/**
 * Runs each cluster event while real applications use etcd, and logs a table of outcomes. Fails at the end if any
 * outcome is unacceptable.
 */
export async function runMatrix(run: ScenarioRun, set: ApplicationSet, events: readonly ClusterEvent[]): Promise<void> {
  await using applications = await startApplications(run, set);
  const rows = [['', ...applicationSets[set].map(({ name }) => name)]];
  const failures: string[] = [];
  for (const event of [startEvent, ...events]) {
    const error = await event.run(run, applications).then(() => undefined, errorMessage);
    if (error !== undefined) failures.push(`${event.name} did not complete: ${error}`);
    const outcomes = await applications.assess();
    for (const { application, result, details } of outcomes.filter((each) => !isAcceptable(set, event, each))) {
      failures.push(`${event.name}: ${application} is ${result}`);
      run.logProgress(`${event.name}: ${application} is ${result}: ${details}`);
    }
    rows.push([error === undefined ? event.name : `${event.name} (incomplete)`, ...outcomes.map(formatCell)]);
    run.logProgress(
      ['outcomes so far, with the longest wait', ...rows.map((row) => `| ${row.join(' | ')} |`)].join('\n'),
    );
  }
  assertInvariant(failures.length === 0, failures.join('\n'));
}

/** Whether an application passed a cluster event: it was undisturbed, or it recovered where a disruption is allowed. */
function isAcceptable(
  set: ApplicationSet,
  { isOutage }: ClusterEvent,
  { application, result }: ApplicationOutcome,
): boolean {
  const onlyRecovers = isOutage ?? applicationSets[set].find(({ name }) => name === application)?.onlyRecovers;
  return result === 'ok' || (result === 'disrupted' && onlyRecovers === true);
}

/** Formats an application's outcome and longest wait as a cell of the result table. */
const formatCell = ({ result, longestWaitSeconds }: ApplicationOutcome): string =>
  result === 'down' ? result : `${result}, ${longestWaitSeconds} s`;
