import { randomUUID } from 'node:crypto';
import { open, rm, type FileHandle } from 'node:fs/promises';
import { join } from 'node:path';

/** Opens a file without a name, so that no copy of the values stays behind, however the process ends. */
export async function openTemporaryFile(folder: string): Promise<FileHandle> {
  const path = join(folder, `etcd-${randomUUID()}`);
  const file = await open(path, 'wx+', 0o600);
  await rm(path);
  return file;
}
