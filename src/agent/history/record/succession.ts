// The recorder of a cluster from which another one has taken over. Only it has the credentials and the volume of the store, so it leaves the
// file about the takeover. Whenever it finds that file, it stops the writes of its cluster.
// Danger avoided: the old cluster comes back, for example from a backup of its volumes, and accepts writes beside the new one.
import type { Successor } from '../../../crd/helpers/replacement.ts';
import { keepFence } from '../fence.ts';
import type { Source } from '../follow/source.ts';
import type { RecordTask } from '../../protocol/record-task.ts';
import { readSuccessor, writeSuccessor } from '../replaced.ts';
import type { Shelf } from '../shelf.ts';
import type { Troubles } from './troubles.ts';

/** Writes and polls replaced.json, and fences the recorded cluster while that file names a successor. */
export class Succession {
  /** The cluster that has taken over, as the store says. */
  found: Successor | undefined;
  readonly #shelf: Shelf;
  readonly #clusterID: string;
  #toWrite: Successor | undefined;
  #due = Promise.withResolvers<void>();

  constructor(shelf: Shelf, { cluster, replacedBy }: RecordTask) {
    this.#shelf = shelf;
    this.#clusterID = cluster.id;
    this.#toWrite = replacedBy;
  }

  async look(): Promise<void> {
    this.found = await readSuccessor(this.#shelf, this.#clusterID, this.found);
  }

  /** Triggers a poll, without waiting for it. Called after each upload and each list. */
  lookSoon(): void {
    this.#due.resolve();
  }

  /** Keeps the file and the fence up to date, until the recorder ends. */
  async keep(source: Source, troubles: Troubles): Promise<void> {
    for (;;) {
      this.#due = Promise.withResolvers();
      await troubles.outlast('marking', () => this.#mark());
      await troubles.outlast('fencing', () => this.#fence(source));
      await this.#due.promise;
    }
  }

  async #mark(): Promise<void> {
    if (this.#toWrite === undefined) return this.look();
    await writeSuccessor(this.#shelf, this.#clusterID, this.#toWrite);
    [this.found, this.#toWrite] = [this.#toWrite, undefined];
  }

  /** Fences the cluster if it has a successor. Each attempt reads the file again: a person can have deleted it while no member ran. */
  async #fence(source: Source): Promise<void> {
    if (this.found !== undefined) await this.look();
    if (this.found === undefined) return;
    using line = await source.connect();
    await keepFence(line, this.found.clusterID);
  }
}
