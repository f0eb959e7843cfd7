/**
 * The contract of Store, kept by the client of S3 against a real server.
 *
 * @level core
 * @builds versitygw
 */
import type { Destination } from '../../src/crd/destination.ts';
import { bucket, startServer, storeProgram, type StoreGround } from '../support/store-ground.ts';
import { storeContract } from './stores/store.contract.ts';

type Details = NonNullable<Destination['s3']>;

const credentials = { accessKeyID: 'the-access-key', secretAccessKey: 'the-secret-key' };

async function s3(checksums?: Details['checksums']): Promise<StoreGround> {
  const program = await storeProgram('versitygw');
  const keys = ['--access', credentials.accessKeyID, '--secret', credentials.secretAccessKey];
  const server = await startServer((port, folder) =>
    [program, ...keys, '--port', `127.0.0.1:${port}`, '--quiet'].concat('posix', folder),
  );
  const at = (bucket: string): Destination => ({
    type: 'S3',
    s3: {
      bucket,
      endpoint: `http://127.0.0.1:${server.port}`,
      pathStyle: true,
      credentialsSecret: 'credentials',
      ...(checksums === undefined ? {} : { checksums }),
    },
  });
  return {
    destination: at(bucket),
    missing: at('missing'),
    credentials,
    wrong: { ...credentials, secretAccessKey: 'another-secret-key' },
    cleans: true,
    stop: server.stop,
    close: server.close,
  };
}

storeContract('S3', () => s3());
storeContract('S3 with checksums', () => s3('Always'));
