// Google Cloud Storage.
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { RETRYABLE_ERR_FN_DEFAULT, Storage } from '@google-cloud/storage';
import type { Destination } from '../crd/destination.ts';
import type { Client } from './client.ts';
import type { Failure } from './failures.ts';

/** The client keeps one part in memory, so that it can send it again. */
const chunkSize = 8 << 20;

/** The content of `serviceAccount.json`. */
export interface ServiceAccount {
  readonly project_id?: string;
  readonly client_email?: string;
  readonly private_key?: string;
}

/** Without a service account: the cloud identity. */
export function gcsStore(details: NonNullable<Destination['gcs']>, account: ServiceAccount | undefined): Client {
  const identity = account === undefined ? {} : { credentials: account, projectId: account.project_id ?? '' };
  const storage = new Storage({ ...identity, retryOptions: { retryableErrorFn: isWorthAnotherTry } });
  const bucket = storage.bucket(details.bucket);
  return {
    async write(name, body) {
      // A condition of the store: no object has this name.
      const onlyNew = { preconditionOpts: { ifGenerationMatch: 0 } };
      const upload = bucket.file(name).createWriteStream({ resumable: true, chunkSize, ...onlyNew });
      await pipeline(Readable.from(body), upload);
    },
    async read(name, start) {
      const [{ size, generation }] = await bucket.file(name).getMetadata();
      const body = bucket.file(name).createReadStream(start === 0 ? {} : { start });
      return { start, size: Number(size), version: String(generation), body };
    },
    async list(prefix) {
      const [files] = await bucket.getFiles({ prefix });
      return files.map(({ name, metadata }) => ({ name, size: Number(metadata.size) }));
    },
    async delete(name) {
      try {
        await bucket.file(name).delete();
      } catch (error) {
        if (failureOf(error).status !== 404) throw error;
      }
    },
    // The store lists no unfinished uploads, and drops them after a week.
    clean: async () => undefined,
    failureOf: account === undefined ? (error) => withoutIdentity(error) ?? failureOf(error) : failureOf,
    secrets: account?.private_key === undefined ? [] : [account.private_key],
  };
}

/**
 * The client looks for an identity before it sends a request. This error has neither a code nor a status. The same is true for an upload that was
 * cut off, and that error is a RangeError.
 */
function withoutIdentity(error: unknown): Failure | undefined {
  if (Object(error).name === 'RangeError') return undefined;
  const { status, code, type }: { status?: unknown; code?: unknown; type?: unknown } = Object(error);
  if ([status, code, type].some((value) => value !== undefined)) return undefined;
  return { code: 'Refused', words: 'The Pod has no cloud identity, and the destination has no credentialsSecret' };
}

const mostRetries = 3;

/** The client leaves the counting to this function: without it, a request to a store that does not answer is repeated for ever. */
function isWorthAnotherTry(error: RetriedError): boolean {
  return (error?.config?.retryConfig?.currentRetryAttempt ?? 0) < mostRetries && RETRYABLE_ERR_FN_DEFAULT(error);
}

type RetriedError = Parameters<typeof RETRYABLE_ERR_FN_DEFAULT>[0];

/** Some errors of this client are no instance of Error, and the code of an answer is its status. */
function failureOf(error: unknown): Failure {
  const { status, code }: { status?: unknown; code?: unknown } = Object(error);
  return { status: [status, code].find((value) => typeof value === 'number') };
}
