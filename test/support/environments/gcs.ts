// A server with the API of Google Cloud Storage behind a faulty proxy, and the metadata server that gives a Pod its
// identity.
import type { Destination } from '../../../src/crd/schema/destination.ts';
import type { FaultyTestEnv } from '../../contract/stores/outages.contract.ts';
import { FaultyProxy, type CannedResponse, type FaultInjector, type RequestMatcher } from './faulty-proxy.ts';
import { bucket, startServer, storeProgram } from './store.ts';

/** A fake Google Cloud Storage server behind a fault-injecting proxy, with a mock of the GCE metadata server. */
export interface GoogleTestEnv extends FaultyTestEnv {
  readonly metadata: FaultyProxy;
  /** The port of the store for another proxy in front of it. */
  readonly port: number;
}

/** Builds a canned HTTP response with a JSON body. */
export const jsonResponse = (status: number, body: object, headers = {}): CannedResponse => ({
  status,
  headers: { 'content-type': 'application/json', ...headers },
  body: JSON.stringify(body),
});

/** The mock GCE metadata server's response with the access token of a Pod. */
export const podToken = jsonResponse(
  200,
  { access_token: 'of-the-pod', expires_in: 3600 },
  { 'metadata-flavor': 'Google' },
);

/** Matches a request that uploads one chunk of a resumable GCS upload. */
const isPart: RequestMatcher = ({ method }) => method === 'PUT';
/** Matches the request that uploads the final chunk of a resumable GCS upload. */
const isFinalChunk: RequestMatcher = (seen) => isPart(seen) && seen.headers['content-range']?.endsWith('/*') === false;

/**
 * Starts a fake Google Cloud Storage server, its fault-injecting proxy and a mock metadata server, and points this
 * process at them.
 */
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
  // Otherwise a retried chunk would count as known while a slow server is still storing it.
  front.inOrder = true;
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
    close: async () => {
      await Promise.all([proxy, front, metadata, server].map((each) => each.close()));
    },
    proxy,
    metadata,
    port: front.port,
    isPart,
    isLast: isFinalChunk,
    isDownload: ({ url }) => url.includes('alt=media'),
  };
}

/**
 * Answers repeated upload chunks as real GCS does, which ignores bytes that it has and remembers a finished upload. The
 * fake server would append them again, and forget the upload. After a last chunk, an object has the name, from this
 * upload or another one.
 */
function ignoringKnownParts(): FaultInjector {
  const known = new Set<string>();
  return (seen) => {
    const [range, end] = /-(\d+)\/.+$/.exec(seen.headers['content-range'] ?? '') ?? [];
    if (range === undefined) return undefined;
    const part = `${seen.url} ${range}`;
    if (known.has(part))
      return isFinalChunk(seen) ? { status: 412 } : { status: 308, headers: { range: `bytes=0-${end}` } };
    known.add(part);
    return undefined;
  };
}
