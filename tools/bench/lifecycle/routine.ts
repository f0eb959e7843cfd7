// The steps `restart`, `snapshot` and `backlog`: routine work that must stall no client, with a writer on each member.
import { agentContainer } from '../../../src/agent/protocol/task.ts';
import { errorMessage } from '../../../src/errors.ts';
import type { Span } from '../../../test/support/e2e/client-impact.ts';
import { etcdctl } from '../../../test/support/e2e/etcdctl.ts';
import { assertInvariant } from '../../../test/support/e2e/failures.ts';
import { containerSignaller } from '../../../test/support/e2e/histories.ts';
import { memberPods, secureMemberURLs } from '../../../test/support/e2e/members.ts';
import {
  createSnapshot,
  volumeDestination as destination,
  waitForSnapshot,
} from '../../../test/support/e2e/snapshots.ts';
import { startWriter, type Writer } from '../../../test/support/e2e/writer.ts';
import {
  changeSpec,
  clusterName,
  measureBaseline,
  pausesSince,
  runOnDataset,
  runOperation,
  type LifecycleRun,
} from './cluster.ts';
import { formatLongest, overlapsAny } from './pauses.ts';
import { untilRestorable } from './restore.ts';

/** The step `restart`: a rolling restart of a cluster that has compacted before, as each does after five minutes. */
export async function restart(run: LifecycleRun): Promise<void> {
  const revision = String(Math.max(1, (await headRevision(run)) - 100));
  await etcdctl(run, `svc/${clusterName}-client`, 'compact', revision).catch((error: unknown) => {
    if (!errorMessage(error).includes('has been compacted')) throw error;
  });
  await measureOnEachMember(run, 'restart', () => runOperation(run, 'Restart'));
}

/** The step `snapshot`: a snapshot with a restore test. */
export const snapshot = (run: LifecycleRun): Promise<void> =>
  measureOnEachMember(run, 'snapshot', async () => {
    await createSnapshot(run, 'tested', { destination, verify: 'Restore' });
    const { status } = await waitForSnapshot(run, 'tested');
    assertInvariant(status?.verified === 'Restore', 'the snapshot was not restored');
  });

/** The step `backlog`: the recorder returns 200,000 revisions behind. It ends when the newest of them is restorable. */
export async function backlog(run: LifecycleRun): Promise<void> {
  await changeSpec(run, { backup: { destination, history: {} } });
  await untilRestorable(run, await headRevision(run));
  const signal = await containerSignaller(run, `${clusterName}-recorder`, agentContainer);
  signal('SIGSTOP');
  await runOnDataset(run, clusterName, 'burst', 200_000);
  const head = await headRevision(run);
  await measureOnEachMember(run, 'backlog', () => {
    signal('SIGKILL');
    return untilRestorable(run, head);
  });
}

const headRevision = async (run: LifecycleRun): Promise<number> =>
  JSON.parse(await etcdctl(run, `svc/${clusterName}-client`, 'get', 'none', '-wjson')).header.revision;

/** Measures a step with a writer on each member. The pause in which a writer's own member restarts does not count. */
async function measureOnEachMember(run: LifecycleRun, step: string, work: () => Promise<void>): Promise<void> {
  const urls = await secureMemberURLs(run, clusterName);
  const writers = await Promise.all(
    urls.map((endpoint, index) => startWriter(run, clusterName, { name: `writer-${step}-${index}`, endpoint })),
  );
  const baseline = await measureBaseline(writers);
  const failedBefore = await countFailed(writers);
  const from = Date.now();
  await run.monitor.measure(step, work, async () => {
    const ofEach = writers.map(async (writer, index) => {
      const starts = await startsOf(run, urls[index] ?? '');
      return (await pausesSince(writer, from)).filter((pause) => !overlapsAny(pause, starts));
    });
    const pauses = (await Promise.all(ofEach)).flat();
    const { transfer = [], other = [] } = Object.groupBy(pauses, (pause) =>
      overlapsAny(pause, run.monitor.leaderChanges) ? 'transfer' : 'other',
    );
    const failed = (await countFailed(writers)) - failedBefore;
    return `longest write pause ${formatLongest(other)}, ${baseline}, at leader changes ${formatLongest(transfer)}, ${failed} failed writes`;
  });
  for (const writer of writers) await writer.verify(urls.length);
}

/** The second in which the container of the member with this URL has started. */
async function startsOf(run: LifecycleRun, url: string): Promise<readonly Span[]> {
  const pod = (await memberPods(run, clusterName)).find(({ metadata }) => url.includes(metadata.name));
  return (pod?.status?.containerStatuses ?? []).map(({ state }) => {
    const from = Date.parse(state?.running?.startedAt ?? '');
    return { from, to: from + 1_000 };
  });
}

/** The attempts of these writers that etcd has not acknowledged. */
const countFailed = async (writers: readonly Writer[]): Promise<number> =>
  (await Promise.all(writers.map((writer) => writer.progress()))).reduce((sum, { maybe }) => sum + maybe, 0);
