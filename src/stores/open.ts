// Opens the store of a destination. The client of a store is loaded only where it is used: each costs 16 to 27 MB of memory.
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Destination } from '../crd/destination.ts';
import { Bug, StoreError } from '../errors.ts';
import type { AzureKeys } from './azure.ts';
import { withStoreErrors, type Client } from './failures.ts';
import type { ServiceAccount } from './gcs.ts';
import type { S3Keys } from './s3.ts';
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
export async function openStore(destination: Destination, folders: Folders): Promise<Store> {
  return withStoreErrors(await clientOf(destination, folders));
}

async function clientOf({ type, s3, gcs, azure }: Destination, folders: Folders): Promise<Client> {
  if (type === 'VolumeClaim') return (await import('./volume.ts')).volumeStore(folders.volume);
  if (s3 !== undefined) return openS3(s3, folders);
  if (gcs !== undefined) return openGCS(gcs, folders);
  if (azure !== undefined) return openAzure(azure, folders);
  throw new Bug(`a destination of type ${type} without its details`);
}

async function openS3(details: NonNullable<Destination['s3']>, { credentials, ca }: Folders): Promise<Client> {
  const { credentialsSecret, caSecret } = details;
  const keys = credentialsSecret === undefined ? undefined : await s3Keys(credentials, credentialsSecret);
  const certificates = caSecret === undefined ? undefined : await readKey(ca, caSecret, 'ca.crt');
  return (await import('./s3.ts')).s3Store(details, keys, certificates);
}

async function s3Keys(folder: string, secret: string): Promise<S3Keys> {
  const sessionToken = await readOptionalKey(folder, 'sessionToken');
  return {
    accessKeyId: await readKey(folder, secret, 'accessKeyID'),
    secretAccessKey: await readKey(folder, secret, 'secretAccessKey'),
    ...(sessionToken === undefined ? {} : { sessionToken }),
  };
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

/** The value of a key of a Secret. People make Secrets from files, so a line break at the end does not count. Throws `Refused` if the key is absent. */
async function readKey(folder: string, secret: string, key: string): Promise<string> {
  const value = await readOptionalKey(folder, key);
  if (value === undefined)
    throw new StoreError('Refused', `The Secret ${secret} does not exist, or has no value for ${key}.`);
  return value;
}

async function readOptionalKey(folder: string, key: string): Promise<string | undefined> {
  const value = (await readFile(join(folder, key), 'utf8').catch(absent))?.trim();
  return value === '' ? undefined : value;
}

function absent(error: NodeJS.ErrnoException): undefined {
  if (error.code !== 'ENOENT') throw error;
}
