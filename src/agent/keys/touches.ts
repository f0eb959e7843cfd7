// Learns which keys somebody has written or deleted since the preview. A deleted key has no revision that a transaction could compare.
// Danger avoided: a client deletes a key on purpose after the preview, and the restore brings it back.
import type { WatchResponse } from '../../etcd/gen/stream_pb.ts';
import { Failure } from '../failure.ts';
import type { Line } from '../history/follow/line.ts';
import { entriesOf } from '../history/reader.ts';
import { stretchesOf } from '../history/stretches.ts';
import { withinTime } from '../silence.ts';
import type { KeyRange } from './key-range.ts';
import type { RestoreKeysTask } from '../protocol/keys-task.ts';
import type { OldKeys } from './old-keys.ts';
import { ownListing, shelfOf, type KeysTools } from './own-history.ts';

export interface Site {
  readonly task: RestoreKeysTask;
  readonly tools: KeysTools;
  readonly range: KeyRange;
  readonly old: OldKeys;
  readonly line: Line;
}

const silenceMs = 60_000;

/** Marks the keys that were written or deleted since the preview, from a watch or from the history. */
export class Touches {
  readonly #site: Site;
  /** `old` knows all modifications up to this revision. */
  #heard: bigint;
  #watch: AsyncGenerator<WatchResponse> | undefined;

  constructor(site: Site, previewRevision: bigint) {
    this.#site = site;
    this.#heard = previewRevision;
  }

  /** Marks all keys that were modified up to this revision. Call it right after a linearizable read that had this revision. */
  async hearUpTo(revision: bigint): Promise<void> {
    if (revision < this.#heard)
      throw tooOld(`The cluster has only revision ${revision}, and the preview had ${this.#heard}`);
    while (this.#heard < revision) {
      this.#watch ??= await this.#open();
      if (this.#heard < revision) this.#hear((await this.#watch.next()).value);
    }
  }

  /** Marks the keys of the events. The watch has all keys, so each revision has an event. */
  #hear({ canceled, events, fragment }: WatchResponse): void {
    if (canceled) throw new Failure('KeysInterrupted', 'Etcd has ended the watch of the agent.');
    const { range, old } = this.#site;
    for (const { kv } of events) if (kv !== undefined && range.has(kv.key)) old.touch(kv.key);
    if (!fragment) this.#heard = events.at(-1)?.kv?.modRevision ?? this.#heard;
  }

  async #open(): Promise<AsyncGenerator<WatchResponse>> {
    const { line } = this.#site;
    if (await line.hasForgotten(this.#heard)) await this.#readHistory();
    if (await line.hasForgotten(this.#heard))
      throw tooOld(`Neither etcd nor the history has the writes after revision ${this.#heard}`);
    const silent = () => new Failure('KeysInterrupted', `Etcd sent nothing for ${silenceMs / 1000} s.`);
    return withinTime(line.watch(this.#heard + 1n), silenceMs, silent);
  }

  /** Reads modifications from the history instead: etcd keeps revisions for some minutes, and a person can think for longer. */
  async #readHistory(): Promise<void> {
    const { task, tools, range, old } = this.#site;
    const shelf = shelfOf(task, tools);
    const own = stretchesOf(await ownListing(shelf, task)).filter(({ part }) => part.clusterID === task.cluster.id);
    const stretch = own.findLast(({ timeline, after }) => timeline === own.at(-1)?.timeline && after <= this.#heard);
    if (stretch === undefined) return;
    const reading = { stretch, after: this.#heard, identities: tools.identities };
    for await (const entries of entriesOf(shelf, { ...reading, moment: { target: 'Newest' } })) {
      for (const { key } of entries.flatMap((entry) => range.changesIn(entry))) old.touch(key);
      this.#heard = entries.at(-1)?.revision ?? this.#heard;
    }
  }
}

const tooOld = (why: string): Failure =>
  new Failure('KeysHeldBack', `${why}. Delete this operation, and begin again with a new preview.`);
