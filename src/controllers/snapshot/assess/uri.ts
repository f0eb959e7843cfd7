// The place of an object in a store, for people and their tools. Pure.
import type { Destination } from '../../../crd/schema/destination.ts';

/** The URI of an object in a backup store, such as `s3://bucket/name`. */
export function uriOf({ s3, gcs, azure, volumeClaim }: Destination, name: string): string {
  if (s3 !== undefined) return `s3://${s3.bucket}/${name}`;
  if (gcs !== undefined) return `gs://${gcs.bucket}/${name}`;
  if (azure !== undefined) return `${azure.serviceURL.replace(/\/$/, '')}/${azure.container}/${name}`;
  return `pvc://${volumeClaim?.claimName ?? ''}/${name}`;
}
