// Revocation lists that are long or damaged, and files with several: one of each CA, or a list and its delta.
import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { issueAuthority, issueRevocationList } from '../../../src/pki/issue.ts';
import { maxRevocationListBytes, readRevocationLists } from '../../../src/pki/revocation.ts';
import { revocationListPEM, revokedSerialsIn, withMoreEntries } from '../../support/builders/revocation-lists.ts';

const authority = await issueAuthority('CA', { startsAt: 0, endsAt: 1_000_000 });

test('the one list has the entries of all, whatever their numbers are', async () => {
  const serial = fc.nat(2 ** 30 - 1).map((n) => (0x1000_0000 + n).toString(16));
  const anyList = fc.oneof(fc.constant([]), fc.uniqueArray(serial, { maxLength: 38, size: 'max' }));
  const property = fc.property(fc.array(anyList, { minLength: 1, maxLength: 3 }), async (serials) => {
    const lists = await Promise.all(serials.map((each) => issueRevocationList(authority, 0, each)));
    const read = await readRevocationLists(Buffer.from(lists.map(revocationListPEM).join('')));
    expect(revokedSerialsIn(read)).toEqual(serials.flat());
  });
  await fc.assert(property, { seed: 1, numRuns: 20, plugins: [fc.unbiased()] });
});

const short = await issueRevocationList(authority, 0, ['1234']);

test('a long list stays as it is', async () => {
  const list = withMoreEntries(short, 1_500);
  expect((await readRevocationLists(Buffer.from(revocationListPEM(list))))?.equals(list)).toBe(true);
});

test('a list that fills its Secret keeps each serial number, and leaves room for a certificate', async () => {
  const list = withMoreEntries(short, 21_390);
  expect(2 ** 20 - list.length).toBeLessThan(1_000);
  const read = await readRevocationLists(list);
  expect(read?.length).toBeLessThanOrEqual(maxRevocationListBytes);
  expect(revokedSerialsIn(read).join()).toBe(revokedSerialsIn(list).join());
});

test('a list is refused if a tag or a length in any of its entries is damaged', async () => {
  const list = withMoreEntries(short, 50);
  const entryBytes = 49;
  const first = list.indexOf(Buffer.from('302f02107f', 'hex'));
  const headers = [0, 1, 2, 3, 20, 21, 35, 36, 37, 38, 39, 40, 44, 45];
  const property = fc.property(fc.nat(49), fc.constantFrom(...headers), fc.nat(254), async (entry, at, by) => {
    const damaged = Buffer.from(list);
    const position = first + entry * entryBytes + at;
    damaged.writeUInt8(list.readUInt8(position) ^ (by + 1), position);
    expect(await readRevocationLists(damaged)).toBeUndefined();
  });
  await fc.assert(property, { seed: 1, numRuns: 200 });
});
