// A cluster with TLS, users and encryption is restored to a moment under writes, and compared with the original, which
// still runs.
import { generateX25519Identity, identityToRecipient } from 'age-encryption';
import { applyCluster, waitUntilSettled, untilCluster } from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import {
  etcdctlAsAdmin,
  readLeasesAndAuth,
  changeByHand,
  hashOf,
  adminUserFlag,
  restoreInPlace,
  secureSpec,
} from '../../support/e2e/histories.ts';
import { expectNoSecretLeaks } from '../../support/e2e/secret-leaks.ts';
import { createSecret } from '../../support/e2e/s3.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { waitForSnapshot, createBackupClaim, expectAllWrites, createSnapshot } from '../../support/e2e/snapshots.ts';
import { startWriter, type Writer } from '../../support/e2e/writer.ts';

const destination = { type: 'VolumeClaim', volumeClaim: { claimName: 'backups' } } as const;
const fromStore = { source: 'Location', decryptionSecret: 'identity' } as const;

export const historyRestore: Scenario = {
  name: 'history-restore',
  level: 'full',
  group: 'namespace',
  run: async (run) => {
    const identity = await generateX25519Identity();
    await createSecret(run, 'identity', { 'key.txt': identity });
    await Promise.all([createBackupClaim(run), createSecret(run, 'login', { password: 'the-password' })]);
    const encryption = { recipients: [await identityToRecipient(identity)] };
    const backup = { destination, encryption, history: { interval: '1s' } };
    await applyCluster(run, 'etcd', { ...secureSpec, backup });
    await waitUntilSettled(run, 'etcd');
    const writer = await startWriter(run, 'etcd');
    await untilCluster(run, 'etcd', 'to have a history', ({ status }) =>
      status?.backup?.from === undefined ? { seen: 'no status.backup.from' } : { is: true },
    );
    await toTheMiddle(run, writer);
    await fromPlainFile(run, writer);
    await newestInPlace(run, writer);
    await expectNoSecretLeaks(run);
  },
};

async function toTheMiddle(run: ScenarioRun, writer: Writer): Promise<void> {
  const lease = await changeByHand(run);
  const written = await writer.acknowledged();
  const then = await readLeasesAndAuth(run, 'etcd');
  await writer.waitForWrites(100);
  const time = new Date().toISOString();
  await writer.waitForWrites(20);
  for (const mistake of [`lease revoke ${lease}`, 'user delete by-hand'])
    await etcdctlAsAdmin(run, 'etcd', ...mistake.split(' '));

  const location = { destination, cluster: { namespace: run.namespace, name: 'etcd' } };
  const restore = { ...fromStore, location, target: 'Time', time, revisionJump: 0 } as const;
  await applyCluster(run, 'middle', { ...secureSpec, bootstrap: { restore } });
  const { reached } = (await waitUntilSettled(run, 'middle')).status?.bootstrap ?? {};
  run.logProgress(`middle: reached ${JSON.stringify(reached)}`);
  const original = await hashOf(run, 'etcd', reached?.revision);
  const restored = await hashOf(run, 'middle');
  assertInvariant(original === restored, `the restored cluster has the hash ${restored} instead of ${original}`);
  const now = await readLeasesAndAuth(run, 'middle');
  assertInvariant(now === then, `leases, users or roles differ: ${now}\ninstead of ${then}`);
  await expectAllWrites(run, 'middle', written, adminUserFlag);
}

/** The data of a snapshot is what `etcdctl snapshot save` writes, compressed and encrypted. */
async function fromPlainFile(run: ScenarioRun, writer: Writer): Promise<void> {
  const written = await writer.acknowledged();
  await createSnapshot(run, 'first');
  const file = (await waitForSnapshot(run, 'first')).status?.location?.manifest?.replace(/json$/, 'db.zst.age') ?? '';
  const restore = { ...fromStore, location: { destination, file } };
  await applyCluster(run, 'plain', { ...secureSpec, bootstrap: { restore } });
  await waitUntilSettled(run, 'plain');
  await expectAllWrites(run, 'plain', written, adminUserFlag);
}

/** The writer goes on through the restore. */
async function newestInPlace(run: ScenarioRun, writer: Writer): Promise<void> {
  await restoreInPlace(run, {
    source: 'Snapshot',
    snapshotName: 'first',
    decryptionSecret: 'identity',
    target: 'Newest',
  });
  await writer.waitForWrites(20);
  await writer.verify(1);
}
