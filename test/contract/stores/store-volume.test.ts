/**
 * The contract of Store, kept by a folder.
 *
 * @level core
 */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { StoreTestEnv } from '../../support/environments/store.ts';
import { storeContract } from './store.contract.ts';

async function folder(): Promise<StoreTestEnv> {
  const volume = await mkdtemp(join(tmpdir(), 'store-volume-'));
  const destination = { type: 'VolumeClaim', volumeClaim: { claimName: 'backups' } } as const;
  const close = () => rm(volume, { recursive: true, force: true });
  return { destination, missing: destination, credentials: {}, volume, cleans: true, close };
}

storeContract('a volume', folder);
