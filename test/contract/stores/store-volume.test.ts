/**
 * The contract of Store, kept by a folder.
 *
 * @level core
 */
import { mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { openStore } from '../../../src/stores/open.ts';
import type { StoreTestEnv } from '../../support/environments/store.ts';
import { storeContract } from './store.contract.ts';

async function folder(): Promise<StoreTestEnv> {
  const volume = await mkdtemp(join(tmpdir(), 'store-volume-'));
  const destination = { type: 'VolumeClaim', volumeClaim: { claimName: 'backups' } } as const;
  const close = () => rm(volume, { recursive: true, force: true });
  return { destination, missing: destination, credentials: {}, volume, cleans: true, close };
}

storeContract('a volume', folder);

test('a folder whose objects are deleted goes too, with its empty parents', async () => {
  const env = await folder();
  const { volume = '' } = env;
  const store = await openStore({ type: 'VolumeClaim' }, { volume, credentials: '', ca: '' });
  for (const name of ['a/b/c/gone', 'a/d/kept']) await store.write(name, Buffer.from('x'));
  await store.delete('a/b/c/gone');
  for (const prefix of ['a/b/c/', 'a/d/']) await store.clean(prefix);
  const left = await readdir(volume, { recursive: true });
  await env.close();
  expect(left.sort()).toEqual(['a', 'a/d', 'a/d/kept']);
});
