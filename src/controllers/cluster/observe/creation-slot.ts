// Whether a new cluster has to wait for a creation slot.
import type { Observed } from '../observed/observed.ts';
import type { LabelledObjects } from './kube.ts';

/** Asks for a creation slot. Only a cluster that never had an object waits. One that finds PVCs of an earlier cluster brings data back. */
export function observeCreationSlot(
  takeTurn: ((key: string) => boolean) | undefined,
  { cluster: { metadata = {}, status }, services, claims, pods }: LabelledObjects,
): Pick<Observed, 'waitsForTurn'> {
  const hasBegun = [status?.clusterID, status?.bootstrap, ...services, ...claims, ...pods].some(Boolean);
  return hasBegun || takeTurn?.([metadata.namespace, metadata.name].join('/')) !== false ? {} : { waitsForTurn: true };
}
