// Most scenarios happen to a cluster under a writer: it writes from the creation of the cluster to the end of the
// scenario.
import { checkMembers } from './check.ts';
import { applyCluster, waitUntilSettled, type ClusterSpecInput } from './etcdcluster.ts';
import type { ScenarioRun } from './scenario.ts';
import { expectNoOutage, startWriter, type Writer, type WriterOptions } from './writer.ts';

/** The member names of a new test cluster, and the client that writes to it continuously. */
export interface ClusterWithWriter {
  /** The members that the cluster was created with. */
  readonly names: readonly string[];
  readonly writer: Writer;
}

/** Creates a cluster, waits until it is settled and whole, and starts to write to it. */
export async function createClusterWithWriter(
  run: ScenarioRun,
  cluster: string,
  spec: ClusterSpecInput & { readonly size: number },
  options: WriterOptions = {},
): Promise<ClusterWithWriter> {
  await applyCluster(run, cluster, spec);
  await waitUntilSettled(run, cluster);
  const names = await checkMembers(run, cluster, spec);
  return { names, writer: await startWriter(run, cluster, options) };
}

/**
 * Asserts that writes are still acknowledged, that each acknowledged write is on this many members, and that there was
 * no long write outage.
 */
export async function expectServedThroughout(writer: Writer, members: number): Promise<void> {
  await writer.waitForWrites(50);
  expectNoOutage(await writer.verify(members));
}
