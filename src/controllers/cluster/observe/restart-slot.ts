// Whether the restart of a stuck member has to wait for those of other clusters.
import { joinKey } from '../../../values/object-key.ts';
import { suspectNeedingRestart } from '../assess/degraded/mitigation.ts';
import { clusterName } from '../assess/identity.ts';
import type { Observed } from '../observed/observed.ts';
import type { Sources } from './sources.ts';

/** Asks for a slot if a restart is due, and sets `waitsForRestartSlot` if none is free. */
export function observeRestartSlot(
  { tryAcquireRestart }: Pick<Sources, 'tryAcquireRestart'>,
  o: Observed,
): Pick<Observed, 'waitsForRestartSlot'> {
  if (suspectNeedingRestart(o) === undefined) return {};
  const { namespace, name } = clusterName(o);
  return tryAcquireRestart?.(joinKey(namespace, name)) === false ? { waitsForRestartSlot: true } : {};
}
