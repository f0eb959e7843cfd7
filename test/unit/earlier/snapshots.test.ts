// Snapshots of format 1 still open. The agent of version 0.1.0 took them of a member with etcd 3.6.16.
import { createHash } from 'node:crypto';
import { mkdtempDisposable, readFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { fetchSnapshot } from '../../../src/agent/fetch-snapshot.ts';
import type { FetchTask } from '../../../src/agent/protocol/task.ts';
import { restorePaths } from '../../../src/etcd/restore.ts';
import { minors } from '../../../src/etcd/versions.ts';
import { openStore } from '../../../src/stores/open.ts';
import { releasedPath } from '../../support/released.ts';

const destination = { type: 'VolumeClaim', volumeClaim: { claimName: 'backups' } } as const;

test.each([
  ['a plain snapshot', { manifest: 'prod/etcd/plain_1a2b3c4d_20261218T030000Z.json' }, 'plain'],
  ['an encrypted snapshot', { manifest: 'prod/etcd/encrypted_1a2b3c4d_20261218T040000Z.json' }, 'encrypted'],
  ['the newest snapshot of a cluster', { cluster: { namespace: 'prod', name: 'etcd' } }, 'encrypted'],
])('%s gives its whole database', async (_, which, name) => {
  await using volume = await mkdtempDisposable(join(tmpdir(), 'earlier-'));
  const task: FetchTask = {
    kind: 'Fetch',
    destination,
    ...which,
    version: minors['3.6'].newest,
    quota: 1 << 30,
    acceptsAuth: false,
    folder: join(volume.path, 'restore'),
    dataDir: join(volume.path, 'data'),
  };
  const answer = await fetchSnapshot(task, {
    store: await openStore(destination, { volume: releasedPath('snapshots/store', '0.1.0'), credentials: '', ca: '' }),
    identities: releasedPath('snapshots/identities', '0.1.0'),
    progress: () => undefined,
    stopping: new AbortController().signal,
  });
  expect(answer).toMatchObject({ ok: true, manifest: { snapshot: { name } } });
  const file = await readFile(restorePaths(task.folder).snapshot);
  expect(file.includes(`written before the ${name} snapshot`)).toBe(true);
  // Etcd ends a snapshot with its digest.
  expect(createHash('sha256').update(file.subarray(0, -32)).digest()).toEqual(file.subarray(-32));
});
