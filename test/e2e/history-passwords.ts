// Members ask for no certificate, so recorder, agents and operator log in with a password. The cluster goes back to a moment all the same.
import { applyCluster, waitUntilSettled } from '../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../support/e2e/failures.ts';
import { etcdctlAsAdmin, waitForBackedUp, putAsAdmin, restoreInPlace, secureSpec } from '../support/e2e/histories.ts';
import { createSecret } from '../support/e2e/s3.ts';
import type { Scenario } from '../support/e2e/scenario.ts';
import { createBackupClaim, volumeDestination as destination } from '../support/e2e/snapshots.ts';

const tls = { client: { mode: 'Require', requireCertificate: false }, peer: { mode: 'Require' } } as const;

export const historyPasswords: Scenario = {
  name: 'history-passwords',
  level: 'full',
  lane: 'calm',
  run: async (trial) => {
    await Promise.all([createBackupClaim(trial), createSecret(trial, 'login', { password: 'the-password' })]);
    await applyCluster(trial, 'etcd', { ...secureSpec, tls, backup: { destination, history: {} } });
    await waitUntilSettled(trial, 'etcd');
    await waitForBackedUp(trial, 'True HistoryOnTime');
    const revision = Number(await putAsAdmin(trial, 'key', 'wanted'));
    await putAsAdmin(trial, 'key', 'too-late');
    const location = { destination, cluster: { namespace: trial.namespace, name: 'etcd' } };
    await restoreInPlace(trial, { source: 'Location', location, target: 'Revision', revision });
    await waitUntilSettled(trial, 'etcd');
    const value = await etcdctlAsAdmin(trial, 'etcd', 'get', 'key', '--print-value-only');
    assertInvariant(value === 'wanted', `the key has "${value}"`);
    await waitForBackedUp(trial, 'True HistoryOnTime', Date.now());
  },
};
