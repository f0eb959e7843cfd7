// Finds the changes of one key. It reads the history backwards, an hour at a time, and stops when it has enough.
import type { ListedChange } from '../../crd/schema/keys.ts';
import { parseTimeMs, rfc3339 } from '../../values/time.ts';
import { AgentError } from '../failure.ts';
import type { HistoryEntry } from '../history/entry.ts';
import { hourFolder } from '../history/names.ts';
import { readHistoryEntries } from '../history/reader.ts';
import type { HistoryCatalog } from '../history/catalog.ts';
import { continuousRangesOf, type ContinuousRange } from '../history/continuous-ranges.ts';
import { throttleReports } from '../progress.ts';
import type { AgentAnswer } from '../protocol/task.ts';
import type { KeyMutation } from '../../etcd/txn-bytes.ts';
import { KeyRange, keyText, NamespaceKey, type KeySelection } from './key-selection.ts';
import { readKubernetesObject } from './kubernetes-object.ts';
import type { HistoryTaskFields, ListChangesTask } from '../protocol/keys-task.ts';
import { listOnceCaughtUp, historyCatalogOf, type KeysTools } from './own-history.ts';

export interface FoundChange extends ListedChange {
  readonly key: string;
  /** The `deletionTimestamp` of a Kubernetes object, in milliseconds. */
  readonly deletedAt?: number | undefined;
}

interface ChangeSearch {
  readonly selection: KeySelection;
  /** Later changes do not count. */
  readonly time?: string | undefined;
  readonly revision?: number | undefined;
  /** Of each hour, only this many of the newest changes are kept. Default: all. */
  readonly maxPerHour?: number;
  /** Asked after each hour. `searchedSince`: when that hour begins, in milliseconds. */
  readonly isEnough: (found: readonly FoundChange[], searchedSince: number) => boolean;
}

/** The changes, the newest first, and the times between which the history has been recorded. */
interface SearchResult {
  readonly found: readonly FoundChange[];
  readonly from: string;
  readonly until: string;
}

/** The most changes of one etcd key that the task ListChanges reports. The answer of an agent has 4,096 bytes. */
const maxListedKeyChanges = 25;

/** Runs the task ListChanges: finds the newest puts and deletes of one key in the continuous backup. */
export async function listKeyChanges(task: ListChangesTask, tools: KeysTools): Promise<AgentAnswer> {
  const { key = '', kubernetesNamespace, etcdPrefix, time, revision } = task;
  const selection =
    kubernetesNamespace === undefined
      ? new KeyRange({ key })
      : new NamespaceKey({ kubernetesNamespace, ...(etcdPrefix !== undefined && { etcdPrefix }) });
  const isEnough = ({ length }: readonly FoundChange[]): boolean => length > maxListedKeyChanges;
  const search = { selection, time, revision, maxPerHour: maxListedKeyChanges + 1, isEnough };
  const { found, from: begin, until } = await searchChanges(task, search, tools);
  assertOnePrefix(found.map((change) => change.key));
  const items = found.slice(0, maxListedKeyChanges).map(({ key: _key, deletedAt: _time, ...item }) => item);
  const hasOlder = isEnough(found);
  const from = (hasOlder ? items.at(-1)?.time : undefined) ?? begin;
  return { ok: true, changes: { from, until, items, ...(hasOlder ? { hasOlder } : {}) } };
}

/** Throws unless these own keys of a namespace are all the same. The message names none: the role `view` reads it. */
export function assertOnePrefix(keys: Iterable<string>): void {
  const { size } = new Set(keys);
  if (size > 1)
    throw new AgentError(
      'NamespaceUnclear',
      `${size} prefixes have a namespace with this name. Name the --etcd-prefix of its kube-apiserver: with that option of the plugin, or as etcdPrefix.`,
    );
}

export async function searchChanges(
  task: HistoryTaskFields,
  search: ChangeSearch,
  tools: KeysTools,
): Promise<SearchResult> {
  const catalog = historyCatalogOf(task, tools);
  for (; ; catalog.ignoreSummaries()) {
    const ranges = continuousRangesOf(await listOnceCaughtUp(catalog, task, { target: 'Newest' }, tools));
    const result = await searchRanges(catalog, ranges, search, tools);
    if (result !== undefined) return result;
  }
}

