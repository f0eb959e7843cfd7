// ID/replaced.json in a history: another cluster has taken over from the etcd cluster with this ID.
// Danger avoided: a damaged file, or one that was copied from another history, stops a healthy cluster.
import { replacementNote, successorIn, type Successor } from '../../crd/helpers/replacement.ts';
import { StoreError } from '../../errors.ts';
import { jsonIn } from '../../values/json.ts';
import { same } from '../../values/same.ts';
import { beginningOf } from '../formats/manifest.ts';
import { format } from './names.ts';
import { onePiece } from './segment.ts';
import type { Shelf } from './shelf.ts';

export const replacedFile = ({ folder }: Pick<Shelf, 'folder'>, clusterID: string): string =>
  `${folder}${clusterID}/replaced.json`;

/** The successor that replaced.json names. Undefined for all but a whole file about this very cluster. Pure. */
export function successorInFile(text: string, sourceID: string): Successor | undefined {
  const { format: its, clusterID: of, replacedBy } = Object(jsonIn(text));
  const { clusterID, name } = Object(replacedBy);
  if (its !== format || [of, clusterID, name].some((field) => typeof field !== 'string')) return undefined;
  return successorIn(replacementNote(of, { clusterID, name }), sourceID);
}

/** Reads which cluster has taken over from this one. `ifRefused`: the answer if the credentials cannot read. Throws only while the store is unreachable. */
export async function readSuccessor(
  shelf: Shelf,
  sourceID: string,
  ifRefused?: Successor,
): Promise<Successor | undefined> {
  try {
    return successorInFile(String(await beginningOf(shelf.store.read(replacedFile(shelf, sourceID)))), sourceID);
  } catch (error) {
    if (!(error instanceof StoreError) || error.code === 'Unreachable') throw error;
    return error.code === 'NotFound' ? undefined : ifRefused;
  }
}

/** Writes replaced.json, and replaces a file that says something else. */
export async function writeSuccessor(shelf: Shelf, sourceID: string, replacedBy: Successor): Promise<void> {
  const name = replacedFile(shelf, sourceID);
  const bytes = Buffer.from(`${JSON.stringify({ format, clusterID: sourceID, replacedBy }, undefined, 2)}\n`);
  const write = () => shelf.store.write(name, onePiece(bytes), bytes.length);
  try {
    await write();
  } catch (error) {
    if (!(error instanceof StoreError) || error.code !== 'Exists') throw error;
    if (same(await readSuccessor(shelf, sourceID, replacedBy), replacedBy)) return;
    await shelf.store.delete(name);
    await write();
  }
}
