// With `storage.maxSize`, steadily growing data passes its first quota without an alarm. No driver of the local cluster
// expands volumes, so that is played here.
import { setTimeout as delay } from 'node:timers/promises';
import { put } from '../../support/e2e/etcd.ts';
import { getCluster, waitUntilSettled } from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { memberClaims } from '../../support/e2e/members.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { createClusterWithWriter, expectServedThroughout } from '../../support/e2e/under-writer.ts';
import { until } from '../../support/e2e/wait.ts';
import { capacity, playDriver, requested } from './volumes-grow.ts';

/** 15 MB a minute: a sixth of the first quota of 86Mi. */
const bytesPerSecond = 250_000;
const seconds = 400;

export const storageGrows: Scenario = {
  name: 'storage-grows',
  level: 'full',
  group: 'namespace',
  onlyLocal: true,
  async run(run) {
    const { names, writer } = await createClusterWithWriter(run, 'etcd', {
      size: 3,
      storage: { size: '256Mi', maxSize: '1Gi' },
    });
    const startedAt = Date.now();
    let tries = 0;
    for (let second = 0; second < seconds; second += 1) {
      await until('a member to accept a write', async () => {
        tries += 1;
        const seen = await put(run, names[tries % 3] ?? '', `key-${second}`, 'x'.repeat(bytesPerSecond)).catch(String);
        assertInvariant(seen?.includes('space exceeded') !== true, `NOSPACE after ${second} s`);
        return seen === undefined ? { is: true } : { seen };
      });
      await expandVolumes(run);
      await delay(Math.max(0, startedAt + 1000 * second - Date.now()));
    }
    run.logProgress(`wrote ${(seconds * bytesPerSecond) / 1e6} MB in ${Math.round((Date.now() - startedAt) / 1000)} s`);
    await until('the second growth', async () => {
      await expandVolumes(run);
      const { volumeSize = '' } = (await getCluster(run, 'etcd')).status ?? {};
      return volumeSize === '1Gi' ? { is: true } : { seen: volumeSize };
    });
    const { spec, status } = await waitUntilSettled(run, 'etcd');
    assertInvariant(
      spec.storage.size === '256Mi' && status?.quota === '345Mi',
      `size ${spec.storage.size}, quota ${status?.quota}`,
    );
    await expectServedThroughout(writer, 3);
  },
};

async function expandVolumes(run: ScenarioRun): Promise<void> {
  for (const claim of await memberClaims(run, 'etcd'))
    if (requested(claim) !== capacity(claim)) await playDriver(run, claim, requested(claim) ?? '');
}
