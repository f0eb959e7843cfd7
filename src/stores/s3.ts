// Amazon S3, and stores with the same API.
import { Readable } from 'node:stream';
import {
  AbortMultipartUploadCommand,
  DeleteObjectCommand,
  GetObjectCommand,
  ListMultipartUploadsCommand,
  ListObjectsCommand,
  ListObjectsV2Command,
  type ListMultipartUploadsCommandOutput,
  type _Object,
} from '@aws-sdk/client-s3';
import { StoreError } from '../errors.ts';
import { parseContentRange, type StoreClient } from './client.ts';
import type { RetryRequest, RetryPolicy } from './retry.ts';
import { connectToBucket, listablePrefix, type S3Bucket, type SecretFolders } from './s3-bucket.ts';
import { parseS3Error, classifyS3Error, isNotImplemented, type S3Destination } from './s3-failures.ts';
import { putToS3, uploadToS3 } from './s3-upload.ts';

/** The client for an S3 destination. Throws a StoreError if a Secret lacks a key. */
export async function createS3Client(
  details: S3Destination,
  folders: SecretFolders,
  policy: RetryPolicy,
): Promise<StoreClient> {
  const bucket = await connectToBucket(details, folders, policy);
  const Bucket = details.bucket;
  return {
    write: (name, body, writing) => uploadToS3(bucket, name, body, writing),
    put: (name, bytes, ask) => putToS3(bucket, name, bytes, ask),
    async read(Key, from, signal) {
      const Range = from === 0 ? undefined : `bytes=${from}-`;
      const answer = await bucket.send(new GetObjectCommand({ Bucket, Key, Range }), signal);
      const body = answer.Body instanceof Readable ? answer.Body : Readable.from([]);
      return { ...parseContentRange(answer.ContentRange, answer.ContentLength), version: answer.ETag, body };
    },
    async list(prefix, ask) {
      const Prefix = listablePrefix(bucket, prefix);
      const objects = (await listObjectsV2(bucket, Prefix, ask)) ?? (await listObjectsV1(bucket, Prefix, ask));
      return objects.map(({ Key = '', Size = 0 }) => ({ name: Key, size: Size }));
    },
    // Not several at once: that request has a checksum which some stores refuse.
    async delete(Key, signal) {
      await bucket.send(new DeleteObjectCommand({ Bucket, Key }), signal).catch(ignoreErrorNamed('NoSuchKey'));
    },
    clean: (prefix, ask) => abortUploads(bucket, prefix, ask).catch(ignoreErrorNamed('NoSuchUpload')),
    failureOf: (error) => classifyS3Error(error, details),
    secrets: bucket.secrets,
  };
}

/**
 * Lists with ListObjectsV2. Undefined if the store supports only version 1: it refuses the request, or truncates a page
 * without a token.
 */
async function listObjectsV2(
  bucket: S3Bucket,
  Prefix: string,
  ask: RetryRequest,
): Promise<readonly _Object[] | undefined> {
  const objects: _Object[] = [];
  for (let ContinuationToken: string | undefined; ;) {
    const input = { Bucket: bucket.details.bucket, Prefix, ContinuationToken };
    const page = await ask((signal) => bucket.send(new ListObjectsV2Command(input), signal)).catch((error: unknown) => {
      if (!isNotImplemented(error)) throw error;
    });
    if (page === undefined) return undefined;
    objects.push(...(page.Contents ?? []));
    const next = page.NextContinuationToken ?? '';
    if (next === '') return page.IsTruncated === true ? undefined : objects;
    if (next === ContinuationToken) return undefined;
    ContinuationToken = next;
  }
}

/**
 * Lists all S3 objects under a prefix with the older ListObjects API, page by page. Throws instead of returning a
 * partial list.
 */
async function listObjectsV1(bucket: S3Bucket, Prefix: string, ask: RetryRequest): Promise<readonly _Object[]> {
  const objects: _Object[] = [];
  for (let Marker: string | undefined; ;) {
    const input = { Bucket: bucket.details.bucket, Prefix, Marker };
    const { Contents = [], IsTruncated } = await ask((signal) => bucket.send(new ListObjectsCommand(input), signal));
    objects.push(...Contents);
    if (IsTruncated !== true) return objects;
    const last = Contents.at(-1)?.Key;
    // With a part of the list, an old snapshot would count as the newest.
    if (last === undefined || last === Marker) throw new StoreError('Refused', 'The store sends only a part of a list');
    Marker = last;
  }
}

/**
 * Aborts the unfinished multipart uploads under a prefix. Finds none on MinIO, which lists them only by whole name, and
 * removes them itself after a day.
 */
async function abortUploads(bucket: S3Bucket, prefix: string, ask: RetryRequest): Promise<void> {
  const Prefix = listablePrefix(bucket, prefix);
  const Bucket = bucket.details.bucket;
  for (let last: ListMultipartUploadsCommandOutput | undefined; ;) {
    const input = { Bucket, Prefix, KeyMarker: last?.NextKeyMarker, UploadIdMarker: last?.NextUploadIdMarker };
    const page = await ask((signal) => bucket.send(new ListMultipartUploadsCommand(input), signal));
    // Other uploads are those of other agents.
    for (const { Key, UploadId } of (page.Uploads ?? []).filter(({ Key }) => Key?.startsWith(prefix))) {
      const abort = (signal: AbortSignal) =>
        bucket.send(new AbortMultipartUploadCommand({ Bucket, Key, UploadId }), signal);
      await ask(abort).catch(ignoreErrorNamed('NoSuchUpload'));
    }
    // A directory bucket has only the marker of the key.
    const isRepeated = page.NextKeyMarker === input.KeyMarker && page.NextUploadIdMarker === input.UploadIdMarker;
    if (page.IsTruncated !== true || isRepeated) return;
    last = page;
  }
}

/** For `catch`: ignores one S3 error. Some stores answer with an error if there is nothing to do. */
const ignoreErrorNamed =
  (name: string) =>
  (error: unknown): void => {
    if (parseS3Error(error).name !== name) throw error;
  };
