/**
 * The recipe of docs/disaster-recovery.md: somebody overwrites and deletes all backups in a locked bucket, and rclone
 * brings them back.
 *
 * @level full
 * @needs apt
 * @builds etcd-3.6, versitygw
 */
import { execFile } from 'node:child_process';
import { mkdtemp, readdir, readFile, utimes } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { S3 } from '@aws-sdk/client-s3';
import { expect, test } from '@jest/globals';
import { debianPrograms } from '../../../tools/build/debian.ts';
import { realEtcd } from '../../support/environments/etcd.ts';
import { allKeys } from '../../support/environments/gateway.ts';
import { ManualHistory, restoreAsPod } from '../../support/environments/manual-history.ts';
import { s3At, s3Keys } from '../../support/environments/s3.ts';
import { openStoreWith, startServer, storeProgram } from '../../support/environments/store.ts';

const Bucket = 'etcd-backups';
const { accessKeyID, secretAccessKey } = s3Keys;
const fromBackup = { replay: { target: 'Newest', fromBackup: { intervalMs: 2_000 } } } as const;

async function createLockedBucket(endpoint: string): Promise<S3> {
  const s3 = new S3({
    endpoint,
    region: 'us-east-1',
    forcePathStyle: true,
    credentials: { accessKeyId: accessKeyID, secretAccessKey },
  });
  await s3.createBucket({ Bucket, ObjectLockEnabledForBucket: true });
  const Rule = { DefaultRetention: { Mode: 'COMPLIANCE', Days: 14 } } as const;
  await s3.putObjectLockConfiguration({ Bucket, ObjectLockConfiguration: { ObjectLockEnabled: 'Enabled', Rule } });
  return s3;
}

async function destroyAll(s3: S3): Promise<void> {
  for (const { Key, VersionId } of (await s3.listObjectVersions({ Bucket })).Versions ?? []) {
    await expect(s3.deleteObject({ Bucket, Key, VersionId })).rejects.toThrow(/lock|WORM|denied/i);
    await s3.putObject({ Bucket, Key, Body: 'ransom' });
    await s3.deleteObject({ Bucket, Key });
  }
}

/** S3 keeps the time at which a version was uploaded. versitygw gives it the time at which it was replaced. */
async function backdateUploads(versions: string, time: Date): Promise<void> {
  for (const entry of await readdir(versions, { recursive: true, withFileTypes: true })) {
    const path = join(entry.parentPath, entry.name);
    if (entry.isFile() && (await readFile(path, 'utf8')) !== 'ransom') await utimes(path, time, time);
  }
}

async function runDocumentedCopy(endpoint: string, time: number): Promise<void> {
  const [command = ''] = /^rclone copy .*/m.exec(await readFile('docs/disaster-recovery.md', 'utf8')) ?? [];
  const remote = {
    TYPE: 's3',
    PROVIDER: 'Other',
    ENDPOINT: endpoint,
    ACCESS_KEY_ID: accessKeyID,
    SECRET_ACCESS_KEY: secretAccessKey,
  };
  const variables = Object.entries(remote).map(([name, value]) => [`RCLONE_CONFIG_STORE_${name}`, value]);
  const env = {
    ...Object.fromEntries(variables),
    PATH: await debianPrograms('rclone'),
    BEFORE: new Date(time).toISOString(),
  };
  await promisify(execFile)('/bin/sh', ['-c', command], { env });
}

test('backups in a locked bucket survive stolen credentials', async () => {
  await using stack = new AsyncDisposableStack();
  const env = stack.adopt(await realEtcd('3.6'), (each) => each.close());
  const program = [await storeProgram('versitygw'), '--access', accessKeyID, '--secret', secretAccessKey, '--quiet'];
  const versions = await mkdtemp(join(env.folder, 'versions-'));
  const server = await startServer((port, folder) => [
    ...program,
    '--port',
    `127.0.0.1:${port}`,
    'posix',
    '--versioning-dir',
    versions,
    folder,
  ]);
  stack.defer(server.close);
  const endpoint = `http://127.0.0.1:${server.port}`;
  const s3 = await createLockedBucket(endpoint);
  const store = await openStoreWith(s3At(endpoint, { bucket: Bucket }), s3Keys);
  const source = new ManualHistory(env, 'source');
  await source.start();
  await source.snapshot();
  await source.put('after the snapshot');
  await source.flushSegment();
  for (const [name, bytes] of source.store.objects) await store.write(name, bytes);

  await destroyAll(s3);
  await backdateUploads(versions, new Date(Date.now() - 7_200_000));
  await expect(restoreAsPod(env, '3.6', store, fromBackup)).rejects.toMatchObject({ reason: 'NoBackup' });

  await runDocumentedCopy(endpoint, Date.now() - 3_600_000);
  const recovered = await openStoreWith(s3At(endpoint, { bucket: 'etcd-recovered' }), s3Keys);
  const { place } = await restoreAsPod(env, '3.6', recovered, fromBackup);
  expect(await allKeys(place)).toEqual(await allKeys(source.place));
});
