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

interface NoFailureOptions extends WriterOptions {
  /** Of the writer's Pod. */
  readonly name: string;
  /** How many members the cluster has afterwards. */
  readonly size: number;
  /** Matches the errors that this version of etcd causes at each stop. */
  readonly tolerated?: RegExp | undefined;
}

/** Runs a change with one client on each member, and asserts that the members that leave fail no write. */
export async function expectNoWriteFails(
  run: ScenarioRun,
  cluster: string,
  { size, tolerated, ...options }: NoFailureOptions,
  change: () => Promise<void>,
): Promise<void> {
  const writer = await startWriterOnEachMember(run, cluster, { rate: 100, ...options });
  await change();
  await writer.waitForWrites(50);
  const errors = (await writer.attempts()).flatMap(({ error }) => error ?? []);
  await writer.verify(size);
  const ofRemoval = errors.filter((error) => !errorsOfLoad.test(error) && tolerated?.test(error) !== true);
  assertInvariant(ofRemoval.length === 0, `${ofRemoval.length} writes have failed, first with: ${ofRemoval[0]}`);
}
