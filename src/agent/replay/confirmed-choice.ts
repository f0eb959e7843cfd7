// Danger avoided: a restore relies on the summary of hours whose segments somebody has deleted since.
import { parseTimeMs } from '../../values/time.ts';
import { AgentError } from '../failure.ts';
import type { HistoryCatalog } from '../history/catalog.ts';
import { continuousRangesOf, type HistoryListing } from '../history/continuous-ranges.ts';
import { hoursToRead } from '../history/reader.ts';
import { spanContains } from '../history/spans.ts';
import type { ReplayTarget } from '../protocol/replay-task.ts';
import type { RestoreChoice } from './choose.ts';

/**
 * Lists and chooses. Does so again without summaries if an hour that the restore would replay differs from its
 * summary, or if they cast doubt on a time that the history has: the evidence can be in any hour.
 */
export async function confirmedChoice(
  catalog: HistoryCatalog,
  target: ReplayTarget,
  list: () => Promise<HistoryListing>,
  choose: (listing: HistoryListing) => RestoreChoice | Promise<RestoreChoice>,
): Promise<{ readonly listing: HistoryListing; readonly choice: RestoreChoice }> {
  const listing = await list();
  const isFinal = (): boolean => !catalog.hasUsedSummaries || !isRecordedTime(listing, target);
  try {
    const choice = await choose(listing);
    const { restorePlan } = choice;
    if (restorePlan === undefined ? isFinal() : await catalog.confirmSummaries(hoursToRead(restorePlan)))
      return { listing, choice };
  } catch (error) {
    if (!(error instanceof AgentError) || isFinal()) throw error;
  }
  catalog.ignoreSummaries();
  return confirmedChoice(catalog, target, list, choose);
}

/** Whether the target is a time within a range that has a base. */
const isRecordedTime = (listing: HistoryListing, target: ReplayTarget): boolean =>
  target.target === 'Time' &&
  continuousRangesOf(listing).some(
    ({ bases, times }) => bases.length > 0 && spanContains(times, parseTimeMs(target.time)),
  );
