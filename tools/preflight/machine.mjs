// @ts-check
// Inspects the machine, refuses what it can't fix (before anything is installed or built) and installs missing Debian
// packages. needs.mjs decides what is needed, and has the messages.
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, readFileSync, statfsSync, statSync } from 'node:fs';
import { homedir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { cacheFolder, checkout } from '../build/catalog.mjs';
import { buildFolder } from '../build/recipe.mjs';
import { installPackages } from './apt.mjs';
import { modulesInstalled } from './modules.mjs';
import { debianPackagesFor, diskNeeds, isUsableGo, problems } from './needs.mjs';
import { onPath } from './path.mjs';
import { Refusal } from './refusal.mjs';

/**
 * Throws a Refusal if the machine lacks something. Changes nothing on it. Returns the step that installs the missing
 * Debian packages.
 * @param {import('./needs.mjs').Needs} needs
 * @param {import('../help.mjs').Command} command
 */
export function checkMachine(needs, command) {
  completePath();
  const machine = inspectMachine(needs);
  const found = problems(needs, machine, command);
  if (found.length > 0) throw new Refusal(found.join('\n'));
  return () => {
    if (needs.localCluster && machine.missingPackages.length > 0) installPackages(machine.missingPackages, isThere);
  };
}

/** What this machine offers to tests. Changes nothing on it. */
export function machineCapabilities() {
  completePath();
  const { platform, root, apt, goVersion, missingPackages } = inspectMachine({
    localCluster: false,
    kubectl: false,
    recipes: [],
  });
  return {
    linux: platform === 'linux',
    root,
    apt,
    go: isUsableGo(goVersion),
    nodes: apt || missingPackages.length === 0,
    ipv6: existsSync('/proc/sys/net/ipv6'),
    loop: hasLoopDevices(),
  };
}

/** Whether the kernel has loop devices, and XFS for them. A module suffices, because the first mount loads it. */
export function hasLoopDevices() {
  if (!existsSync('/dev/loop-control')) return false;
  const isLoaded = /\bxfs\b/.test(readFileSync('/proc/filesystems', 'utf8'));
  return isLoaded || spawnSync('modprobe', ['--dry-run', 'xfs']).status === 0;
}

/** Adds folders to the PATH: sudo drops /usr/local/go/bin, and sbin is missing for many users. */
function completePath() {
  const folders = [...(process.env['PATH'] ?? '').split(delimiter), '/usr/local/go/bin', '/usr/sbin', '/sbin'];
  process.env['PATH'] = [...new Set(folders)].join(delimiter);
}

/**
 * @param {import('./needs.mjs').Needs} needs
 * @returns {import('./needs.mjs').Machine}
 */
function inspectMachine(needs) {
  const [goVersion, goCache, goModules] = readGoEnv();
  const missing = needs.recipes.filter((recipe) => !existsSync(buildFolder(recipe, goVersion ?? '')));
  const disk = diskNeeds({ ...needs, recipes: missing }, modulesInstalled());
  return {
    platform: process.platform,
    root: process.getuid?.() === 0,
    apt: isThere('apt-get'),
    kubectl: isThere('kubectl'),
    goVersion,
    places: [
      diskSpaceOf(cacheFolder(), disk.cache),
      // About a fifth of what a build leaves are sources, the rest is compiled.
      diskSpaceOf(goCache ?? join(homedir(), '.cache/go-build'), disk.goCaches * 0.8),
      diskSpaceOf(goModules ?? join(homedir(), 'go/pkg/mod'), disk.goCaches * 0.2),
      diskSpaceOf(checkout, disk.checkout),
    ],
    missingPackages: debianPackagesFor(needs).filter(({ programs }) => !programs.every(isThere)),
  };
}

/** @returns {string[]} */
function readGoEnv() {
  try {
    const answer = execFileSync('go', ['env', 'GOVERSION', 'GOCACHE', 'GOMODCACHE'], { encoding: 'utf8' });
    return answer.trim().split('\n');
  } catch {
    return [];
  }
}

/**
 * The file system of a folder that may not be there yet.
 * @param {string} path
 * @param {number} neededGB
 * @returns {import('./needs.mjs').Place}
 */
function diskSpaceOf(path, neededGB) {
  let existing = path;
  while (!existsSync(existing)) existing = dirname(existing);
  const { bavail, bsize } = statfsSync(existing);
  return { path, device: statSync(existing).dev, freeGB: (bavail * bsize) / 1e9, neededGB };
}

/**
 * Whether a program is installed. A path is looked for as it is, a name on the PATH.
 * @param {string} program
 */
function isThere(program) {
  if (program.startsWith('/')) return existsSync(program);
  return onPath(program).length > 0;
}
