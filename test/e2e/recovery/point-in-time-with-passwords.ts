// Members ask for no certificate, so recorder, agents and operator log in with a password. The cluster goes back to a
// moment all the same.
import { applyCluster, waitUntilSettled } from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import {
  etcdctlAsAdmin,
  waitForBackedUp,
  putAsAdmin,
  restoreInPlace,
  secureSpec,
} from '../../support/e2e/histories.ts';
import { createSecret } from '../../support/e2e/s3.ts';
import type { Scenario } from '../../support/e2e/scenario.ts';
import { createBackupClaim, volumeDestination as destination } from '../../support/e2e/snapshots.ts';

const tls = { client: { mode: 'Require', requireCertificate: false }, peer: { mode: 'Require' } } as const;

export const historyPasswords: Scenario = {
  name: 'history-passwords',
  level: 'full',
  group: 'namespace',
  run: async (run) => {
    await Promise.all([createBackupClaim(run), createSecret(run, 'login', { password: 'the-password' })]);
    await applyCluster(run, 'etcd', { ...secureSpec, tls, backup: { destination, history: {} } });
    await waitUntilSettled(run, 'etcd');
    await waitForBackedUp(run, 'True HistoryOnTime');
    const revision = Number(await putAsAdmin(run, 'key', 'wanted'));
    await putAsAdmin(run, 'key', 'too-late');
    const location = { destination, cluster: { namespace: run.namespace, name: 'etcd' } };
    await restoreInPlace(run, { source: 'Location', location, target: 'Revision', revision });
    await waitUntilSettled(run, 'etcd');
    const value = await etcdctlAsAdmin(run, 'etcd', 'get', 'key', '--print-value-only');
    assertInvariant(value === 'wanted', `the key has "${value}"`);
    await waitForBackedUp(run, 'True HistoryOnTime', Date.now());
  },
};
