/**
 * A history in each kind of bucket: recorded from a real member, continued after a restart, and replayed. The other
 * tests use a volume.
 *
 * @level full
 * @builds etcd-3.6, versitygw, fake-gcs-server
 */
import { expect, test } from '@jest/globals';
import { startAzureTestEnv } from '../../support/environments/azure.ts';
import { startGoogleTestEnv } from '../../support/environments/gcs.ts';
import { Recording } from '../../support/environments/recording.ts';
import { startS3TestEnv } from '../../support/environments/s3.ts';
import { openStoreWith } from '../../support/environments/store.ts';
import { expectExact } from './history-exact.contract.ts';
import type { FaultyTestEnv } from '../stores/outages.contract.ts';

test.each<[string, () => Promise<FaultyTestEnv>]>([
  ['S3', startS3TestEnv],
  ['Google Cloud Storage', startGoogleTestEnv],
  ['Azure Blob Storage', startAzureTestEnv],
])(
  'a history in %s is exact, also if the answer to an upload is lost',
  async (_, start) => {
    await using stack = new AsyncDisposableStack();
    const bucket = stack.adopt(await start(), (each) => each.close());
    const recording = stack.use(await Recording.open('3.6'));
    recording.store = await openStoreWith(bucket.destination, bucket.credentials);
    await recording.startMembers();
    recording.record();
    await recording.takeBase();
    await recording.put('first');
    await recording.stop();
    await recording.put('while no recorder runs', 'x'.repeat(1_000_000));
    let lost = 0;
    bucket.proxy.fault = ({ method }) => (['PUT', 'POST'].includes(method) && lost++ === 1 ? 'lostAnswer' : undefined);
    recording.record();
    await recording.waitUntilStored();
    await recording.put('last');
    await expectExact(recording);
    expect(lost).toBeGreaterThan(2);
    expect(recording.state).toMatchObject({ interruptions: [] });
  },
  120_000,
);
