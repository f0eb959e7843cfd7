// Restores keys of a recovery target into the running cluster, or only previews what that would change. In batches: read, decide, write. An agent keeps
// nothing: the next one finds in the cluster what is done. Why like this: docs/decisions/0034-keys-from-a-history.md
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { Outcome } from '../../crd/schema/keys.ts';
import { EtcdError } from '../../errors.ts';
import type { Call } from '../../etcd/call.ts';
import type { Identity } from '../../etcd/credentials.ts';
import { fromHex } from '../../etcd/endpoint.ts';
import { withoutUndefined } from '../../values/without-undefined.ts';
import { emptyFolder } from '../restore/download.ts';
import { Failure, wordsOf } from '../failure.ts';
import { Source } from '../history/follow/source.ts';
import type { Answer } from '../protocol/task.ts';
import { KeyRange } from './key-range.ts';
import type { RestoreKeysTask } from '../protocol/keys-task.ts';
import { countKeys, endedLeases, limitIn, readKeys, writeKeys, type Write } from './live-keys.ts';
import { OldKeys, sizeOf, type OldKey } from './old-keys.ts';
import { Tally, verdictOn, type Verdict } from './outcome.ts';
import { readMoment, type KeysTools } from './own-history.ts';
import { whyNoRoom } from './room.ts';
import { Touches, type Site } from './touches.ts';

export interface RestoreKeysTools extends KeysTools {
  readonly identity: () => Promise<Identity>;
}

export async function restoreKeys(task: RestoreKeysTask, tools: RestoreKeysTools): Promise<Answer> {
  await emptyFolder(task.folder);
  const range = new KeyRange(task.keys);
  using old = new OldKeys(join(task.folder, 'keys'));
  await readMoment(task, range, old, tools);
  const { cluster, endpoints, shunned } = task;
  const settings = { clusterID: fromHex(cluster.id), endpoints, shunned: shunned.map(fromHex) };
  try {
    using line = await new Source({ ...settings, identity: tools.identity }).connect();
    return { ok: true, outcome: await new Comparison({ task, tools, range, old, line }).run() };
  } catch (error) {
    if (!(error instanceof EtcdError || Object(error).details !== undefined)) throw error;
    throw new Failure('KeysInterrupted', `A call to etcd has failed: ${wordsOf(error)}.`, { cause: error });
  }
}

/** One deadline for the read and the write of a batch. So an agent that was frozen does not write what it has decided long ago. */
const stepMs = 20_000;

/** How long to wait for a current database size. Etcd counts a write in it after 100 ms. */
const countedMs = 500;

type Judged = Write & Verdict;

/** Compares the keys of the recovery target with the running cluster, and writes them back unless this is a preview. */
export class Comparison {
  readonly #site: Site;
  readonly #touches: Touches | undefined;
  readonly #tally = new Tally();
  /** The batch size. The values that the cluster has now can be larger than the old ones, and must fit into the memory. */
  readonly #limits = { keys: 32, bytes: 2 ** 20 };
  /** How many keys of the recovery target the cluster has. */
  #present = 0;
  /** Bytes that the size of the database possibly lacks. */
  #uncounted = 0;

  constructor(site: Site) {
    const { previewRevision } = site.task;
    this.#site = site;
    this.#touches = previewRevision === undefined ? undefined : new Touches(site, BigInt(previewRevision));
  }

  async run(): Promise<Outcome> {
    const { line, old, range, task, tools } = this.#site;
    const revision = await line.call(stepMs).catchUp();
    await this.#touches?.hearUpTo(revision);
    let last: Uint8Array | undefined;
    for (let keys = old.after(last, this.#limits); keys.length > 0; keys = old.after(last, this.#limits)) {
      tools.stopping.throwIfAborted();
      if (await this.#step(keys).catch((error: unknown) => this.#overLimit(keys, error))) last = keys.at(-1)?.key;
    }
    const call = line.call(stepMs);
    const isPreview = this.#touches === undefined && this.#uncounted > 0;
    return withoutUndefined<Outcome>({
      ...this.#tally.counts,
      comparedRevision: Number(revision),
      added: Math.max((await countKeys(call, range)) - this.#present, 0),
      warning: isPreview ? whyNoRoom(await call.status(), this.#uncounted, task.quota) : undefined,
    });
  }

  /** Reads, decides and writes one batch. False: a client was faster. The next attempt leaves its key alone, so the attempts come to an end. */
  async #step(keys: readonly OldKey[]): Promise<boolean> {
    const call = this.#site.line.call(stepMs);
    const judged = await this.#judge(call, keys);
    const writes = judged.filter((each) => each.writes);
    const size = sumOf(writes);
    if (this.#touches !== undefined && writes.length > 0) {
      await this.#needRoom(call, size);
      if (!(await writeKeys(call, writes))) return false;
    }
    this.#uncounted += size;
    for (const { key, fate } of judged) this.#tally.add(key, fate);
    const isThere = ({ modRevision, writes }: Judged) => modRevision !== 0n || (writes && this.#touches !== undefined);
    this.#present += judged.filter(isThere).length;
    return true;
  }

  async #judge(call: Call, keys: readonly OldKey[]): Promise<readonly Judged[]> {
    const { old, task } = this.#site;
    const ended = await endedLeases(call, keys);
    const { revision, values } = await readKeys(call, keys);
    await this.#touches?.hearUpTo(revision);
    return keys.map((each, at) => {
      const live = values[at];
      const now = live && {
        hasOldValue: Buffer.compare(live.value, each.value) === 0,
        isCreatedSincePreview: live.createRevision > (task.previewRevision ?? Infinity),
      };
      const facts = { now, isTouched: old.isTouched(each.key), hasLeaseEnded: ended.has(each.lease) };
      return { ...each, ...verdictOn(facts, task.overwrite), modRevision: live?.modRevision ?? 0n };
    });
  }

  /** Throws KeysHeldBack unless the writes fit into the quota. Pages are not full, so a key can take twice its size. */
  async #needRoom(call: Call, size: number): Promise<void> {
    const why = async () => whyNoRoom(await call.status(), 2 * (this.#uncounted + size), this.#site.task.quota);
    if ((await why()) === undefined) return;
    await delay(countedMs);
    this.#uncounted = 0;
    const words = await why();
    if (words !== undefined) throw new Failure('KeysHeldBack', words);
  }

  /** Halves the batch after etcd has refused its size, or counts a single key as too large. True: the keys are done with. */
  #overLimit(keys: readonly OldKey[], error: unknown): boolean {
    const [limit, [first]] = [limitIn(error), keys];
    if (limit === undefined || first === undefined) throw error;
    if (keys.length === 1) this.#tally.add(first.key, 'tooLarge');
    else this.#limits[limit] = Math.floor((limit === 'keys' ? keys.length : sumOf(keys)) / 2);
    return keys.length === 1;
  }
}

const sumOf = (keys: readonly OldKey[]): number => keys.reduce((sum, each) => sum + sizeOf(each), 0);
