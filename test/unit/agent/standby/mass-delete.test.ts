import { expect, test } from '@jest/globals';
import { encodeRaftRequest } from '../../../../src/agent/history/requests.ts';
import { deletedRangeOf } from '../../../../src/agent/standby/mass-delete.ts';

/** Three such keys make a transaction large. */
const longKey = (name: string) => Buffer.from(name.repeat(200_000));
const deleteOf = (key: Uint8Array) => ({ requestDeleteRange: { key } });
const [a, b, c] = [deleteOf(longKey('a')), deleteOf(longKey('b')), deleteOf(longKey('c'))];

test('the range of a mass delete ends right after its last key', () => {
  const range = deletedRangeOf(encodeRaftRequest({ txn: { success: [a, b, c] } }));
  expect(range?.count).toBe(3n);
  expect(longKey('a').compare(range?.key ?? Buffer.alloc(0))).toBe(0);
  expect(Buffer.from(`${longKey('c').toString()}\0`).compare(range?.rangeEnd ?? Buffer.alloc(0))).toBe(0);
});

test.each([
  ['is small', [deleteOf(Buffer.from('a')), deleteOf(Buffer.from('b'))]],
  ['has a put', [a, { requestPut: { key: longKey('b') } }, c]],
  ['deletes keys in another order', [a, c, b]],
])('a transaction that %s becomes no range delete', (_, success) => {
  expect(deletedRangeOf(encodeRaftRequest({ txn: { success } }))?.count).toBeUndefined();
});
