// The size to which `storage.maxSize` has let the volumes grow. It comes from the PVCs, so it outlasts the status and the field. Pure.
import type { EtcdCluster } from '../../../crd/schema/etcdcluster.ts';
import { formatExactBytes, wholeQuantity } from '../../../values/quantity.ts';
import type { ObservedMember } from './member.ts';

/** What decides the size that a cluster's volumes have automatically grown to: the EtcdCluster, and the members' PVCs and latches. */
interface GrowthInputs {
  readonly cluster: EtcdCluster;
  readonly members: readonly Pick<ObservedMember, 'latch' | 'claim'>[];
}

/**
 * The size that the members' volumes have automatically grown to.
 * Undefined if nothing has grown. A lower `maxSize` takes back only the growth that no volume has got. Without a bound PVC, the status remembers.
 */
export function grownSizeOf({ cluster: { spec, status }, members }: GrowthInputs): string | undefined {
  const limit = bytesOf(spec.storage.maxSize);
  const { grownSize, clusterID, recoveries = [] } = { ...status };
  const sizes = members
    .filter(({ claim }) => claim !== undefined)
    .map(({ latch, claim }) => Math.min(bytesOf(latch.grownSize), Math.max(limit, claim?.capacity ?? 0)));
  const hasVolume = members.some(({ claim }) => claim?.capacity !== undefined);
  const hasRun = clusterID !== undefined || recoveries.length > 0;
  const remembered = hasVolume ? 0 : Math.min(bytesOf(grownSize), hasRun ? Infinity : limit);
  const bytes = Math.max(remembered, ...sizes);
  return bytes > 0 ? formatExactBytes(bytes) : undefined;
}

/** Parses a Kubernetes quantity to bytes. Zero if it is absent or invalid. */
export const bytesOf = (quantity = ''): number => wholeQuantity(quantity) ?? 0;
