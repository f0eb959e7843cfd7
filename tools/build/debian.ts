// Programs of Debian packages that only some tests need. They are unpacked into the cache folder, so nothing is
// installed or started.
import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdir, readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { moveIntoCache, temporaryPath } from './cache.ts';
import { cacheFolder } from './catalog.mjs';

/** `execFile` as a promise: runs a program and resolves to its output. */
const run = promisify(execFile);

/** Downloads and unpacks a Debian package into the cache if it is missing. Resolves to its usr/bin folder. */
export async function debianPrograms(name: 'prometheus' | 'promtool' | 'lua5.4' | 'rclone'): Promise<string> {
  const folder = join(cacheFolder(), 'deb', name);
  if (!existsSync(folder)) await unpack([name], folder);
  return join(folder, 'usr/bin');
}

/** The path of promtool. It is in the package `prometheus` up to Debian 12 and Ubuntu 24.04, and later in its own. */
export async function debianPromtool(): Promise<string> {
  const included = join(await debianPrograms('prometheus'), 'promtool');
  return existsSync(included) ? included : join(await debianPrograms('promtool'), 'promtool');
}

/**
 * Unpacks these Debian packages, and the dependencies that this machine lacks, into the cache if they are missing.
 * Resolves to the root folder.
 */
export async function debianTree(names: readonly string[]): Promise<string> {
  const folder = join(cacheFolder(), 'deb', names.join('+'));
  if (existsSync(folder)) return folder;
  const plan = await aptGet(['install', '--simulate', '--reinstall', '--no-install-recommends', ...names]);
  await unpack(plan.match(/(?<=^Inst )\S+/gm) ?? [], folder);
  return folder;
}

/**
 * Runs apt-get. Retries once after `apt-get update`: package lists can be missing, or name files that the mirror no
 * longer has.
 */
async function aptGet(args: readonly string[], cwd?: string): Promise<string> {
  const attempt = async () => (await run('apt-get', ['-q', ...args], { cwd })).stdout;
  return attempt().catch(() => run('apt-get', ['-q', 'update']).then(attempt));
}

/** Downloads Debian packages and extracts them into the folder, which appears atomically. Installs nothing. */
async function unpack(names: readonly string[], folder: string): Promise<void> {
  const unfinished = temporaryPath(folder);
  try {
    await mkdir(unfinished, { recursive: true });
    await aptGet(['download', ...names], unfinished);
    for (const file of await readdir(unfinished)) {
      await run('dpkg-deb', ['--extract', file, '.'], { cwd: unfinished });
      await rm(join(unfinished, file));
    }
    await moveIntoCache(unfinished, folder);
  } finally {
    await rm(unfinished, { recursive: true, force: true });
  }
}
