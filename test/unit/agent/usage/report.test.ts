// The rows of a usage report: bounded, and with the right users.
import { hash } from 'node:crypto';
import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { encryptResult, newEncryptionKey } from '../../../../src/agent/protocol/encrypted-result.ts';
import { maxUsageReportBytes } from '../../../../src/agent/protocol/task.ts';
import { KeyNames } from '../../../../src/agent/usage/key-names.ts';
import { HeavyHitters } from '../../../../src/agent/usage/rankings.ts';
import { buildUsageReport, fitUsageReport } from '../../../../src/agent/usage/report.ts';
import { usageWithoutNames } from '../../../../src/crd/helpers/key-names.ts';
import { rangeOfPrefix } from '../../../../src/etcd/auth.ts';
import { analysisOf, keysBelow, sampleWith, writerOf } from '../../../support/builders/usage.ts';

test('a lossy sum is never too high, and too low by at most its bound', async () => {
  const addition = fc.tuple(fc.oneof(fc.nat(2), fc.nat(500)), fc.integer({ min: 1, max: 100 }));
  const property = fc.property(fc.array(addition, { maxLength: 400, size: 'max' }), (additions) => {
    const sums = new HeavyHitters(20);
    const exact = new Map<string, number>();
    for (const [name, amount] of additions) {
      sums.add(String(name), amount);
      exact.set(String(name), (exact.get(String(name)) ?? 0) + amount);
    }
    const found = new Map(sums.ranking);
    const bound = sums.isApproximate ? additions.reduce((sum, [, amount]) => sum + amount, 0) / 10 : 0;
    const errors = [...exact].map(([name, amount]) => amount - (found.get(name) ?? 0));
    expect(errors.filter((error) => error < 0 || error > bound)).toEqual([]);
    expect(found.size).toBeLessThanOrEqual(20);
  });
  await fc.assert(property, { seed: 1 });
});

test.each([
  [{}, '/a/b/c', ['/a/', '/a/b/']],
  [{}, 'a/b/', ['a/', 'a/b/']],
  [{}, 'plain', []],
  [{ depth: 1 }, '/a/b/c', ['/a/']],
  [{ prefix: '/a' }, '/a/b/c', ['/a/b/']],
  [{}, `/a/${'x'.repeat(300)}/c`, ['/a/']],
])('the prefixes of a key, case %#', (scope, key, prefixes) => {
  expect(new KeyNames(scope).prefixesOf(key)).toEqual(prefixes);
});

test('long keys that differ only in their middle have different short names', () => {
  const [a, b] = ['a', 'b'].map((sign) => new KeyNames({}).nameOf(Buffer.alloc(1e6).fill(sign, 5e5, 5e5 + 1)));
  expect(a).not.toBe(b);
  expect(a?.length).toBeLessThan(400);
});

test('a report fits into one log line, whatever the names are', () => {
  const long = '\u{10ffff}'.repeat(60);
  const incompressible = (n: number) => hash('sha512', String(n), 'base64url');
  const keys = Array.from({ length: 200 }, (_, n) => ({
    key: `${incompressible(n)}/${incompressible(-n)}`,
    bytes: 1_000,
    version: 2,
  }));
  const auth = [1, 2, 3, 4].flatMap((n) => writerOf(`${n}${long}`, ''));
  const sample = sampleWith(keys.map(({ key }) => [key, 1]));
  const usage = fitUsageReport(analysisOf(keys, auth), maxUsageReportBytes, sample);
  const line = { usage: usageWithoutNames(usage), encrypted: encryptResult(usage, newEncryptionKey()) };
  expect(JSON.stringify(line).length).toBeLessThan(16_384);
  expect([usage.keys, usage.prefixes.length - 1 + usage.omittedPrefixes]).toEqual([200, 200]);
});

test('many similar prefixes leave room for the rest of the tree', () => {
  const flood = Array.from({ length: 500 }, (_, n) => ({ key: `/registry/configmaps/${n}/a`, bytes: 10_000 }));
  const { prefixes } = buildUsageReport(analysisOf([...flood, ...keysBelow('/registry/pods/', 1, 1_000)]), 20);
  expect(prefixes.at(-1)).toMatchObject({ name: '/registry/pods/', depth: 2 });
});

test('a row names the users who can write some of its keys', () => {
  const auth = [
    ...Object.entries({ inner: '/a/x', same: '/a/', next: '/a0', all: '', other: '/b/' }).flatMap((each) =>
      writerOf(...each),
    ),
    { kind: 'Permission', role: 'other', access: 'Read', ...rangeOfPrefix('/a/') } as const,
  ];
  const { prefixes, largestKeys } = buildUsageReport(analysisOf(keysBelow('/a/', 1, 10), auth), 10);
  expect([...prefixes, ...largestKeys].map(({ writers, moreWriters }) => [writers, moreWriters])).toEqual([
    [['inner', 'same', 'next'], 2],
    [['inner', 'same', 'all'], undefined],
    [['same', 'all'], undefined],
  ]);
});
