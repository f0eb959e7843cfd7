// Creates files and folders on a volume, so that they survive a power cut, and so that an agent with another user can use them.
import { chmod, chown, mkdir, open, stat, unlink } from 'node:fs/promises';
import { constants } from 'node:os';
import { dirname } from 'node:path';

const unknownCall = ['ENOTSUP', 'ENOSYS', 'EINVAL'];

/** The error codes with which file systems reject an operation that they do not support. */
export const unsupported: readonly string[] = [...unknownCall, 'EPERM', 'EACCES'];

/** Errors of network shares, for which Node has neither a code nor a message. */
const ofShares = { EDQUOT: 'disk quota exceeded', ESTALE: 'stale file handle' } as const;

const shareErrorIn = (error: unknown) =>
  Object.entries(ofShares).find(([name]) => -Object(constants.errno)[name] === Object(error).errno);

export const codeOf = (error: unknown): string => shareErrorIn(error)?.[0] ?? String(Object(error).code);

/** The start of the message, such as `ENOSPC: no space left on device`. The rest has paths that only the Pod knows. */
export const fileErrorWords = (error: unknown): string | undefined =>
  shareErrorIn(error)?.join(': ') ?? String(Object(error).message).split(', ')[0];

/** For `catch`: errors with these codes become the value. */
export const ifCode =
  <T>(codes: readonly string[], value: T) =>
  (error: unknown): T => {
    if (codes.includes(codeOf(error))) return value;
    throw error;
  };

/** Creates a folder and its parents below the root. Never the root itself: a missing root is a volume that is not mounted. */
export async function createFolders(root: string, folder: string): Promise<void> {
  if (folder === root) return;
  await createFolders(root, dirname(folder));
  const around = await stat(dirname(folder));
  // The bits setgid and sticky are passed on.
  const mode = 0o770 | (around.mode & 0o3000);
  const isNew = await mkdir(folder, mode).then(() => true, ifCode(['EEXIST'], false));
  if (isNew) await share(folder, around.gid, mode);
}

/** Writes and syncs a new file. Throws EEXIST if the name is taken. After any other error, the file is gone. */
export async function createFile(path: string, body: AsyncIterable<Uint8Array>): Promise<void> {
  const around = await stat(dirname(path));
  // Not world-readable, even in a folder that is: a snapshot has all secrets of its cluster.
  const mode = 0o640;
  const created = await open(path, 'wx', mode);
  try {
    await using file = created;
    await share(path, around.gid, mode);
    await file.writeFile(body);
    // A share can send the data only now, so a refusal means that it does not have it.
    await file.sync().catch(ifCode(unknownCall, undefined));
  } catch (error) {
    await unlink(path).catch(() => undefined);
    throw error;
  }
}

/** Sets the group, and the mode bits that the umask has removed. Ignores errors: many shares have one owner and mode for all files, and refuse both calls. */
async function share(path: string, group: number, mode: number): Promise<void> {
  await chown(path, -1, group).catch(() => undefined);
  await chmod(path, mode).catch(() => undefined);
}

/** Syncs a folder, where that is supported. Shares that can't do it write its names at once. */
export const syncFolder = (path: string): Promise<void> => sync(path).catch(ifCode(unsupported, undefined));

/** After this, the content of a file, or the names in a folder, survive a power cut. */
export async function sync(path: string): Promise<void> {
  await using opened = await open(path);
  await opened.sync();
}
