// Opens the store of a destination. The client of a store is loaded only where it is used: each costs 16 to 27 MB of memory.
import type { Destination } from '../crd/schema/destination.ts';
import { Bug } from '../errors.ts';
import type { Client } from './client.ts';
import { usualPatience, type Patience } from './patience.ts';
import { PatientStore } from './patient.ts';
import type { Store } from './store.ts';

export interface Folders {
  /** The keys of `credentialsSecret` as files. */
  readonly credentials: string;
  /** The keys of `caSecret` as files. */
  readonly ca: string;
  /** The volume of a destination `VolumeClaim`. */
  readonly volume: string;
}

/** Opens the store of a destination, with timeouts and retries. Throws a StoreError if a Secret lacks a key. */
export async function openStore(destination: Destination, folders: Folders, patience = usualPatience): Promise<Store> {
  return new PatientStore(await clientOf(destination, folders, patience), patience);
}

async function clientOf({ type, s3, gcs, azure }: Destination, folders: Folders, patience: Patience): Promise<Client> {
  if (type === 'VolumeClaim') return (await import('./volume.ts')).volumeStore(folders.volume);
  if (s3 !== undefined) return (await import('./s3.ts')).s3Store(s3, folders, patience);
  if (gcs !== undefined) return (await import('./gcs.ts')).gcsStore(gcs, folders.credentials, patience);
  if (azure !== undefined) return (await import('./azure.ts')).azureStore(azure, folders.credentials, patience);
  throw new Bug(`a destination of type ${type} without its details`);
}
