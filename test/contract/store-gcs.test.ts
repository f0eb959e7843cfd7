/**
 * The contract of Store, kept by the client of Google Cloud Storage against a server with its API, with the cloud identity of a Pod.
 *
 * @level full
 * @builds fake-gcs-server
 */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { Destination } from '../../src/crd/destination.ts';
import { bucket, startServer, storeProgram, type StoreGround } from '../support/store-ground.ts';
import { storeContract } from './stores/store.contract.ts';

async function gcs(): Promise<StoreGround> {
  const program = await storeProgram('fake-gcs-server');
  const server = await startServer((port, folder) => [
    program,
    '-scheme=http',
    '-host=127.0.0.1',
    `-port=${port}`,
    `-external-url=http://127.0.0.1:${port}`,
    '-backend=filesystem',
    `-filesystem-root=${folder}`,
  ]);
  const identities = await identityServer();
  Object.assign(process.env, {
    STORAGE_EMULATOR_HOST: `http://127.0.0.1:${server.port}`,
    GCE_METADATA_HOST: identities.host,
    METADATA_SERVER_DETECTION: 'assume-present',
  });
  const at = (bucket: string): Destination => ({ type: 'GCS', gcs: { bucket } });
  return {
    destination: at(bucket),
    missing: at('missing'),
    credentials: {},
    cleans: false,
    stop: server.stop,
    async close() {
      identities.close();
      await server.close();
    },
  };
}

/** What Google's metadata server tells a Pod of its identity. */
async function identityServer() {
  const token = JSON.stringify({ access_token: 'token', expires_in: 3600, token_type: 'Bearer' });
  const server = createServer(({ url = '' }, response) => {
    const isToken = url.includes('/token');
    response
      .setHeader('Metadata-Flavor', 'Google')
      .setHeader('Content-Type', isToken ? 'application/json' : 'text/plain');
    response.end(isToken ? token : 'project');
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const address = server.address();
  if (address === null || typeof address === 'string') throw new Error('the server has no port');
  return { host: `127.0.0.1:${address.port}`, close: () => server.close() };
}

storeContract('Google Cloud Storage', gcs);
