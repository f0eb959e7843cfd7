// Writes an object to S3, with the options that the bucket accepts. The upload is our own, because `@aws-sdk/lib-storage` copies each part, and returns before
// it has aborted a failed upload.
import { createHash } from 'node:crypto';
import {
  AbortMultipartUploadCommand,
  CompleteMultipartUploadCommand,
  CreateMultipartUploadCommand,
  ListObjectsV2Command,
  PutObjectCommand,
  UploadPartCommand,
  type CompletedPart,
  type CreateMultipartUploadRequest,
} from '@aws-sdk/client-s3';
import { StoreError } from '../errors.ts';
import type { Writing } from './client.ts';
import { codeOf } from './failures.ts';
import { mostParts, partSizeFor, partsOf, sendParts } from './parts.ts';
import type { Ask } from './patience.ts';
import type { Bucket } from './s3-bucket.ts';
import { answerIn, ConnectionError, isAboutKeys, isUnknownRequest, type Details } from './s3-failures.ts';

export async function upload(bucket: Bucket, name: string, body: AsyncIterable<Uint8Array>, writing: Writing) {
  const partSize = partSizeFor(writing.expectedSize);
  const upload = new Upload(bucket, name, writing.ask);
  try {
    await sendParts(partsOf(body, partSize), (part, number) =>
      // One request is enough for a small object.
      number === 1 && part.length < partSize ? upload.put(part) : upload.send(part, number),
    );
    await upload.complete();
  } catch (error) {
    await upload.abort();
    if (answerIn(error).name !== 'NoSuchUpload') throw error;
    // No request can go on with this upload, but nobody must act.
    throw new StoreError('Unreachable', 'NoSuchUpload: The store has lost the parts of the upload', { cause: error });
  }
}

type Checksum = 'None' | 'MD5' | 'CRC32';

/** The ACL, encryption and storage class of a write. */
type Wishes = Pick<CreateMultipartUploadRequest, 'ACL' | 'ServerSideEncryption' | 'SSEKMSKeyId' | 'StorageClass'>;

/** Multiplies the idle timeout for a part: its end is still in the buffers of the system and of proxies when the last byte has left the agent. */
const partSlowness = 2;

class Upload {
  readonly #bucket: Bucket;
  readonly #object: { readonly Bucket: string; readonly Key: string };
  readonly #ask: Ask;
  readonly #parts: CompletedPart[] = [];
  #size = 0;
  #id: string | undefined;
  /** The checksum kind that the bucket accepts, found out with the first part. */
  #checksum: Promise<Checksum> | undefined;

  constructor(bucket: Bucket, name: string, ask: Ask) {
    this.#bucket = bucket;
    this.#object = { Bucket: bucket.details.bucket, Key: name };
    this.#ask = ask;
  }

  async put(Body: Uint8Array): Promise<void> {
    const { details } = this.#bucket;
    const refusal = await this.#refuseIfTaken();
    await withWishes(details, this.#object.Key, (wishes) =>
      withCondition((condition) =>
        withChecksum(details, (checksum) => {
          const input = { ...this.#object, ...wishes, ...condition, ...checksumOf(Body, checksum), Body };
          return this.#ask(
            (signal, alive) => this.#bucket.send(new PutObjectCommand(input), signal, alive),
            partSlowness,
          );
        }),
      ),
    ).catch((error: unknown) => {
      // A store can refuse and hang up while the body is on its way. Then Node reports only the broken connection.
      throw error instanceof ConnectionError && isAboutKeys(refusal) ? refusal : error;
    });
  }

  async send(part: Uint8Array, number: number): Promise<void> {
    if (number > mostParts)
      throw new StoreError('Refused', `The data is larger than expected, and than ${mostParts} parts`);
    this.#size += part.length;
    if (this.#checksum === undefined) await (this.#checksum = this.#begin(part));
    else await this.#sendPart(part, number, await this.#checksum);
  }

  #begin(first: Uint8Array): Promise<Checksum> {
    const { details } = this.#bucket;
    return withChecksum(details, async (checksum) => {
      // An upload has one kind of checksum from its start.
      await this.abort();
      const { UploadId } = await withWishes(details, this.#object.Key, (wishes) => {
        const input = { ...this.#object, ...wishes, ...(checksum === 'CRC32' ? crc32 : {}) };
        return this.#ask((signal) => this.#bucket.send(new CreateMultipartUploadCommand(input), signal));
      });
      if (UploadId === undefined) throw new StoreError('Refused', 'The answer is not one of S3. Check `s3.endpoint`');
      this.#id = UploadId;
      await this.#sendPart(first, 1, checksum);
      return checksum;
    });
  }

