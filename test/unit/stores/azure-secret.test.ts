// A SAS token as people paste it, and what it tells about itself.
import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { sasTokenProblem, parseSasToken } from '../../../src/stores/azure-secret.ts';

const url = 'https://account.blob.core.windows.net/';

const places: readonly ((query: string) => string)[] = [
  (query) => query,
  (query) => `?${query}`,
  (query) => `${url}?${query}`,
  (query) => `${url}snapshots?restype=container&comp=list&${query}`,
  (query) => `BlobEndpoint=${url};SharedAccessSignature=${query}`,
  (query) => `SharedAccessSignature=?${query};BlobEndpoint=${url};`,
];

const changes: readonly ((text: string) => string)[] = [
  (text) => text.replace(/%[\dA-F]{2}/g, decodeURIComponent),
  (text) => text.replaceAll('&', '&amp;'),
  (text) => `"${text}"`,
  (text) => text.replace(/.{76}/g, '$&\r\n'),
];

test('each token is the same after each way to paste it', async () => {
  const anySignature = fc
    .uint8Array({ minLength: 32, maxLength: 32 })
    .map((bytes) => Buffer.from(bytes).toString('base64'));
  const property = fc.property(anySignature, fc.subarray([...changes]), (sig, chosen) => {
    const token = { sp: 'rwdl', se: '2030-01-02T03:04:05Z', sig, sv: '2024-11-04' };
    for (const place of places) {
      const pasted = chosen.reduce((text, change) => change(text), place(new URLSearchParams(token).toString()));
      expect([pasted, Object.fromEntries(parseSasToken(pasted))]).toEqual([pasted, token]);
    }
  });
  await fc.assert(property, { seed: 1, numRuns: 200 });
});

test.each([
  ['se=2027-01-01', undefined],
  ['si=policy', undefined],
  ['se=soon', undefined],
  ['se=2026-01-01', '2026-01-01T00:00:00Z'],
  ['se=2027-01-01&ske=2026-05-01T10:00Z', '2026-05-01T10:00:00Z'],
  ['st=2026-07-01T10:00:00Z&se=2027-01-01', '2026-07-01T10:00:00Z'],
  ['sr=b', 'blob'],
])('in June 2026, the flaw of %s is %s', (query, flaw) => {
  const expected = flaw === undefined ? undefined : expect.stringContaining(flaw);
  expect(sasTokenProblem(new URLSearchParams(query), Date.parse('2026-06-01'))).toEqual(expected);
});
