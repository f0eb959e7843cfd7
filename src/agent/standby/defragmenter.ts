// Defragments the members of a standby whose files are near their quota. No client uses them, so all of them work at once.
// Danger avoided: the members take over, and refuse the first write.
import { wordsOf } from '../failure.ts';
import type { Endpoints } from './endpoints.ts';
import type { Members } from './members.ts';
import { isNearQuota, needsDefragmentation } from '../../etcd/copy-space.ts';
import type { Turns } from './waiting.ts';

const retryMs = { first: 2_000, longest: 600_000 };

export class Defragmenter {
  /** Why the last attempt has failed. The standby follows all the same. */
  failure: string | undefined;
  readonly #members: Members;
  readonly #source: Endpoints;
  readonly #turn: Turns;
  #backoffMs = retryMs.first;
  #notBefore = 0;

  /** `turn`: the mutex of all that feeds the members, which answer no call while they defragment. */
  constructor(members: Members, source: Endpoints, turn: Turns) {
    this.#members = members;
    this.#source = source;
    this.#turn = turn;
  }

  async defragmentIfNeeded(): Promise<void> {
    const start = performance.now();
    if (start < this.#notBefore) return;
    try {
      const names = await this.#due();
      this.failure = undefined;
      if (names.length === 0) return void (this.#backoffMs = retryMs.first);
      await this.#turn.take(() => this.#members.defragment(names));
    } catch (error) {
      this.failure = wordsOf(error);
    }
    // The standby lags meanwhile, so this takes at most a fifth of the time.
    const now = performance.now();
    this.#notBefore = now + Math.max(this.#backoffMs, 4 * (now - start));
    this.#backoffMs = Math.min(2 * this.#backoffMs, retryMs.longest);
  }

  async #due(): Promise<readonly string[]> {
    const near = (await this.#members.spaces()).filter(({ space, quota }) => isNearQuota(space, quota));
    if (near.length === 0) return [];
    const { dbSize } = await this.#source.use((line) => line.call().status());
    return near
      .filter(({ space, quota }) => needsDefragmentation(space, quota, Number(dbSize)))
      .map(({ name }) => name);
  }
}