  async #sendPart(Body: Uint8Array, PartNumber: number, checksum: Checksum): Promise<void> {
    const input = { ...this.#object, UploadId: this.#id, PartNumber, ...checksumOf(Body, checksum), Body };
    const { ETag, ChecksumCRC32 } = await this.#ask(
      (signal, alive) => this.#bucket.send(new UploadPartCommand(input), signal, alive),
      partSlowness,
    );
    this.#parts[PartNumber - 1] = { PartNumber, ETag, ChecksumCRC32 };
  }

  async complete(): Promise<void> {
    if (this.#id === undefined) return;
    await this.#refuseIfTaken();
    const input = { ...this.#object, UploadId: this.#id, MultipartUpload: { Parts: this.#parts } };
    // Some stores copy all parts before they answer.
    const slowness = partSlowness + this.#size / 2 ** 30;
    await withCondition((condition) =>
      this.#ask(async (signal) => {
        const answer = await this.#bucket.send(new CompleteMultipartUploadCommand({ ...input, ...condition }), signal);
        // The answer begins with 200 and spaces, before the store knows the result.
        if ((answer.ETag ?? answer.Key) === undefined) throw new StoreError('Unreachable', 'The last answer broke off');
      }, slowness),
    );
  }

  /**
   * Throws `Exists` if a list shows the object, for stores that refuse or ignore If-None-Match. Names are unique by themselves, so credentials that cannot list
   * are no obstacle: this then resolves to the error of the list.
   */
  async #refuseIfTaken(): Promise<unknown> {
    const { Bucket, Key } = this.#object;
    const list = new ListObjectsV2Command({ Bucket, Prefix: Key, MaxKeys: 1 });
    const [found] = await Promise.allSettled([this.#bucket.send(list)]);
    if (found.status === 'rejected') return found.reason;
    if (found.value.Contents?.[0]?.Key === Key) throw new StoreError('Exists', 'An object with this name exists');
    return undefined;
  }

  /** Aborts the multipart upload. Tries once and never throws: the caller has an error to report already, and the next attempt removes what stays. */
  async abort(): Promise<void> {
    if (this.#id === undefined) return;
    const abort = new AbortMultipartUploadCommand({ ...this.#object, UploadId: this.#id });
    this.#id = undefined;
    await this.#bucket.send(abort).catch(() => undefined);
  }
}

const crc32 = { ChecksumAlgorithm: 'CRC32' } as const;

function checksumOf(body: Uint8Array, checksum: Checksum) {
  if (checksum === 'MD5') return { ContentMD5: createHash('md5').update(body).digest('base64') };
  return checksum === 'CRC32' ? crc32 : {};
}

/** Whether the store refused with 400. The stores have no common code for "this header is missing", or for "this header is unknown". */
function isBadRequest(error: unknown): boolean {
  const answer = answerIn(error);
  return answer.status === 400 && codeOf(answer) === 'Refused';
}

/**
 * Writes with CRC32 on AWS or if configured. Otherwise tries no checksum, MD5, then CRC32: a bucket with Object Lock requires one. All stores know MD5, so that
 * refusal tells best what else is wrong.
 */
async function withChecksum<T>(
  { checksums, endpoint }: Details,
  write: (checksum: Checksum) => Promise<T>,
): Promise<T> {
  if (checksums === 'Always' || (checksums === undefined && endpoint === undefined)) return write('CRC32');
  const wantsOther = (error: unknown): boolean => isBadRequest(error) && !isUnknownRequest(error);
  return write('None').catch((error: unknown) => {
    if (!wantsOther(error)) throw error;
    return write('MD5').catch((error: unknown) => {
      if (!wantsOther(error)) throw error;
      return write('CRC32').catch(keep(error));
    });
  });
}

/** Writes with the condition "no object has this name", and again without it if the store does not support it. */
function withCondition<T>(write: (condition: { readonly IfNoneMatch?: '*' }) => Promise<T>): Promise<T> {
  return write({ IfNoneMatch: '*' }).catch((error: unknown) => {
    if (!isBadRequest(error) && !isUnknownRequest(error)) throw error;
    return write({});
  });
}

/**
 * Writes with the configured options, and tries variants after AccessDenied. A manifest is small and often read, so it gets the storage class only if a policy
 * insists. The policy of a bucket in another account often insists on the ACL `bucket-owner-full-control`.
 */
async function withWishes<T>(details: Details, name: string, write: (wishes: Wishes) => Promise<T>): Promise<T> {
  const { encryption: ServerSideEncryption, kmsKeyID: SSEKMSKeyId, storageClass } = details;
  // The type has only the classes of AWS, and other stores have their own.
  const all: Wishes = { ServerSideEncryption, SSEKMSKeyId, ...Object({ StorageClass: storageClass }) };
  const spared = name.endsWith('.json') && storageClass !== undefined ? [{ ...all, StorageClass: undefined }] : [];
  const isDenied = (error: unknown): boolean => answerIn(error).name === 'AccessDenied';
  const [first, ...others] = [...spared, all, { ...all, ACL: 'bucket-owner-full-control' } as const];
  const next = (tried: Promise<T>, wishes: Wishes): Promise<T> =>
    tried.catch((error: unknown) => {
      if (!isDenied(error)) throw error;
      return write(wishes).catch(keep(error));
    });
  return others.reduce(next, write(first));
}

/** For `catch`: if a fallback is refused too, throws the earlier refusal, which is the one to report. */
const keep =
  (earlier: unknown) =>
  (error: unknown): never => {
    const answer = answerIn(error);
    throw answer.status !== undefined && codeOf(answer) === 'Refused' ? earlier : error;
  };
