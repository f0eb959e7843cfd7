// @ts-check
// How finished programs come from the channel conda-forge. Only the channel's name is given, so a mirror in the user's
// settings applies.
import { join } from 'node:path';
import { isExecutable, onPath } from '../preflight/path.mjs';

/**
 * The path of micromamba, if installed. Its installer makes it a function of the shell, and names the program in
 * MAMBA_EXE.
 */
export function micromamba() {
  return [...onPath('micromamba'), process.env['MAMBA_EXE'] ?? ''].find(isExecutable);
}

/** Whether builds take the programs of the channel. They were only tried on this platform. */
export function hasPrebuilt() {
  if (process.env['ETCD_OPERATOR_PREBUILT'] === 'false') return false;
  return process.platform === 'linux' && process.arch === 'x64' && micromamba() !== undefined;
}

/**
 * Installs into `work`/made. Downloads stay below `work`, so nothing is left when that folder goes.
 * @param {string} work
 * @param {readonly string[]} args packages, and more options
 * @returns {[string, ...string[]]}
 */
export function condaCommand(work, args) {
  const where = ['--root-prefix', join(work, 'downloads'), '--prefix', join(work, 'made')];
  const channel = ['--override-channels', '--channel', 'conda-forge'];
  return [micromamba() ?? 'micromamba', 'create', '--yes', ...where, ...channel, ...args];
}
