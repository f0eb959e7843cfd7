// Secrets are replaced, and snapshots outlive them. Which later destination leads to the data of an earlier one. Pure.
// Danger avoided: a deletion or a restore in another store that has a bucket with the same name.
import type { Destination } from '../schema/destination.ts';
import type { EtcdSnapshot } from '../schema/etcdsnapshot.ts';
import { deepEqual } from '../../values/deep-equal.ts';
import { withoutUndefined } from '../../values/without-undefined.ts';

/** The type of a backup destination with its bucket, container or PVC, as text for comparisons. */
const bucketOf = ({ type, s3, gcs, azure, volumeClaim }: Destination): string =>
  `${type} ${(s3 ?? gcs)?.bucket ?? azure?.container ?? volumeClaim?.claimName ?? ''}`;

/** The region and the endpoint of a store. The region counts, because China has other buckets under the same names. */
const addressOf = ({ s3, azure }: Destination): string =>
  `${s3?.region ?? ''} ${s3?.endpoint ?? azure?.serviceURL ?? ''}`.replace(/\/$/, '');

/** Whether two backup destinations name the same bucket, container or PVC, at the same region and endpoint. */
export const isSameStore = (a: Destination, b: Destination): boolean =>
  bucketOf(a) === bucketOf(b) && addressOf(a) === addressOf(b);

/**
 * The later backup destination, if it leads to the same store as the known one with other settings, such as new
 * Secrets.
 */
export const alternativeDestination = (known: Destination, later: Destination | undefined): Destination | undefined =>
  later !== undefined && isSameStore(known, later) ? differingDestination(known, later) : undefined;

/**
 * The destination that a person has set on this very EtcdSnapshot, if it differs. Only that can give the bucket another
 * address.
 */
export function editedDestination(known: Destination, { metadata, spec }: EtcdSnapshot): Destination | undefined {
  const own = (metadata?.generation ?? 1) > 1 ? spec.destination : undefined;
  return own !== undefined && bucketOf(own) === bucketOf(known) ? differingDestination(known, own) : undefined;
}

/**
 * The later backup destination with the prefix of the known one, or undefined if both are then equal.
 * The data keeps its name, whatever prefix new snapshots get.
 */
function differingDestination(known: Destination, later: Destination): Destination | undefined {
  const way = withoutUndefined<Destination>({ ...later, prefix: known.prefix });
  return deepEqual(way, known) ? undefined : way;
}

/** The sentence that tells the user to update an EtcdSnapshot's destination after Secrets or address have changed. */
export const editDestinationAdvice =
  'If the Secrets or the address of the store have changed, set `destination` in the EtcdSnapshot, with the same bucket.';
