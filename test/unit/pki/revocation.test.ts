// Files with several revocation lists: one of each CA, or a list and its delta.
import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { issueAuthority, issueRevocationList } from '../../../src/pki/issue.ts';
import { readRevocationLists } from '../../../src/pki/revocation.ts';
import { revocationListPEM, revokedSerialsIn } from '../../support/builders/revocation-lists.ts';

const authority = await issueAuthority('CA', { startsAt: 0, endsAt: 1_000_000 });

test('the one list has the entries of all, whatever their numbers are', async () => {
  const serial = fc.nat(2 ** 30 - 1).map((n) => (0x1000_0000 + n).toString(16));
  const anyList = fc.oneof(fc.constant([]), fc.uniqueArray(serial, { maxLength: 38, size: 'max' }));
  const property = fc.asyncProperty(fc.array(anyList, { minLength: 1, maxLength: 3 }), async (serials) => {
    const lists = await Promise.all(serials.map((each) => issueRevocationList(authority, 0, each)));
    const read = await readRevocationLists(Buffer.from(lists.map(revocationListPEM).join('')));
    expect(revokedSerialsIn(read)).toEqual(serials.flat());
  });
  await fc.assert(property, { seed: 1, numRuns: 20, unbiased: true });
});
