// Installs npm packages that only one task needs into the cache folder, as a folder of tools/ pins them.
import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { cp, mkdir, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { moveIntoCache, temporaryPath, touchAndPrune } from './cache.ts';
import { cacheFolder, checkout } from './catalog.mjs';

/**
 * Installs the npm packages that tools/NAME pins into the cache if they are missing, and resolves to their
 * node_modules. `platform`: another platform than this one, as Node.js names it.
 */
export async function pinnedPackages(
  name: 'azurite' | 'etcd3' | 'plugin' | 'site',
  platform?: { readonly os: string; readonly cpu: string },
): Promise<string> {
  const pinned = join(checkout, 'tools', name);
  const lockfile = await readFile(join(pinned, 'package-lock.json'));
  const key = createHash('sha256').update(lockfile).digest('hex').slice(0, 12);
  const { os, cpu } = platform ?? { os: process.platform, cpu: process.arch };
  const folder = join(cacheFolder(), 'npm', `${name}${platform === undefined ? '' : `-${os}-${cpu}`}-${key}`);
  if (!existsSync(folder)) await install(pinned, folder, [`--os=${os}`, `--cpu=${cpu}`]);
  await touchAndPrune(folder);
  return join(folder, 'node_modules');
}

/** Runs `npm ci` on a copy of a folder with a lockfile, and moves the result into the cache atomically. */
async function install(pinned: string, folder: string, options: readonly string[]): Promise<void> {
  const unfinished = temporaryPath(folder);
  try {
    await mkdir(unfinished, { recursive: true });
    await cp(pinned, unfinished, { recursive: true });
    const args = ['ci', '--ignore-scripts', '--loglevel=error', ...options];
    await promisify(execFile)('npm', args, { cwd: unfinished });
    await moveIntoCache(unfinished, folder);
  } finally {
    await rm(unfinished, { recursive: true, force: true });
  }
}
