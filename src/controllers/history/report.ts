// The note from which the status of the cluster comes, the Events, and the metrics. Pure.
import type { Cause, HistoryState } from '../../agent/protocol/record-task.ts';
import { historyNoteIn, historyNoteMs, type HistoryNote } from '../../crd/helpers/history-note.ts';
import type { BackupStatus } from '../../crd/schema/history.ts';
import { listedSpans } from '../../crd/helpers/listed-spans.ts';
import type { Told } from '../../kube/events.ts';
import type { HistoryFigures } from '../../process/history-metrics.ts';
import { durationMs } from '../../values/duration.ts';
import { bytes } from '../../values/quantity.ts';
import { same } from '../../values/same.ts';
import { clockSlackMs, milliseconds, rfc3339 } from '../../values/time.ts';
import { withoutUndefined } from '../../values/without-undefined.ts';
import { clockSkewMs } from './clock-skew.ts';
import { knownBackup, storedReplacement } from './known.ts';
import type { ObservedHistory } from './observed.ts';
import { hasOutdatedRecorder, rests } from './recorder.ts';
import { trialEvents } from './trial-result.ts';
import { trialStatus } from './trials.ts';
import { delayMs, verdictOf, type Refusals } from './verdict.ts';

/** The note to write. Undefined: the published one is good enough. The recovery window moves once a minute. What changes its meaning is written at once. */
export function noteOf(o: ObservedHistory, refused: Refusals): HistoryNote | undefined {
  const before = historyNoteIn(o.published);
  const [backup, verdict] = [backupOf(o, refused), verdictOf(o, refused)];
  const facts = { replacedBy: storedReplacement(o), hasOutdatedRecorder: hasOutdatedRecorder(o) };
  const note = withoutUndefined<HistoryNote>({ at: o.now, backup, verdict, ...facts });
  if (before === undefined || Math.abs(o.now - before.at) >= historyNoteMs) return note;
  if (!same(outlineOf(before), outlineOf(note))) return note;
  return same(before.verdict, note.verdict) || isRewording(before, note)
    ? undefined
    : { ...before, verdict: note.verdict };
}

/**
 * Whether only the message differs, in a way that is no news: that of a store can have another request ID each time. Those of Kubernetes about a Pod or a
 * snapshot tell something new.
 */
const isRewording = ({ verdict: a }: HistoryNote, { verdict: b }: HistoryNote): boolean =>
  a.status === b.status && a.reason === b.reason && !['AgentNotStarted', 'NoBase'].includes(a.reason);

const outlineOf = ({ backup: { from, interruptions, newerVersions, trial }, replacedBy, ...note }: HistoryNote) => [
  note.hasOutdatedRecorder ?? 'unknown',
  replacedBy ?? '',
  from === undefined,
  interruptions ?? [],
  newerVersions?.length ?? 0,
  trial ?? {},
];

/** The backup status. Until a recorder has read the store, what was stored before is still there. */
function backupOf(o: ObservedHistory, refused: Refusals): BackupStatus {
  const state = wholeState(o);
  const range = state === undefined ? knownBackup(o) : ofState(state);
  return withoutUndefined<BackupStatus>({ ...range, trial: trialStatus(o, refused.CreateTrial) });
}

function wholeState(o: ObservedHistory): HistoryState | undefined {
  const state = o.heard?.state;
  if (state?.completeTime === undefined) return undefined;
  return clockSkewMs(o) === undefined ? state : endingAt(state, knownBackup(o).until);
}

/** Caps the recovery window at its earlier end, so that the times of a wrong clock are not offered. */
function endingAt({ from = '', until = '', ...rest }: HistoryState, before = ''): HistoryState {
  const end = Math.min(milliseconds(until), milliseconds(before));
  return milliseconds(from) <= end ? { ...rest, from, until: rfc3339(end) } : rest;
}

/** Rounds up. The status has whole seconds, and each time in it must be one that can be restored. */
const up = (time: string): string => rfc3339(Math.ceil(milliseconds(time) / 1000) * 1000);
const down = (time: string): string => rfc3339(milliseconds(time));

const newest = <T>(all: readonly T[]): T[] | undefined => (all.length === 0 ? undefined : all.slice(-listedSpans));

