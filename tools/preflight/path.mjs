// @ts-check
// Finds programs on the PATH.
import { accessSync, constants } from 'node:fs';
import { delimiter, join } from 'node:path';

/**
 * All programs of this name, in the order of the PATH.
 * @param {string} name
 */
export function onPath(name) {
  const folders = (process.env['PATH'] ?? '').split(delimiter).filter((folder) => folder !== '');
  return folders.map((folder) => join(folder, name)).filter(isExecutable);
}

/** @param {string} path */
export function isExecutable(path) {
  try {
    accessSync(path, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}
