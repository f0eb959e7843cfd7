// Learns which keys somebody has written or deleted since the preview. A deleted key has no revision that a transaction
// could compare.
// Danger avoided: a client deletes a key on purpose after the preview, and the restore brings it back.
import { AgentError } from '../failure.ts';
import { revisionsPerResponse } from '../history/follow/backlog.ts';
import type { MemberConnection } from '../history/follow/member-connection.ts';
import type { Transaction } from '../history/follow/transactions.ts';
import type { HistoryEntryContent } from '../history/entry.ts';
import { readHistoryEntries } from '../history/reader.ts';
import { continuousRangesOf } from '../history/continuous-ranges.ts';
import { withIdleTimeout } from '../idle-timeout.ts';
import type { DeletedNamespace } from './deleted-namespace.ts';
import type { KeySelection } from './key-selection.ts';
import type { RestoreKeysTask } from '../protocol/keys-task.ts';
import type { HistoricalKeyStore } from './historical-keys.ts';
import { listOwnHistory, historyCatalogOf, type KeysTools } from './own-history.ts';

export interface KeyRestoreContext {
  readonly task: RestoreKeysTask;
  readonly tools: KeysTools;
  readonly selection: KeySelection;
  /** Only in the restore of a Kubernetes namespace. */
  readonly namespace?: DeletedNamespace;
  readonly old: HistoricalKeyStore;
  readonly connection: MemberConnection;
}

/** How long the watch for keys that were modified since a key restore's preview can send nothing. */
const watchIdleTimeoutMs = 60_000;

/**
 * Marks the keys that were written or deleted since the preview of a key restore, from a watch or from the continuous
 * backup.
 */
export class ModificationTracker {
  readonly #context: KeyRestoreContext;
  /** The `HistoricalKeyStore` knows all modifications up to this revision. */
  #trackedRevision: bigint;
  #watch: AsyncGenerator<readonly Transaction[]> | undefined;
  /** The revision of this agent's last write. It never returns to those keys, so they need no mark. */
  #ownRevision = 0n;

  constructor(context: KeyRestoreContext, previewRevision: bigint) {
    this.#context = context;
    this.#trackedRevision = previewRevision;
  }

  /** Records a write of this agent. As long as nobody else writes, no watch is needed. */
  trackOwnWrite(revision: bigint): void {
    this.#ownRevision = revision;
    if (this.#watch === undefined && revision === this.#trackedRevision + 1n) this.#trackedRevision = revision;
  }

  /**
   * Marks all keys that were modified up to this revision. Call it right after a linearizable read that had this
   * revision.
   */
  async trackUpTo(revision: bigint): Promise<void> {
    if (revision < this.#trackedRevision)
      throw stalePreviewError(
        `The cluster has only revision ${revision}, and the preview had ${this.#trackedRevision}`,
      );
    while (this.#trackedRevision < revision) {
      this.#watch ??= await this.#openWatch(revision);
      if (this.#trackedRevision < revision) this.#onTransactions((await this.#watch.next()).value);
    }
  }

  /** Marks the keys of these transactions. The watch covers all keys, so it sees each revision. */
  #onTransactions(transactions: readonly Transaction[]): void {
    for (const { revision, request } of transactions) {
      if (revision !== this.#ownRevision) this.#markKeys({ kind: 'Transaction', request });
      this.#trackedRevision = revision;
    }
  }

  #markKeys(entry: HistoryEntryContent): void {
    const { selection, old } = this.#context;
    for (const { key } of selection.changesIn(entry)) old.markModified(key);
  }

  async #openWatch(revision: bigint): Promise<AsyncGenerator<readonly Transaction[]>> {
    const { connection } = this.#context;
    // A watch with a long backlog stalls the writes of its member.
    const isFarBehind = revision - this.#trackedRevision > revisionsPerResponse;
    if (isFarBehind || (await connection.isCompacted(this.#trackedRevision))) await this.#readHistory();
    if (await connection.isCompacted(this.#trackedRevision))
      throw stalePreviewError(`Neither etcd nor the history has the writes after revision ${this.#trackedRevision}`);
    const silent = () => new AgentError('KeysInterrupted', `Etcd sent nothing for ${watchIdleTimeoutMs / 1000} s.`);
    return withIdleTimeout(connection.watch(this.#trackedRevision + 1n), watchIdleTimeoutMs, silent);
  }

  /**
   * Reads modifications from the history instead: etcd keeps revisions for some minutes, and a person can think for
   * longer.
   */
  async #readHistory(): Promise<void> {
    const { task, tools } = this.#context;
    const catalog = historyCatalogOf(task, tools);
    const own = continuousRangesOf(await listOwnHistory(catalog, task)).filter(
      ({ part }) => part.clusterID === task.cluster.id,
    );
    const range = own.findLast(
      ({ timeline, after }) => timeline === own.at(-1)?.timeline && after <= this.#trackedRevision,
    );
    if (range === undefined) return;
    const reading = { range, after: this.#trackedRevision, identities: tools.identities };
    for await (const entries of readHistoryEntries(catalog, { ...reading, target: { target: 'Newest' } })) {
      for (const entry of entries) this.#markKeys(entry);
      this.#trackedRevision = entries.at(-1)?.revision ?? this.#trackedRevision;
    }
  }
}

/** The error for a key restore that cannot tell what was written since its preview. */
const stalePreviewError = (why: string): AgentError =>
  new AgentError('KeysHeldBack', `${why}. Delete this operation, and begin again with a new preview.`);