const ofState = ({
  from,
  until,
  interruptions,
  late,
  newerVersions = [],
  oldestBase,
  bytes: size,
}: HistoryState): BackupStatus =>
  withoutUndefined<BackupStatus>({
    from: from && up(from),
    until: until && down(until),
    interruptions: newest(
      interruptions.map((each) => ({
        from: down(each.from),
        ...(each.until === undefined ? {} : { until: up(each.until) }),
        cause: each.cause,
      })),
    ),
    lateSpans: newest(late.map((span) => ({ from: down(span.from), until: up(span.until) }))),
    newerVersions: newest(newerVersions.map((span) => ({ ...span, from: up(span.from), until: down(span.until) }))),
    oldestBase,
    size: bytes(size),
  });

const causes: Readonly<Record<Cause, string>> = {
  NewCluster: 'the data of the cluster was replaced',
  Compacted: 'etcd had compacted writes before the recorder read them',
  Diverged: 'the data of the cluster went back in time',
  RevisionSkipped: 'etcd has left out a revision',
  MemberDiverged: 'the recorder followed a member with other data than most voters',
  Overlap: 'another cluster was recorded in the same folder',
  SegmentMissing: 'objects in the store were deleted',
};

const inWords: Readonly<Partial<Record<string, string>>> = causes;

/** The Events for what is new in this note. */
export const eventsOf = (o: ObservedHistory, note: HistoryNote): readonly Told[] => [
  ...lossEvents(o, note.backup),
  ...recordingEvents(o, note),
  ...trialEvents(knownBackup(o).trial, note.backup.trial),
];

/** A Warning if the recovery window has lost times within `keep`. Retention never does that, and a downgrade moves times to `newerVersions`. */
function lossEvents(o: ObservedHistory, backup: BackupStatus): readonly Told[] {
  const before = knownBackup(o);
  const oldest = oldestIn(backup) ?? before.until ?? '';
  const horizon = o.now - durationMs(o.cluster.spec.backup?.history?.keep ?? '');
  const isLost = milliseconds(oldest) > Math.max(milliseconds(oldestIn(before) ?? ''), horizon) + clockSlackMs;
  if (!isLost || clockSkewMs(o) !== undefined) return [];
  const message = `Times before ${oldest} can no longer be restored: the store lacks their snapshots or writes. Check its lifecycle rules, unless you have changed backup.destination.`;
  return [{ type: 'Warning', reason: 'HistoryShortened', message }];
}

const oldestIn = ({ from, newerVersions }: BackupStatus): string | undefined => newerVersions?.[0]?.from ?? from;

function recordingEvents(o: ObservedHistory, { backup, verdict }: HistoryNote): readonly Told[] {
  const before = historyNoteIn(o.published)?.verdict;
  const named = new Set(knownBackup(o).interruptions?.map(({ from }) => from));
  const interrupted = (backup.interruptions ?? [])
    .filter(({ from }) => !named.has(from))
    .map(({ from, cause }): Told => {
      const message = `No restore is possible to the time between ${from} and the next snapshot: ${inWords[cause] ?? cause}.`;
      return { type: 'Warning', reason: 'HistoryInterrupted', message };
    });
  if (before?.reason === verdict.reason) return interrupted;
  // A new history has no Pod and no snapshot at first. That is no warning.
  const isWarning = verdict.status !== 'True' && (backup.from !== undefined || !atFirst.includes(verdict.reason));
  return [...interrupted, { type: isWarning ? 'Warning' : 'Normal', reason: verdict.reason, message: verdict.message }];
}

const atFirst = ['NoHealthyMember', 'AgentNotStarted', 'NoBase', 'Hibernated', 'Standby'];

export const stopped: Told = {
  type: 'Normal',
  reason: 'HistoryStopped',
  message:
    'The operator no longer records writes, because backup.history is removed. The stored writes and their snapshots stay until you delete them.',
};

export function figuresOf(o: ObservedHistory): HistoryFigures {
  const state = wholeState(o);
  const { from, until, interruptions = [] } = state ?? knownBackup(o);
  return withoutUndefined<HistoryFigures>({
    delayMs: rests(o) ? undefined : delayMs(o),
    intervalMs: durationMs(o.cluster.spec.backup?.history?.interval ?? ''),
    from: from === undefined ? undefined : milliseconds(from),
    until: until === undefined ? undefined : milliseconds(until),
    interruptions: interruptions.length,
    bytes: state?.bytes,
    ...trialFigures(knownBackup(o)),
  });
}

function trialFigures({ trial }: BackupStatus): Pick<HistoryFigures, 'trialFailed' | 'trialWorkedAt'> {
  if (trial === undefined) return {};
  const worked = trial.lastSuccessTime === undefined ? {} : { trialWorkedAt: milliseconds(trial.lastSuccessTime) };
  return { trialFailed: trial.result === 'Failed' ? 1 : 0, ...worked };
}
