// Creates files and folders on a volume, so that they survive a power cut, and so that an agent with another user can
// use them.
import { chmod, chown, mkdir, open, stat, unlink } from 'node:fs/promises';
import { constants } from 'node:os';
import { dirname } from 'node:path';

/** The error codes with which a file system says that it does not implement a call. */
const notImplementedCodes = ['ENOTSUP', 'ENOSYS', 'EINVAL'];

/** The error codes with which file systems reject an operation that they do not support. */
export const unsupportedCodes: readonly string[] = [...notImplementedCodes, 'EPERM', 'EACCES'];

/** The messages for errors of network shares (EDQUOT, ESTALE), for which Node.js has neither a code nor a message. */
const networkShareErrors = { EDQUOT: 'disk quota exceeded', ESTALE: 'stale file handle' } as const;

/** The code and message for an errno of a network share that Node.js does not know. Undefined for other errors. */
const networkShareErrorOf = (error: unknown) =>
  Object.entries(networkShareErrors).find(([name]) => -Object(constants.errno)[name] === Object(error).errno);

/** The code of a file system error, such as ENOSPC, also for those of network shares. */
export const fileErrorCode = (error: unknown): string => networkShareErrorOf(error)?.[0] ?? String(Object(error).code);

/**
 * The start of a file system error's message, such as `ENOSPC: no space left on device`. The rest has paths that only
 * the Pod knows.
 */
export const fileErrorMessage = (error: unknown): string | undefined =>
  networkShareErrorOf(error)?.join(': ') ?? String(Object(error).message).split(', ')[0];

/**
 * Returns a `catch` handler that turns file system errors with these codes into a fallback value, and rethrows all
 * others.
 */
export const onErrorCode =
  <T>(codes: readonly string[], value: T) =>
  (error: unknown): T => {
    if (codes.includes(fileErrorCode(error))) return value;
    throw error;
  };

/**
 * Creates a folder and its parents below the root. Never the root itself: a missing root is a volume that is not
 * mounted.
 */
export async function createFolders(root: string, folder: string): Promise<void> {
  if (folder === root) return;
  await createFolders(root, dirname(folder));
  const around = await stat(dirname(folder));
  // The bits setgid and sticky are passed on.
  const mode = 0o770 | (around.mode & 0o3000);
  const isNew = await mkdir(folder, mode).then(() => true, onErrorCode(['EEXIST'], false));
  if (isNew) await setGroupAndMode(folder, around.gid, mode);
}

/** Writes and syncs a new file. Throws EEXIST if the name is taken. After any other error, the file is gone. */
export async function createFile(path: string, body: AsyncIterable<Uint8Array>): Promise<void> {
  const around = await stat(dirname(path));
  // Not world-readable, even in a folder that is: a snapshot has all secrets of its cluster.
  const mode = 0o640;
  const created = await open(path, 'wx', mode);
  try {
    await using file = created;
    await setGroupAndMode(path, around.gid, mode);
    await file.writeFile(body);
    // A share can send the data only now, so a refusal means that it does not have it.
    await file.sync().catch(onErrorCode(notImplementedCodes, undefined));
  } catch (error) {
    await unlink(path).catch(() => undefined);
    throw error;
  }
}

/**
 * Sets the group, and the mode bits that the umask has removed. Ignores errors: many shares have one owner and mode for
 * all files, and refuse both calls.
 */
async function setGroupAndMode(path: string, group: number, mode: number): Promise<void> {
  await chown(path, -1, group).catch(() => undefined);
  await chmod(path, mode).catch(() => undefined);
}

/** Syncs a folder, where that is supported. Shares that can't do it write its names at once. */
export const syncFolder = (path: string): Promise<void> =>
  fsyncPath(path).catch(onErrorCode(unsupportedCodes, undefined));

/** Calls fsync on a file or folder, so that its content, or the names in it, survive a power cut. */
export async function fsyncPath(path: string): Promise<void> {
  await using opened = await open(path);
  await opened.sync();
}
