// A server with the API of Google Cloud Storage behind a faulty proxy, and the metadata server that gives a Pod its identity.
import type { Destination } from '../../../src/crd/schema/destination.ts';
import type { FaultyTestEnv } from '../../contract/stores/outages.contract.ts';
import { FaultyProxy, type CannedResponse, type FaultInjector, type RequestMatcher } from './faulty-proxy.ts';
import { bucket, startServer, storeProgram } from './store.ts';

export interface GoogleTestEnv extends FaultyTestEnv {
  readonly metadata: FaultyProxy;
  /** The port of the store for another proxy in front of it. */
  readonly port: number;
}

export const jsonResponse = (status: number, body: object, headers = {}): CannedResponse => ({
  status,
  headers: { 'content-type': 'application/json', ...headers },
  body: JSON.stringify(body),
});

export const podToken = jsonResponse(
  200,
  { access_token: 'of-the-pod', expires_in: 3600 },
  { 'metadata-flavor': 'Google' },
);

const isPart: RequestMatcher = ({ method }) => method === 'PUT';
const isLast: RequestMatcher = (seen) => isPart(seen) && seen.headers['content-range']?.endsWith('/*') === false;

export async function startGoogleTestEnv(): Promise<GoogleTestEnv> {
  const program = await storeProgram('fake-gcs-server');
  const [proxy, front, metadata] = await Promise.all([FaultyProxy.start(), FaultyProxy.start(), FaultyProxy.start()]);
  const server = await startServer((port, folder) => [
    program,
    '-scheme=http',
    '-host=127.0.0.1',
    `-port=${port}`,
    '-backend=filesystem',
    `-filesystem-root=${folder}`,
  ]);
  proxy.target = front.port;
  front.target = server.port;
  front.fault = ignoringKnownParts();
  metadata.fault = () => podToken;
  Object.assign(process.env, {
    STORAGE_EMULATOR_HOST: `http://127.0.0.1:${proxy.port}`,
    GCE_METADATA_HOST: `127.0.0.1:${metadata.port}`,
    METADATA_SERVER_DETECTION: 'assume-present',
  });
  const at = (bucket: string): Destination => ({ type: 'GCS', gcs: { bucket } });
  return {
    destination: at(bucket),
    missing: at('missing'),
    credentials: {},
    cleans: false,
    stop() {
      front.reset();
      return server.stop();
    },
    close: async () => void (await Promise.all([proxy, front, metadata, server].map((each) => each.close()))),
    proxy,
    metadata,
    port: front.port,
    isPart,
    isLast,
    isDownload: ({ url }) => url.includes('alt=media'),
  };
}

/**
 * Google ignores the bytes of an upload that it has already, and remembers an upload that is over. This server would append the bytes again, and
 * forget the upload. After a last part, an object has the name, be it that of this upload or another one.
 */
function ignoringKnownParts(): FaultInjector {
  const known = new Set<string>();
  return (seen) => {
    const [range, end] = /-(\d+)\/.+$/.exec(seen.headers['content-range'] ?? '') ?? [];
    if (range === undefined) return undefined;
    const part = `${seen.url} ${range}`;
    if (known.has(part)) return isLast(seen) ? { status: 412 } : { status: 308, headers: { range: `bytes=0-${end}` } };
    known.add(part);
    return undefined;
  };
}
