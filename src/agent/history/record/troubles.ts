// What keeps the recorder from its work right now, as a reason with a sentence.
import { setTimeout as delay } from 'node:timers/promises';
import { EtcdError, StoreError } from '../../../errors.ts';
import { Failure, wordsOf } from '../../failure.ts';
import { isRefusal } from '../follow/source.ts';
import type { HistoryState } from '../../protocol/record-task.ts';

/** The activities of the recorder, by the severity of their failure. What loses writes comes first. */
const works = ['packing', 'writing', 'marking', 'following', 'fencing', 'listing', 'reading', 'deleting'] as const;

type Work = (typeof works)[number];

/** The current error of each activity of the recorder. */
export class Troubles {
  readonly #now = new Map<Work, { readonly error: unknown; readonly since: number }>();
  readonly #againMs: number;
  readonly #ended: AbortSignal;

  /** `ended`: nothing is tried again. */
  constructor(againMs: number, ended: AbortSignal) {
    this.#againMs = againMs;
    this.#ended = ended;
  }

  note(work: Work, error: unknown): void {
    this.#now.set(work, { error, since: this.#now.get(work)?.since ?? performance.now() });
  }

  clear(work: Work): void {
    this.#now.delete(work);
  }

  /** Retries until it works, and records the error meanwhile. Once the recorder has ended, it never resolves. */
  async outlast<T>(work: Work, attempt: () => Promise<T>): Promise<T> {
    while (!this.#ended.aborted) {
      try {
        const result = await attempt();
        this.clear(work);
        return result;
      } catch (error) {
        this.note(work, error);
        await delay(this.#againMs);
      }
    }
    return Promise.withResolvers<T>().promise;
  }

  /** The error to report. One of the change stream counts only after `passingMs`: an election or the restart of a member is no problem. */
  worst(passingMs: number): HistoryState['trouble'] {
    const [trouble] = works.flatMap((work) => {
      const { error, since = Infinity } = this.#now.get(work) ?? {};
      return performance.now() - since >= (work === 'following' ? passingMs : 0) ? [troubleOf(work, error)] : [];
    });
    return trouble && { ...trouble, message: shortened(trouble.message) };
  }
}

const shortened = (message: string): string => (message.length > 200 ? `${message.slice(0, 199)}…` : message);

const doings: Readonly<Record<Work, string>> = {
  packing: 'pack writes',
  writing: 'store writes',
  marking: 'read or write replaced.json',
  fencing: 'stop the writes of etcd',
  following: 'read from etcd',
  listing: 'list the history',
  reading: 'read the newest snapshot',
  deleting: 'delete old writes',
};

function troubleOf(work: Work, error: unknown): NonNullable<HistoryState['trouble']> {
  const message = `The recorder cannot ${doings[work]}: ${wordsOf(error)}.`;
  if (error instanceof EtcdError) return { reason: isRefusal(error) ? 'SourceRefused' : 'SourceUnreachable', message };
  if (error instanceof Failure && error.reason === 'InvalidRecipient') return { reason: error.reason, message };
  const isRefused = error instanceof Failure || (error instanceof StoreError && error.code !== 'Unreachable');
  return { reason: isRefused ? 'StoreRefused' : 'StoreUnreachable', message };
}
