// A folder of a volume. An object is written under another name first, and gets its own name when all of it is on the disk.
import { randomUUID } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { access, link, mkdir, open, readdir, stat, unlink } from 'node:fs/promises';
import { dirname, join, relative } from 'node:path';
import { types } from 'node:util';
import type { StoreCode } from '../errors.ts';
import type { Client } from './client.ts';
import type { Failure } from './failures.ts';
import type { StoredObject } from './store.ts';

/** The end of the names of unfinished objects. */
const unfinished = '.part';

export function volumeStore(root: string): Client {
  const pathOf = (name: string): string => join(root, name);
  return {
    failureOf,
    secrets: [],
    isLocal: true,
    async write(name, body) {
      const path = pathOf(name);
      // A folder that is not there is a volume that is not mounted.
      await access(root);
      await mkdir(dirname(path), { recursive: true, mode: 0o750 });
      const part = `${path}.${randomUUID()}${unfinished}`;
      try {
        await writeAndSync(part, body);
        // Unlike a rename, a link never replaces a file.
        await link(part, path);
      } finally {
        await unlink(part).catch(ifMissing(undefined));
      }
      await syncFolders(root, dirname(path));
    },
    async read(name, start) {
      const { size } = await stat(pathOf(name));
      return {
        start,
        size,
        version: undefined,
        body: createReadStream(pathOf(name), { start, highWaterMark: 1 << 18 }),
      };
    },
    async list(prefix) {
      const names = (await namesOf(root, prefix)).filter((name) => !name.endsWith(unfinished)).sort();
      const objects = await Promise.all(
        names.map(async (name): Promise<readonly StoredObject[]> => {
          // Another agent has deleted it meanwhile.
          const found = await stat(pathOf(name)).catch(ifMissing(undefined));
          return found === undefined ? [] : [{ name, size: found.size }];
        }),
      );
      return objects.flat();
    },
    async delete(name) {
      const path = pathOf(name);
      await access(root);
      await unlink(path).catch(ifMissing(undefined));
      // The caller deletes the manifest before the data. After a power cut the manifest must not be back.
      await sync(dirname(path)).catch(ifMissing(undefined));
    },
    async clean(prefix) {
      const names = (await namesOf(root, prefix)).filter((name) => name.endsWith(unfinished));
      await Promise.all(names.map((name) => unlink(pathOf(name)).catch(ifMissing(undefined))));
    },
  };
}

function failureOf(error: unknown): Failure {
  const name = codeOf(error);
  // `ENOSPC: no space left on device, write`: what follows has paths that only the Pod knows.
  const words = String(Object(error).message).split(', ')[0];
  return name === 'ENOENT' ? { words, status: 404 } : { words, code: codes[name] ?? 'Unreachable' };
}

/** All others are of a volume that has a fault, such as EIO and ESTALE. */
const codes: Readonly<Record<string, StoreCode>> = {
  EEXIST: 'Exists',
  EACCES: 'Refused',
  EPERM: 'Refused',
  EROFS: 'Refused',
  ENOSPC: 'Refused',
  EDQUOT: 'Refused',
};

const codeOf = (error: unknown): string =>
  types.isNativeError(error) && 'code' in error && typeof error.code === 'string' ? error.code : '';

const ifMissing =
  <T>(value: T) =>
  (error: unknown): T => {
    if (codeOf(error) === 'ENOENT') return value;
    throw error;
  };

async function writeAndSync(path: string, body: AsyncIterable<Uint8Array>): Promise<void> {
  await using file = await open(path, 'wx', 0o640);
  await file.writeFile(body);
  await file.sync();
}

/** A new folder is durable only when the folder around it is synced. */
async function syncFolders(root: string, folder: string): Promise<void> {
  await sync(folder);
  if (folder !== root) await syncFolders(root, dirname(folder));
}

/** After this, the content of a file, or the names in a folder, survive a power cut. */
export async function sync(path: string): Promise<void> {
  await using opened = await open(path);
  await opened.sync();
}

/** Reads only the folder that the prefix names: the agent can't read all folders in the root of a volume. */
async function namesOf(root: string, prefix: string): Promise<readonly string[]> {
  await access(root);
  const folder = join(root, prefix.slice(0, prefix.lastIndexOf('/') + 1));
  const entries = await readdir(folder, { recursive: true, withFileTypes: true }).catch(ifMissing([]));
  return entries
    .filter((entry) => entry.isFile())
    .map((entry) => relative(root, join(entry.parentPath, entry.name)))
    .filter((name) => name.startsWith(prefix));
}
