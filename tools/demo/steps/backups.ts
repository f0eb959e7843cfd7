// The demo's backups: a scheduled snapshot, and deleted keys that come back from the continuous backup.
import { labels } from '../../../src/crd/labels.ts';
import { untilCluster } from '../../../test/support/e2e/etcdcluster.ts';
import { etcdctl } from '../../../test/support/e2e/etcdctl.ts';
import { assertInvariant } from '../../../test/support/e2e/failures.ts';
import { etcdSnapshots } from '../../../test/support/e2e/kinds.ts';
import { createBackupClaim, volumeDestination } from '../../../test/support/e2e/snapshots.ts';
import { untilWatched } from '../../../test/support/e2e/wait.ts';
import { applyFile, clientService, clusterName, patchSpec, runEtcdc, runKubectl, type DemoStep } from '../step.ts';

export const scheduleStep: DemoStep = {
  title: 'A scheduled snapshot and a continuous backup, to a volume',
  highlights: [],
  async perform(run) {
    await createBackupClaim(run);
    await patchSpec(run, { backup: { destination: volumeDestination, history: {} } });
    await applyFile(run, 'tools/demo/schedule.yaml');
    const scheduled = { namespace: run.namespace, labels: labels.schedule };
    const watch = (signal: AbortSignal) => run.api.watch(etcdSnapshots, scheduled, signal);
    return untilWatched('the first snapshot of the schedule', watch, ({ object: { metadata, status } }) => {
      const seen = `${metadata.name}: ${status?.message ?? 'The schedule has created it.'}`;
      if (status?.result === 'Succeeded') return { is: seen };
      run.screen.detail(seen);
      return { seen };
    });
  },
};

const prefix = '/shop/';
const prices = { apples: '3', bread: '4', tea: '7' };

/** Needs the continuous backup of `scheduleStep`. */
export const restoreKeysStep: DemoStep = {
  title: 'Keys are deleted by mistake, and come back',
  highlights: [],
  async perform(run) {
    for (const [name, price] of Object.entries(prices)) await etcdctl(run, clientService, 'put', prefix + name, price);
    const readKeys = () => etcdctl(run, clientService, 'get', '--prefix', prefix);
    const before = await readKeys();
    await untilCluster(run, clusterName, 'to have a recovery window', ({ status }) =>
      status?.backup?.from === undefined ? { seen: 'no status.backup.from' } : { is: true },
    );
    const mistake = ['exec', clientService, '--', 'etcdctl', 'del', '--prefix', prefix];
    const { header, deleted } = JSON.parse(await runKubectl(run, mistake, [...mistake, '--write-out=json']));
    run.screen.line(`Revision ${header.revision} has deleted ${deleted} keys.`);
    await runEtcdc(run, 'restore', clusterName, '--prefix', prefix, '--at', String(header.revision - 1), '--yes');
    const after = await readKeys();
    assertInvariant(after === before, `${prefix} has ${JSON.stringify(after)}, not ${JSON.stringify(before)}`);
    return `All ${deleted} keys are back with their values, in the running cluster.`;
  },
};
