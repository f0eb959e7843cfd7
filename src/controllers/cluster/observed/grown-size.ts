// The size to which `storage.maxSize` has let the volumes grow. It comes from the PVCs, so it outlasts the status and
// the field. Pure.
import { withGrownSize } from '../../../crd/helpers/grown-size.ts';
import type { EtcdCluster } from '../../../crd/schema/etcdcluster.ts';
import { formatExactBytes, wholeQuantity } from '../../../values/quantity.ts';
import { isSizeLowered } from './lowered-size.ts';
import type { ObservedMember } from './member.ts';
import type { Observed } from './observed.ts';
import type { RetainedObject } from './retained.ts';
import { awaitsRecoveryFromCopies } from '../../../crd/helpers/recovery.ts';

/**
 * What decides the size that a cluster's volumes have automatically grown to: the EtcdCluster, and the members' PVCs
 * and latches.
 */
interface GrowthInputs {
  readonly cluster: EtcdCluster;
  readonly specSize?: string | undefined;
  readonly members: readonly Pick<ObservedMember, 'latch' | 'claim'>[];
  readonly retained?: readonly RetainedObject[];
}

/**
 * The size that the members' volumes have automatically grown to.
 * Undefined if nothing has grown. A lower `maxSize` takes back only the growth that no volume has got, unless
 * `storage.size` was lowered too. Without a bound PVC, the status remembers.
 */
export function grownSizeOf(inputs: GrowthInputs): string | undefined {
  const {
    cluster: { spec, status },
    members,
  } = inputs;
  const limit = bytesOf(spec.storage.maxSize);
  const { grownSize, clusterID, recoveries = [] } = status ?? {};
  const sizes = membersWithCurrentNotes(members).map(({ latch, claim }) =>
    Math.min(bytesOf(latch.grownSize), Math.max(limit, claim?.capacity ?? 0)),
  );
  const hasVolume = members.some(({ claim }) => claim?.capacity !== undefined);
  const hasRun = clusterID !== undefined || recoveries.length > 0;
  const remembered = hasVolume ? 0 : Math.min(bytesOf(grownSize), hasRun ? Infinity : limit);
  const grown = Math.max(remembered, ...sizes, ...sizesOfCopies(inputs));
  const bytes = isSizeLowered(inputs) ? Math.min(grown, limit) : grown;
  return bytes > 0 ? formatExactBytes(bytes) : undefined;
}

/** The EtcdCluster with the grown size in its spec, so that all rules see that size. */
export function withEffectiveSize(inputs: GrowthInputs): Pick<Observed, 'cluster' | 'specSize'> {
  const { cluster, specSize = cluster.spec.storage.size } = inputs;
  const spec = withGrownSize(cluster.spec, grownSizeOf(inputs));
  return { cluster: { ...cluster, spec }, specSize: spec.storage.size === specSize ? undefined : specSize };
}

/** The members with PVCs. Removed ones count only if there are no others: their PVCs can be from before a shrink. */
function membersWithCurrentNotes(members: GrowthInputs['members']): GrowthInputs['members'] {
  const all = members.filter(({ claim }) => claim !== undefined);
  const staying = all.filter(({ latch }) => latch.removed === undefined);
  return staying.length > 0 ? staying : all;
}

/** The grown sizes of the PVCs that a new cluster recovers from. Their data needs the same quota again. */
const sizesOfCopies = ({ cluster, retained = [] }: GrowthInputs): readonly number[] =>
  awaitsRecoveryFromCopies(cluster)
    ? retained.map(({ latch, capacity = 0 }) => Math.min(bytesOf(latch.grownSize), capacity))
    : [];

/** Parses a Kubernetes quantity to bytes. Zero if it is absent or invalid. */
export const bytesOf = (quantity = ''): number => wholeQuantity(quantity) ?? 0;
