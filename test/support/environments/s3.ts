// A real server with the API of S3, behind a faulty proxy.
import type { Details } from '../../../src/stores/s3-failures.ts';
import type { FaultyGround } from '../../contract/stores/outages.contract.ts';
import { FaultyProxy, type Answer, type Matches } from './faulty-proxy.ts';
import { bucket, startServer, storeProgram } from './store.ts';

export const s3Keys = { accessKeyID: 'the-access-key', secretAccessKey: 'the-secret-key' };

export const isPart: Matches = ({ url }) => url.includes('partNumber=');
export const isPut: Matches = (seen) => seen.method === 'PUT' && !isPart(seen);
export const isCompletion: Matches = ({ method, url }) => method === 'POST' && url.includes('uploadId=');
export const isLast: Matches = (seen) => isPut(seen) || isCompletion(seen);
const isDownload: Matches = ({ url }) => url.includes('x-id=GetObject');

export const s3At = (endpoint: string, more: Partial<Details> = {}) =>
  ({ type: 'S3', s3: { bucket, endpoint, pathStyle: true, credentialsSecret: 'credentials', ...more } }) as const;

/** `direct`: the destination leads past the proxy, which reads a whole request before the store can refuse it. */
export async function s3Ground(more: Partial<Details> = {}, way: 'direct' | 'proxy' = 'proxy'): Promise<FaultyGround> {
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
export const s3Error = (status: number, code: string, message = 'The words of the store.', more = ''): Answer => ({
  status,
  headers: { 'content-type': 'application/xml' },
  body: `<?xml version="1.0" encoding="UTF-8"?><Error><Code>${code}</Code><Message>${message}</Message>${more}</Error>`,
});
