// Azure Blob Storage.
import { Readable } from 'node:stream';
import { BlobServiceClient, StorageSharedKeyCredential } from '@azure/storage-blob';
import type { Destination } from '../crd/destination.ts';
import { extentOf, type Client } from './client.ts';
import type { Failure } from './failures.ts';
import type { StoredObject } from './store.ts';

export interface AzureKeys {
  readonly accountName: string;
  readonly accountKey: string;
}

const partSize = 8 << 20;
/** Two parts are on their way while the third is filled. */
const atOnce = 2;

/** Without keys: the cloud identity. */
export async function azureStore(
  { serviceURL, container: name }: NonNullable<Destination['azure']>,
  keys: AzureKeys | undefined,
): Promise<Client> {
  const credential =
    keys === undefined ? await cloudIdentity() : new StorageSharedKeyCredential(keys.accountName, keys.accountKey);
  const retryOptions = { maxTries: 3, retryDelayInMs: 1000 };
  const container = new BlobServiceClient(serviceURL, credential, { retryOptions }).getContainerClient(name);
  return {
    failureOf,
    secrets: keys === undefined ? [] : [keys.accountKey],
    async write(name, body) {
      const conditions = { ifNoneMatch: '*' };
      await container
        .getBlockBlobClient(name)
        .uploadStream(Readable.from(body, { objectMode: false }), partSize, atOnce, { conditions });
    },
    async read(name, from, abortSignal) {
      const answer = await container.getBlobClient(name).download(from, undefined, { abortSignal });
      const body = Readable.from(answer.readableStreamBody ?? []);
      return { ...extentOf(answer.contentRange, answer.contentLength), version: answer.etag, body };
    },
    async list(prefix) {
      const objects: StoredObject[] = [];
      for await (const { name, properties } of container.listBlobsFlat({ prefix })) {
        objects.push({ name, size: properties.contentLength ?? 0 });
      }
      return objects;
    },
    delete: async (name) => void (await container.getBlobClient(name).deleteIfExists()),
    // The store drops the parts of an unfinished upload after a week.
    clean: async () => undefined,
  };
}

/** Loaded only here, because it is a third of the code. */
async function cloudIdentity() {
  const { ManagedIdentityCredential, WorkloadIdentityCredential } = await import('@azure/identity');
  // The variable is set in Pods whose ServiceAccount has an identity. Otherwise the identity is that of the node.
  return process.env['AZURE_FEDERATED_TOKEN_FILE'] === undefined
    ? new ManagedIdentityCredential()
    : new WorkloadIdentityCredential();
}

function failureOf(error: unknown): Failure {
  const { statusCode, code, name }: { statusCode?: number; code?: string; name?: string } = Object(error);
  if (code === 'BlobAlreadyExists') return { code: 'Exists', name: code };
  if (statusCode !== undefined) return { status: statusCode, name: code };
  return name === 'CredentialUnavailableError' ? { code: 'Refused' } : {};
}
