// Whether the members of a standby have room for the first writes after a takeover. The feeder defragments them. Pure.
import { isFull, needsDefragmentation, type Space } from '../../../etcd/copy-space.ts';
import { roundedUp } from '../../../etcd/arguments.ts';
import { listedShortly, withFullStop } from '../../../values/sentence.ts';
import { copyState } from '../assess/standby/standby.ts';
import { quotaOf } from '../desired/arguments.ts';
import type { Observed } from '../observed/observed.ts';
import type { Obstacle } from './standby/source-objects.ts';
import { howToRaiseQuota } from './standby/source.ts';

/** Blocks a switch while databases of the standby are full or need defragmentation. A feeder of an earlier release reports no sizes. */
export function copySpace(o: Observed): readonly Obstacle[] {
  const quota = quotaOf(o.cluster.spec) ?? Infinity;
  const fragmented = namesWith(o, (space) =>
    needsDefragmentation(space, quota, o.standby?.state?.source?.size ?? Infinity),
  );
  const names = fragmented.length > 0 ? fragmented : namesWith(o, (space) => isFull(space, quota));
  if (names.length === 0) return [];
  const impact = `The databases of ${listedShortly(names)} have no room for writes`;
  const raise = howToRaiseQuota(roundedUp(1.5 * quota));
  const failure = copyState(o)?.defragmentationFailure;
  if (fragmented.length === 0)
    return [{ reason: 'CopyFull', message: `${impact}: data fills the quota.`, action: raise }];
  if (failure === undefined)
    return [
      {
        reason: 'Defragmenting',
        message: `${impact} until the feeder has defragmented them.`,
        action: `Wait. If this stays: ${raise}`,
      },
    ];
  const message = withFullStop(`${impact}, and their defragmentation fails: ${failure}`);
  return [{ reason: 'CopyFull', message, action: `The feeder retries. ${raise}` }];
}

/** Names of the standby members whose database size matches the predicate. */
const namesWith = (o: Observed, isSo: (space: Space) => boolean): readonly string[] =>
  (copyState(o)?.members ?? []).filter(({ space }) => space !== undefined && isSo(space)).map(({ name }) => name);
