// Opens the store of a destination. The client of a store is loaded only where it is used: each costs 16 to 27 MB of memory.
import type { Destination } from '../crd/destination.ts';
import { Bug, StoreError } from '../errors.ts';
import type { AzureKeys } from './azure.ts';
import type { Client } from './client.ts';
import type { ServiceAccount } from './gcs.ts';
import { usualPatience, type Patience } from './patience.ts';
import { PatientStore } from './patient.ts';
import { readKey } from './secret.ts';
import type { Store } from './store.ts';

export interface Folders {
  /** The keys of `credentialsSecret` as files. */
  readonly credentials: string;
  /** The keys of `caSecret` as files. */
  readonly ca: string;
  /** The volume of a destination `VolumeClaim`. */
  readonly volume: string;
}

/** Throws a StoreError if a Secret lacks a key. */
export async function openStore(destination: Destination, folders: Folders, patience = usualPatience): Promise<Store> {
  return new PatientStore(await clientOf(destination, folders, patience), patience);
}

async function clientOf({ type, s3, gcs, azure }: Destination, folders: Folders, patience: Patience): Promise<Client> {
  if (type === 'VolumeClaim') return (await import('./volume.ts')).volumeStore(folders.volume);
  if (s3 !== undefined) return (await import('./s3.ts')).s3Store(s3, folders, patience);
  if (gcs !== undefined) return openGCS(gcs, folders);
  if (azure !== undefined) return openAzure(azure, folders);
  throw new Bug(`a destination of type ${type} without its details`);
}

async function openGCS(details: NonNullable<Destination['gcs']>, { credentials }: Folders): Promise<Client> {
  const { credentialsSecret: secret } = details;
  const account =
    secret === undefined ? undefined : serviceAccount(await readKey(credentials, secret, accountKey), secret);
  return (await import('./gcs.ts')).gcsStore(details, account);
}

const accountKey = 'serviceAccount.json';

function serviceAccount(text: string, secret: string): ServiceAccount {
  try {
    return JSON.parse(text);
  } catch {
    // The error of the parser shows a part of the text.
    throw new StoreError('Refused', `The key ${accountKey} of the Secret ${secret} is not valid JSON.`);
  }
}

async function openAzure(details: NonNullable<Destination['azure']>, { credentials }: Folders): Promise<Client> {
  const { credentialsSecret: secret } = details;
  const keys = secret === undefined ? undefined : await azureKeys(credentials, secret);
  return (await import('./azure.ts')).azureStore(details, keys);
}

async function azureKeys(folder: string, secret: string): Promise<AzureKeys> {
  return {
    accountName: await readKey(folder, secret, 'accountName'),
    accountKey: await readKey(folder, secret, 'accountKey'),
  };
}