/** Undefined if an hour differs from its summary. */
async function searchRanges(
  catalog: HistoryCatalog,
  ranges: readonly ContinuousRange[],
  search: ChangeSearch,
  tools: KeysTools,
): Promise<SearchResult | undefined> {
  const first = ranges[0];
  const last = ranges.at(-1);
  if (first === undefined || last === undefined)
    throw new AgentError('MomentNotCovered', 'The store has no history of this cluster yet.');
  let found: readonly FoundChange[] = [];
  const hours = ranges.flatMap((range, at) => splitIntoHours(range, ranges.slice(at + 1))).toReversed();
  const report = throttleReports(tools);
  // The search can end at any change, so it has no total.
  let done = 0;
  const onRead = (entries: readonly HistoryEntry[]): void => {
    done += entries.filter(({ kind }) => kind === 'Transaction').length;
    report({ done, unit: 'Revisions' });
  };
  for (const hour of hours) {
    const runs = hour.periods.flatMap((period) => period.runs);
    if (!(await catalog.confirmSummaries(runs))) return undefined;
    found = found.concat((await readChanges(catalog, hour, search, { ...tools, onRead })).toReversed());
    if (search.isEnough(found, runs[0]?.since ?? Infinity)) break;
  }
  const until = rfc3339(Math.min(last.timeline.until, timeLimitOf(search)));
  return { found, from: rfc3339(first.timeline.from), until };
}

/** The latest time of a change that counts. Infinity without a limit. */
const timeLimitOf = ({ time }: ChangeSearch): number => (time === undefined ? Infinity : parseTimeMs(time));

/**
 * Splits a range of the continuous backup into one range per hour. Stops at the revision where a `later` range of the
 * same timeline begins, so no change is listed twice.
 */
function splitIntoHours(range: ContinuousRange, later: readonly ContinuousRange[]): readonly ContinuousRange[] {
  const last = later
    .filter(({ timeline }) => timeline === range.timeline)
    .reduce((lowest, { after }) => (after < lowest ? after : lowest), range.last);
  return range.periods.flatMap((period) => {
    const needed = period.runs.filter(({ after }) => after < last);
    return [...Map.groupBy(needed, hourFolder).values()].map((runs) => ({
      ...range,
      periods: [{ ...period, runs }],
      after: runs[0]?.after ?? range.after,
      last,
    }));
  });
}

/** Reads the selected puts and deletes from a range of the continuous backup, the oldest first. */
async function readChanges(
  catalog: HistoryCatalog,
  continuousRange: ContinuousRange,
  search: ChangeSearch,
  tools: KeysTools & { readonly onRead: (entries: readonly HistoryEntry[]) => void },
) {
  const { selection, maxPerHour = Infinity } = search;
  const counts = ({ time, revision }: HistoryEntry) =>
    time <= timeLimitOf(search) && revision <= (search.revision ?? Infinity);
  const reading = { range: continuousRange, after: continuousRange.after, identities: tools.identities };
  let found: readonly FoundChange[] = [];
  for await (const entries of readHistoryEntries(catalog, {
    ...reading,
    target: { target: 'Revision', revision: continuousRange.last },
  })) {
    tools.stopping.throwIfAborted();
    tools.onRead(entries);
    const items = entries
      .filter(counts)
      .flatMap((entry) => Array.from(selection.changesIn(entry), (each) => toFoundChange(entry, each)));
    found = [...found, ...items].slice(-maxPerHour);
    if (!entries.every(counts)) break;
  }
  return found;
}

function toFoundChange(entry: HistoryEntry, { key, put }: KeyMutation): FoundChange {
  const when = { key: keyText(key), time: rfc3339(entry.time), revision: Number(entry.revision) };
  if (put === undefined) return { ...when, type: 'Delete' };
  const lease = put.lease === 0n ? {} : { lease: put.lease.toString(16).padStart(16, '0') };
  const object = readKubernetesObject(put.value);
  const kubernetes = object && { kubernetesObject: object.state, deletedAt: object.deletedAt };
  return { ...when, type: 'Put', size: put.value.length, ...lease, ...kubernetes };
}
