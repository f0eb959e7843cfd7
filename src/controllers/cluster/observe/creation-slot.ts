// Whether a new cluster has to wait for a creation slot.
import type { Observed } from '../observed/observed.ts';
import type { LabelledObjects } from './kube.ts';

/**
 * Asks for one of the slots that limit how many new clusters are created at once, and sets `waitsForTurn` if none is
 * free. Only a cluster that never had an object waits: one that finds PVCs of an earlier cluster brings data back.
 */
export function observeCreationSlot(
  takeTurn: ((key: string) => boolean) | undefined,
  { cluster: { metadata = {}, status }, services, claims, pods }: LabelledObjects,
): Pick<Observed, 'waitsForTurn'> {
  const hasBegun = [status?.clusterID, status?.bootstrap, ...services, ...claims, ...pods].some(Boolean);
  return hasBegun || takeTurn?.([metadata.namespace, metadata.name].join('/')) !== false ? {} : { waitsForTurn: true };
}
