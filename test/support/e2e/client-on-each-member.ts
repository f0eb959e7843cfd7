// Clients keep their connections, so a writer that dials the Service can miss the member that leaves.
import { assertInvariant } from './failures.ts';
import { memberPods } from './members.ts';
import type { ScenarioRun } from './scenario.ts';
import { startWriter, type Writer, type WriterOptions } from './writer.ts';

/** Starts a writer with one client on each member. A client that loses its connection dials the Service. */
export async function startWriterOnEachMember(
  run: ScenarioRun,
  cluster: string,
  options: WriterOptions = {},
): Promise<Writer> {
  const members = (await memberPods(run, cluster)).filter(({ metadata }) => metadata.deletionTimestamp === undefined);
  const addresses = members.map(({ status }) => `${status?.podIP}:2379`);
  return startWriter(run, cluster, { ...options, command: ['run', `--start-at=${addresses.join()}`] });
}

/** A busy machine causes these at any time. A removed member instead ends the call, or the connection. */
const errorsOfLoad = /deadline exceeded|timed out|leader changed/;

/**
 * Runs a change with one client on each member, and asserts that the members that leave fail no write. `size`: how many
 * members the cluster has afterwards. `name`: of the writer's Pod.
 */
export async function expectNoWriteFails(
  run: ScenarioRun,
  cluster: string,
  { size, ...options }: WriterOptions & { readonly name: string; readonly size: number },
  change: () => Promise<void>,
): Promise<void> {
  const writer = await startWriterOnEachMember(run, cluster, { rate: 100, ...options });
  await change();
  await writer.waitForWrites(50);
  const errors = (await writer.attempts()).flatMap(({ error }) => error ?? []);
  await writer.verify(size);
  const ofRemoval = errors.filter((error) => !errorsOfLoad.test(error));
  assertInvariant(ofRemoval.length === 0, `${ofRemoval.length} writes have failed, first with: ${ofRemoval[0]}`);
}
