// @ts-check
// Installs the npm packages of the lockfile when node_modules holds something else. npm writes its own lockfile into
// node_modules last of all, and the two are compared: so a second run costs nothing, and repairs an interrupted one.
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { checkout } from '../build/catalog.mjs';
import { Refusal } from './refusal.mjs';

/**
 * The parts that are used of npm's lockfile and of its note.
 * @typedef {{ packages?: Record<string, { version?: string, optional?: boolean }> }} Lockfile
 */

/**
 * Overrides the options that an npm which started us passes on, such as those of `npm install --global` or
 * `npm pack --dry-run`.
 */
const localInstallFlags = ['--no-global', '--location=project', '--no-dry-run', '--include=dev'];

export function installModules() {
  if (modulesInstalled()) return;
  console.error('installing the npm packages of package-lock.json');
  const [program, ...first] = npmCommand();
  // No package needs its install script, so none gets to run one.
  const { status, error } = spawnSync(
    program,
    [...first, 'ci', '--ignore-scripts', '--loglevel=error', ...localInstallFlags],
    {
      cwd: checkout,
      stdio: ['ignore', 2, 2],
    },
  );
  if (status !== 0) {
    throw new Refusal(`could not install the npm packages (${error?.message ?? `exit code ${status}`}): \`npm ci\``);
  }
}

/**
 * The npm that started us, on the Node that it came with.
 * @returns {[string, ...string[]]}
 */
export function npmCommand() {
  const { npm_execpath: npm, npm_node_execpath: node } = process.env;
  return npm !== undefined && node !== undefined ? [node, npm] : ['npm'];
}

export function modulesInstalled() {
  const lockfile = readLockfile('package-lock.json');
  return lockfile !== undefined && isInstalled(lockfile, readLockfile('node_modules/.package-lock.json'));
}

/**
 * @param {Lockfile} wanted package-lock.json
 * @param {Lockfile | undefined} installed npm's own note in node_modules
 */
export function isInstalled(wanted, installed) {
  if (installed === undefined) return false;
  const present = installed.packages ?? {};
  const paths = new Set([...Object.keys(wanted.packages ?? {}), ...Object.keys(present)]);
  paths.delete('');
  return [...paths].every((path) => {
    const want = wanted.packages?.[path];
    const have = present[path];
    // Optional packages are those of other processors.
    return want !== undefined && (have === undefined ? want.optional === true : have.version === want.version);
  });
}

/**
 * @param {string} path
 * @returns {Lockfile | undefined}
 */
function readLockfile(path) {
  const file = join(checkout, path);
  return existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : undefined;
}
