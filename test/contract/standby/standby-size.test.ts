/**
 * The feeder between real members, with data that is large enough to change what it does.
 *
 * @level full
 * @builds etcd-3.4 etcd-3.6
 */
import { expect, jest, test } from '@jest/globals';
import { base64 } from '../../support/environments/gateway.ts';
import { Migration } from '../../support/environments/migration.ts';

jest.setTimeout(300_000);

const oneMiB = 'x'.repeat(2 ** 20);

test.each([
  ['3.6', undefined],
  ['3.4', 'RevisionTooLarge'],
] as const)('a member with etcd %s can restart after a large revision of the source', async (from, cause) => {
  await using move = await Migration.open({ from, copyTLS: { peer: 'On' } });
  for (let count = 0; count < 11; count += 1) await move.put(`key/${count}/${oneMiB}`, { value: '' });
  await move.begin();
  const { header } = await move.callAsRoot('kv/deleterange', { key: base64('key/'), range_end: base64('key0') });
  const state = await move.waitForState(({ halt, copy }) => halt !== undefined || copy?.revision === header.revision);
  expect(state.halt?.cause).toBe(cause);
  await move.killMembers(move.member);
  await move.until(() => move.callAsRoot('maintenance/status', {}, move.member));
});
