// @ts-check
// Finds the Node that our code needs: the one that runs, one on the PATH, or one from conda-forge in the cache folder.
import { spawn, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, renameSync, rmSync } from 'node:fs';
import { constants } from 'node:os';
import { join } from 'node:path';
import { cacheFolder, versions } from '../build/catalog.mjs';
import { condaCommand, micromamba } from '../build/conda.mjs';
import { onPath } from './path.mjs';
import { orRefuse, Refusal } from './refusal.mjs';

/**
 * The oldest Node is the one that `findNode` downloads.
 * @param {string} version as `node --version` says it
 */
function isNewEnough(version) {
  const [major = 0, minor = 0] = version.slice(1).split('.').map(Number);
  return major > 26 || (major === 26 && minor >= 10);
}

/** The path of the program. Throws a Refusal that says how to get it. */
export function findNode(running = process.version) {
  if (isNewEnough(running)) return process.execPath;
  return onPath('node').find((node) => isNewEnough(versionOf(node))) ?? nodeOfConda(versions.prebuilt.nodejs);
}

/** @param {string} node */
function versionOf(node) {
  return spawnSync(node, ['--version'], { encoding: 'utf8' }).stdout ?? '';
}

const nodeTooOldMessage = `Node 26.10 or newer is needed, this is ${process.version}: install it from https://nodejs.org/en/download`;

/** @param {string} version */
const folderOf = (version) => join(cacheFolder(), 'node', version);

/** @param {string} version */
function nodeOfConda(version) {
  if (!existsSync(folderOf(version))) download(version);
  return join(folderOf(version), 'bin/node');
}

/** @param {string} version */
function download(version) {
  if (micromamba() === undefined)
    throw new Refusal(`${nodeTooOldMessage}, or install micromamba, and this command downloads it`);
  const folder = folderOf(version);
  console.error(`downloading Node ${version} from conda-forge into ${folder}`);
  const work = `${folder}.${process.pid}.tmp`;
  try {
    mkdirSync(work, { recursive: true });
    const [program, ...args] = condaCommand(work, ['--relocate-prefix', folder, `nodejs=${version}`]);
    const { status, stderr, error } = spawnSync(program, args, {
      stdio: ['ignore', 'ignore', 'pipe'],
      encoding: 'utf8',
    });
    if (status !== 0) throw error ?? new Error(stderr.trim());
    renameSync(join(work, 'made'), folder);
  } catch (error) {
    // Another run was faster.
    if (existsSync(folder)) return;
    throw new Refusal(
      `${error instanceof Error ? error.message : String(error)}\nThe download failed. ${nodeTooOldMessage}`,
    );
  } finally {
    if (existsSync(work)) rmSync(work, { recursive: true });
  }
}

/**
 * Runs that Node in the foreground, and passes signals on.
 * @param {readonly string[]} args
 * @returns {Promise<number>} the exit code
 */
export function runNode(args) {
  // The type stripping that runs our sources is stable, other things we use still warn.
  const child = spawn(findNode(), ['--disable-warning=ExperimentalWarning', ...args], { stdio: 'inherit' });
  process.once('exit', () => child.kill());
  for (const signal of /** @type {const} */ (['SIGTERM', 'SIGHUP'])) process.on(signal, () => child.kill(signal));
  // A terminal sends this one to both of us; sent twice it would look like a user who lost patience.
  process.on('SIGINT', () => process.stdin.isTTY || child.kill('SIGINT'));
  return new Promise((resolve, reject) => {
    child.once('error', reject);
    child.once('exit', (code, signal) => resolve(code ?? 128 + constants.signals[signal ?? 'SIGKILL']));
  });
}

/**
 * Returns if this process has a Node that is new enough, and the flags. Otherwise its program runs again with both, and
 * this process ends.
 * @param {readonly string[]} flags
 */
export async function rerunWithNewNode(flags = []) {
  if (isNewEnough(process.version) && flags.every((flag) => process.execArgv.includes(flag))) return;
  process.exit(await orRefuse(() => runNode([...process.execArgv, ...flags, ...process.argv.slice(1)])));
}
