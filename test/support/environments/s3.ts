// A real server with the API of S3, behind a faulty proxy.
import type { S3Destination } from '../../../src/stores/s3-failures.ts';
import type { FaultyTestEnv } from '../../contract/stores/outages.contract.ts';
import { FaultyProxy, type CannedResponse, type RequestMatcher } from './faulty-proxy.ts';
import { bucket, startServer, storeProgram } from './store.ts';

/** The access key and secret key that the test S3 server accepts. */
export const s3Keys = { accessKeyID: 'the-access-key', secretAccessKey: 'the-secret-key' };

/** Matches an S3 request that uploads one part of a multipart upload. */
export const isPart: RequestMatcher = ({ url }) => url.includes('partNumber=');
/** Matches an S3 PUT of a whole object, not of a part. */
export const isPut: RequestMatcher = (seen) => seen.method === 'PUT' && !isPart(seen);
/** Matches the S3 request that completes a multipart upload. */
export const isCompletion: RequestMatcher = ({ method, url }) => method === 'POST' && url.includes('uploadId=');
/** Matches the S3 request that finishes writing an object: a single PUT, or the completion of a multipart upload. */
export const isFinalUploadRequest: RequestMatcher = (seen) => isPut(seen) || isCompletion(seen);
/** Matches an S3 GetObject request. */
const isDownload: RequestMatcher = ({ url }) => url.includes('x-id=GetObject');

/** The backup destination for the test bucket at this S3 endpoint. */
export const s3At = (endpoint: string, more: Partial<S3Destination> = {}) =>
  ({ type: 'S3', s3: { bucket, endpoint, pathStyle: true, credentialsSecret: 'credentials', ...more } }) as const;

/**
 * Starts a real S3 server behind a fault-injecting proxy. `direct` bypasses the proxy, which reads a whole request
 * before the store can refuse it.
 */
export async function startS3TestEnv(
  more: Partial<S3Destination> = {},
  way: 'direct' | 'proxy' = 'proxy',
): Promise<FaultyTestEnv> {
  const program = await storeProgram('versitygw');
  const keys = ['--access', s3Keys.accessKeyID, '--secret', s3Keys.secretAccessKey];
  const server = await startServer((port, folder) =>
    [program, ...keys, '--port', `127.0.0.1:${port}`, '--quiet'].concat('posix', folder),
  );
  const proxy = await FaultyProxy.start();
  proxy.target = server.port;
  const endpoint = `http://127.0.0.1:${way === 'direct' ? server.port : proxy.port}`;
  return {
    destination: s3At(endpoint, more),
    missing: s3At(endpoint, { ...more, bucket: 'missing' }),
    credentials: s3Keys,
    wrong: { ...s3Keys, secretAccessKey: 'another-secret-key' },
    cleans: true,
    proxy,
    isPart,
    isLast: isFinalUploadRequest,
    isDownload,
    stop: server.stop,
    async close() {
      await proxy.close();
      await server.close();
    },
  };
}

/** An error as S3 sends it. `more` is XML. */
export const s3Error = (
  status: number,
  code: string,
  message = 'The words of the store.',
  more = '',
): CannedResponse => ({
  status,
  headers: { 'content-type': 'application/xml' },
  body: `<?xml version="1.0" encoding="UTF-8"?><Error><Code>${code}</Code><Message>${message}</Message>${more}</Error>`,
});
