// A real server with the API of S3, behind a faulty proxy.
import type { S3Destination } from '../../../src/stores/s3-failures.ts';
import type { FaultyTestEnv } from '../../contract/stores/outages.contract.ts';
import { FaultyProxy, type CannedResponse, type RequestMatcher } from './faulty-proxy.ts';
import { bucket, startServer, storeProgram } from './store.ts';

export const s3Keys = { accessKeyID: 'the-access-key', secretAccessKey: 'the-secret-key' };

export const isPart: RequestMatcher = ({ url }) => url.includes('partNumber=');
export const isPut: RequestMatcher = (seen) => seen.method === 'PUT' && !isPart(seen);
export const isCompletion: RequestMatcher = ({ method, url }) => method === 'POST' && url.includes('uploadId=');
export const isLast: RequestMatcher = (seen) => isPut(seen) || isCompletion(seen);
const isDownload: RequestMatcher = ({ url }) => url.includes('x-id=GetObject');

export const s3At = (endpoint: string, more: Partial<S3Destination> = {}) =>
  ({ type: 'S3', s3: { bucket, endpoint, pathStyle: true, credentialsSecret: 'credentials', ...more } }) as const;

/** `direct`: the destination leads past the proxy, which reads a whole request before the store can refuse it. */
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
    isLast,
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
