// Finds the newest changes of one key. It reads the history backwards, an hour at a time, and stops when it has enough.
import type { Changes } from '../../crd/schema/keys.ts';
import { milliseconds, rfc3339 } from '../../values/time.ts';
import { Failure } from '../failure.ts';
import type { Entry } from '../history/entry.ts';
import { hourFolder } from '../history/names.ts';
import { entriesOf } from '../history/reader.ts';
import type { Shelf } from '../history/shelf.ts';
import { stretchesOf, type Stretch } from '../history/stretches.ts';
import type { Answer } from '../protocol/task.ts';
import { KeyRange, type Change } from './key-range.ts';
import type { ListChangesTask } from '../protocol/keys-task.ts';
import { listingWith, shelfOf, type KeysTools } from './own-history.ts';

type Item = Changes['items'][number];

/** How many changes are listed. The answer of an agent has 4,096 bytes. */
const most = 25;

export async function listChanges(task: ListChangesTask, tools: KeysTools): Promise<Answer> {
  const shelf = shelfOf(task, tools);
  const stretches = stretchesOf(await listingWith(shelf, task, { target: 'Newest' }, tools));
  const [first, last] = [stretches[0], stretches.at(-1)];
  if (first === undefined || last === undefined)
    throw new Failure('MomentNotCovered', 'The store has no history of this cluster yet.');
  const found: Item[] = [];
  for (const hour of stretches.flatMap((stretch, at) => hoursOf(stretch, stretches.slice(at + 1))).toReversed()) {
    if (found.length > most) break;
    found.push(...(await changesOf(shelf, hour, task, tools)).toReversed());
  }
  const [items, hasOlder] = [found.slice(0, most), found.length > most];
  const from = (hasOlder ? items.at(-1)?.time : undefined) ?? rfc3339(first.timeline.from);
  const until = rfc3339(Math.min(last.timeline.until, latestOf(task)));
  return { ok: true, changes: { from, until, items, ...(hasOlder ? { hasOlder } : {}) } };
}

const latestOf = ({ time }: ListChangesTask): number => (time === undefined ? Infinity : milliseconds(time));

/** Splits a range into one for each hour. It ends where one of its timeline begins that reaches further, so no change is listed twice. */
function hoursOf(stretch: Stretch, later: readonly Stretch[]): readonly Stretch[] {
  const last = later
    .filter(({ timeline }) => timeline === stretch.timeline)
    .reduce((lowest, { after }) => (after < lowest ? after : lowest), stretch.last);
  return stretch.periods.flatMap((period) => {
    const needed = period.runs.filter(({ after }) => after < last);
    return [...Map.groupBy(needed, hourFolder).values()].map((runs) => ({
      ...stretch,
      periods: [{ ...period, runs }],
      after: runs[0]?.after ?? stretch.after,
      last,
    }));
  });
}

/** The last changes of the key in this range, the oldest first, and one more than the answer takes. */
async function changesOf(shelf: Shelf, stretch: Stretch, task: ListChangesTask, tools: KeysTools) {
  const range = new KeyRange({ key: task.key });
  const counts = ({ time, revision }: Entry) => time <= latestOf(task) && revision <= (task.revision ?? Infinity);
  const reading = { stretch, after: stretch.after, identities: tools.identities };
  let found: readonly Item[] = [];
  for await (const entries of entriesOf(shelf, {
    ...reading,
    moment: { target: 'Revision', revision: stretch.last },
  })) {
    tools.stopping.throwIfAborted();
    const items = entries.filter(counts).flatMap((entry) => range.changesIn(entry).map((each) => itemOf(entry, each)));
    found = [...found, ...items].slice(-most - 1);
    if (!entries.every(counts)) break;
  }
  return found;
}

function itemOf(entry: Entry, { put }: Change): Item {
  const when = { time: rfc3339(entry.time), revision: Number(entry.revision) };
  if (put === undefined) return { ...when, type: 'Delete' };
  const lease = put.lease === 0n ? {} : { lease: put.lease.toString(16).padStart(16, '0') };
  return { ...when, type: 'Put', size: put.value.length, ...lease };
}
