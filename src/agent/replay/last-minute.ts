// The recorder of a cluster without writes stores only once a minute that time has passed. A restore to such a time waits for that.
// Danger avoided: the status refuses the recovery target, clients go on writing, and the next attempt replaces their data all the same.
import { clockSlackMs, milliseconds } from '../../values/time.ts';
import type { Shelf } from '../history/shelf.ts';
import { stretchesOf, type Listing } from '../history/stretches.ts';
import type { Target } from '../protocol/replay-task.ts';

interface Waiting {
  readonly now: () => number;
  readonly pause: () => Promise<unknown>;
}

/** Longest wait for the next segment: an idle recorder writes every 60 s, plus slack for its interval and clock skew. */
const mostMs = 60_000 + 2 * clockSlackMs;

export async function listingFor(shelf: Shelf, asked: Target, { now, pause }: Waiting): Promise<Listing> {
  const time = asked.target === 'Time' ? milliseconds(asked.time) : -Infinity;
  for (; ; await pause()) {
    const isRecent = time <= now() + clockSlackMs && now() < time + mostMs;
    const listing = await shelf.listing();
    if (!isRecent || (stretchesOf(listing).at(-1)?.until ?? Infinity) >= time) return listing;
  }
}
