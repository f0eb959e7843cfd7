// The row `create-tls`: a cluster with the default mutual TLS.
import { applyCluster, deleteCluster, waitUntilSettled } from '../../../test/support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../../test/support/e2e/failures.ts';
import type { ReleaseRun } from './table.ts';

const name = 'secure';

/** Times the creation by the status, and then deletes the cluster, so that it costs the other rows nothing. */
export async function measureCreationWithTLS(run: ReleaseRun): Promise<void> {
  const storage = { retention: { whenDeleted: 'Delete' } } as const;
  const startedAt = performance.now();
  await applyCluster(run, name, { size: 3, storage });
  const { status } = await waitUntilSettled(run, name);
  const seconds = (performance.now() - startedAt) / 1000;
  const modes = `${status?.tls?.clientMode} ${status?.tls?.peerMode}`;
  assertInvariant(modes === 'Require Require', `the modes of TLS are ${modes}`);
  run.note('create with mutual TLS: until Ready and Settled, s', seconds, '1.1 × previous');
  await deleteCluster(run, name, 'Foreground');
}
