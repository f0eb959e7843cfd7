// The recorder of a cluster from which another one has taken over. Only it has the credentials and the volume of the
// store, so it leaves the file about the takeover. Whenever it finds that file, it stops the writes of its cluster.
// Danger avoided: the old cluster comes back, for example from a backup of its volumes, and accepts writes beside the
// new one.
import type { Successor } from '../../../crd/helpers/replacement.ts';
import { keepFence } from '../fence.ts';
import type { SourceCluster } from '../follow/source.ts';
import type { RecordTask } from '../../protocol/record-task.ts';
import { readSuccessor, writeSuccessor } from '../replaced.ts';
import type { HistoryCatalog } from '../catalog.ts';
import type { RecorderErrors } from './recorder-errors.ts';

/**
 * Stops writes at the backed-up cluster while replaced.json in the backup store names another cluster that has taken
 * over. Also writes and polls that file.
 */
export class TakeoverGuard {
  /** The cluster that has taken over, as the store says. */
  successor: Successor | undefined;
  readonly #catalog: HistoryCatalog;
  readonly #clusterID: string;
  #toWrite: Successor | undefined;
  #due = Promise.withResolvers<void>();

  constructor(catalog: HistoryCatalog, { cluster, replacedBy }: RecordTask) {
    this.#catalog = catalog;
    this.#clusterID = cluster.id;
    this.#toWrite = replacedBy;
  }

  async poll(): Promise<void> {
    this.successor = await readSuccessor(this.#catalog, this.#clusterID, this.successor);
  }

  /** Triggers a poll, without waiting for it. Called after each upload and each list. */
  requestPoll(): void {
    this.#due.resolve();
  }

  /** Keeps the file and the fence up to date, until the recorder ends. */
  async run(source: SourceCluster, errors: RecorderErrors): Promise<void> {
    for (;;) {
      this.#due = Promise.withResolvers();
      await errors.retryUntilSuccess('marking', () => this.#syncReplacedFile());
      await errors.retryUntilSuccess('fencing', () => this.#fence(source));
      await this.#due.promise;
    }
  }

  async #syncReplacedFile(): Promise<void> {
    if (this.#toWrite === undefined) return this.poll();
    await writeSuccessor(this.#catalog, this.#clusterID, this.#toWrite);
    this.successor = this.#toWrite;
    this.#toWrite = undefined;
  }

  /**
   * Fences the cluster if it has a successor. Each attempt reads the file again: a person can have deleted it while no
   * member ran.
   */
  async #fence(source: SourceCluster): Promise<void> {
    if (this.successor !== undefined) await this.poll();
    if (this.successor === undefined) return;
    using connection = await source.connect();
    await keepFence(connection, this.successor.clusterID);
  }
}
