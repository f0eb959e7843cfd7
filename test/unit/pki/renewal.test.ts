// When a leaf certificate is issued again.
import { expect, test } from '@jest/globals';
import type { CertificateFacts } from '../../../src/pki/certificate.ts';
import { renewalReasonOf } from '../../../src/pki/renewal.ts';

const leaf: CertificateFacts = {
  digest: 'ab',
  subject: 'CN=server',
  issuer: 'CN=ca 1',
  names: ['a', 'b'],
  startsAt: 1_000,
  endsAt: 90_000,
};
const wanted = { issuer: 'CN=ca 1', issuerEndsAt: 900_000, names: ['b', 'a'], renewBefore: 30_000 };

test.each([
  ['it is good', leaf, wanted, 59_999, undefined],
  ['there is none', undefined, wanted, 50_000, 'Missing'],
  ['another CA issues certificates now', leaf, { ...wanted, issuer: 'CN=ca 2' }, 50_000, 'NewIssuer'],
  ['a name is new', leaf, { ...wanted, names: ['a', 'b', 'c'] }, 50_000, 'NewNames'],
  ['it ends soon', leaf, wanted, 60_000, 'EndsSoon'],
  ['it ends with its CA, as a new one would', leaf, { ...wanted, issuerEndsAt: 90_000 }, 60_000, undefined],
  ['the clock of its issuer was ahead', leaf, wanted, 999, 'NotValidYet'],
])('%s', (_, found, asked, now, expected) => {
  expect(renewalReasonOf(found, asked, now)).toBe(expected);
});
