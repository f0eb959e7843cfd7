// Files with several revocation lists: one of each CA, or a list and its delta.
import { expect, test } from '@jest/globals';
import { issueAuthority, issueRevocationList } from '../../../src/pki/issue.ts';
import { readRevocationLists } from '../../../src/pki/revocation.ts';
import { pemOfList, revokedSerialsIn } from '../../support/builders/revocation-lists.ts';

const authority = await issueAuthority('CA', { startsAt: 0, endsAt: 1_000_000 });

test('the one list has the entries of all, whatever their numbers are', async () => {
  let state = 1;
  const next = (below: number) => (state = (state * 48_271) % 2_147_483_647) % below;
  const some = <T>(count: number, make: () => T) => Array.from({ length: count }, make);
  for (let n = 0; n < 20; n += 1) {
    const serials = some(1 + next(3), () => some(next(3) * next(20), () => (0x1000_0000 + next(2 ** 30)).toString(16)));
    const lists = await Promise.all(serials.map((each) => issueRevocationList(authority, 0, each)));
    const read = await readRevocationLists(Buffer.from(lists.map(pemOfList).join('')));
    expect(revokedSerialsIn(read)).toEqual(serials.flat());
  }
});
