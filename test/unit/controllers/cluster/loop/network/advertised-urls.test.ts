// etcd sorts the client URLs of a member, and many tools take the first one for the member itself.
import { expect, test } from '@jest/globals';
import { clientURL, clientURLOfService } from '../../../../../../src/controllers/cluster/desired/names.ts';
import { at, TestEnv, TestOperator } from '../../../../../support/loop/loop.ts';

test('the own URL of a new member sorts before that of the Service, whatever the random bytes are', async () => {
  const env = new TestEnv();
  await env.create(1);
  let next = 0;
  const operator = new TestOperator(env, undefined, { random: (bytes) => new Uint8Array(bytes).fill(next++) });
  const cluster = { ...at, uid: '', domain: 'cluster.local' };
  const urls: string[] = [];
  for (let passes = 0; passes < 30; passes += 1) {
    await operator.pass();
    urls.push(
      ...(operator.memory.observed('prod/shop')?.freshNames ?? []).map((name) => clientURL(cluster, name, 'https:')),
    );
  }
  expect(urls.length).toBeGreaterThan(200);
  expect(urls.filter((url) => url > clientURLOfService(cluster, 'https:'))).toEqual([]);
});
