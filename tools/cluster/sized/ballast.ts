// Fills a volume with a size.
import { appendFile, rm, stat, statfs } from 'node:fs/promises';
import { join } from 'node:path';

import { errorMessage } from '../../../src/errors.ts';
import { errorCodeOf, exec } from '../exec.ts';

/** The major number of loop devices, and the `f_type` of XFS. */
const loopMajor = 7;
const xfsMagic = 0x58465342;

const ballastIn = (folder: string): string => join(folder, 'ballast');

/** Allocates a file until `leaveBytes` or less are free. It writes no data, so the image stays sparse. */
export async function fillFileSystem(folder: string, leaveBytes = 0): Promise<void> {
  const { type, bsize } = await statfs(folder);
  const major = ((await stat(folder)).dev >> 8) & 0xfff;
  if (type !== xfsMagic || major !== loopMajor) throw new Error(`${folder} is not on a volume of the class sized`);
  const ballast = ballastIn(folder);
  await appendFile(ballast, '');
  // XFS keeps some of the free blocks for the metadata of an allocation, so the last ones take smaller steps.
  for (let limit = Infinity; ;) {
    const blocks = Math.min(limit, (await statfs(folder)).bavail - Math.floor(leaveBytes / bsize));
    if (blocks <= 0) return;
    if (!(await extend(ballast, blocks * bsize))) limit = Math.floor(blocks / 2);
  }
}

/** Syncs the deletion, or a power cut could undo it. Does nothing if the volume is gone. */
export async function removeBallast(folder: string): Promise<void> {
  try {
    await rm(ballastIn(folder));
  } catch (error) {
    if (errorCodeOf(error) === 'ENOENT') return;
    throw error;
  }
  await exec('sync', [folder]);
}

/** False if there is not enough space. */
async function extend(file: string, bytes: number): Promise<boolean> {
  const args = [`--offset=${(await stat(file)).size}`, `--length=${bytes}`, file];
  try {
    await exec('fallocate', args, { env: { ...process.env, LC_ALL: 'C' } });
    return true;
  } catch (error) {
    if (errorMessage(error).includes('No space left on device')) return false;
    throw error;
  }
}
