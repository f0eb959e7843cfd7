// Times fdatasync on the disk that all local nodes share, to tell a pause of that disk from a pause of etcd.
import { open, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Span } from '../../../test/support/e2e/client-impact.ts';
import { cacheFolder } from '../../build/catalog.mjs';

const intervalMs = 50;

/**
 * Appends a page to a file of its own and syncs it, as etcd does with its WAL, until aborted. Resolves to each sync.
 */
export async function probeDisk(signal: AbortSignal): Promise<readonly Span[]> {
  const path = join(cacheFolder(), `disk-probe-${process.pid}`);
  await using file = await open(path, 'a');
  await rm(path);
  const syncs: Span[] = [];
  for (; !signal.aborted; await sleep(intervalMs)) {
    const from = Date.now();
    await file.write(Buffer.alloc(4096));
    await file.datasync();
    syncs.push({ from, to: Date.now() });
  }
  return syncs;
}
