// `usage`: the verdict, the screen, and mistakes in the options.
import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { printableKeyName } from '../../../src/agent/keys/outcome.ts';
import { buildUsageReport } from '../../../src/agent/usage/report.ts';
import { runPlugin } from '../../../src/plugin/run.ts';
import { usageData } from '../../../src/plugin/usage/data.ts';
import { usagePage } from '../../../src/plugin/usage/page.ts';
import { usageScreen } from '../../../src/plugin/usage/screen.ts';
import { verdictOf } from '../../../src/plugin/usage/verdict.ts';
import { analysisOf, keysBelow, tenantsResult, type StoredKey } from '../../support/builders/usage.ts';
import { expectExample } from '../../support/documents/examples.ts';

const reportOf = (keys: readonly StoredKey[], freeBytes = 0) => buildUsageReport(analysisOf(keys, [], freeBytes), 100);
const live = keysBelow('/a/', 10, 1e6);
const mostlyOverhead = { ...reportOf(live), fileBytes: 1e8, overheadBytes: 9e7 };

test('docs/usage.md shows the real screen', () => {
  expectExample('docs/usage.md', 'kubectl etcdc usage shop', usageScreen(tenantsResult, {}));
});

test.each([
  ['live keys', reportOf(live), 'DeleteOrGrow'],
  ['keys without a separator', reportOf(keysBelow('a', 10, 1e6)), 'DeleteOrGrow'],
  ['one rewritten key', reportOf([...live, { key: '/b/hot', bytes: 1e5, version: 500 }]), 'Compact'],
  ['free pages', reportOf(live, 1e8), 'Defragment'],
  ['leaked leases', { ...mostlyOverhead, leases: 1e6, longestLeaseSeconds: 86_400 }, 'RevokeLeases'],
  ['tiny keys with a lease each', { ...mostlyOverhead, leases: 1e6, keys: 1e6, leasedKeys: 1e6 }, 'DeleteOrGrow'],
  ['much room', { ...reportOf(live), quotaBytes: 2 ** 30 }, 'None'],
  ['no keys', reportOf([], 8_192), 'None'],
])('the verdict for %s', (_, report, remedy) => {
  const verdict = verdictOf({ title: 'file', report });
  expect(verdict.remedy).toBe(remedy);
  expect([verdict, verdictOf({ ...tenantsResult, report }).action]).toMatchSnapshot();
});

test('the verdict on live data does not name a tenant who only writes often', () => {
  expect(
    verdictOf(tenantsResult)
      .causes.join()
      .match(/EtcdUser \S+/g),
  ).toEqual(['EtcdUser billing/app']);
});

test.each(['/registry/', '/kubernetes.io/', '/openshift.io/'])(
  'objects below %s are to be deleted with kubectl',
  (root) => {
    const report = reportOf(keysBelow(`${root}configmaps/a/`, 10, 1e6));
    for (const result of [{ title: 'file' }, tenantsResult])
      expect(verdictOf({ ...result, report }).action).toContain('`kubectl delete`');
  },
);

test('the data for a script has each name as it is, and marks one that is no UTF-8', async () => {
  const rowOf = (key: Buffer) => {
    const report = { ...tenantsResult.report, largestKeys: [{ name: printableKeyName(key), amount: 1 }] };
    return Object(usageData({ title: 'file', report })).largestKeys[0];
  };
  const names = fc.oneof(fc.string({ unit: 'binary' }), fc.string(), fc.constantFrom('a\0b', '"\\x41\\u{41}"'));
  await fc.assert(
    fc.property(names, (name) => expect(rowOf(Buffer.from(name))).toEqual({ name, amount: 1 })),
    { seed: 1 },
  );
  expect(rowOf(Buffer.from([0x61, 0xff]))).toEqual({ name: 'a\\xff', isBinary: true, amount: 1 });
});

test('the verdict says that a prefix matches nothing, and gives it no share', async () => {
  let said = '';
  const args = ['usage', '--file=test/fixtures/databases/3.6.db.zst', '--prefix=/typo/', '--output=json'];
  await runPlugin(args, (text) => (said += text));
  const causes: string[] = JSON.parse(said).verdict.causes;
  expect(causes.filter((cause) => cause.includes('/typo/'))).toEqual([expect.stringMatching(/^No key/)]);
});

test.each([
  [100, false],
  [30_000, true],
])('with %i rewritten keys without a separator, the output is short, and says if it is approximate', (count, says) => {
  const result = { title: 'file', report: reportOf(keysBelow('a', count, 100, { version: 2 })) };
  for (const output of [usageScreen(result, {}), usagePage(result)]) {
    expect(output.length).toBeLessThan(20_000);
    expect(output.includes('approximate')).toBe(says);
  }
});

test('the keys of Kubernetes show by resource, and the largest resource by namespace', () => {
  const report = reportOf([
    ...Array.from({ length: 30 }, (_, n) => ({ key: `/registry/configmaps/team-${n}/a`, bytes: 1e6 - n })),
    ...['pods', 'secrets'].flatMap((resource) => keysBelow(`/registry/${resource}/default/`, 5, 1e4)),
  ]);
  const rowsOf = (scope: object) => usageScreen({ title: 'file', report }, scope).match(/(?<=^ +\/registry\/)\S+/gm);
  expect(rowsOf({})).toEqual(['configmaps/', ...[0, 1, 2].map((n) => `configmaps/team-${n}/`), 'pods/', 'secrets/']);
  expect(rowsOf({ depth: 3 })).toHaveLength(35);
  expect(verdictOf({ title: 'file', report }).causes.join()).toContain('below /registry/configmaps/.');
});

test.each([
  ['--file=a --depth=0', /--depth/],
  ['--file=a --depth=9', /--depth/],
  ['--file=a -o wide', /--output/],
  ['--file=a shop', /Choose one/],
  ['--file=LICENSE --html=./LICENSE', /overwrite/],
  ['--file=missing.db', /missing.db: no such file or directory\.$/],
  ['--file=src', /folder.*member\/snap\/db/],
  ['--file=test/fixtures/databases/3.6.db.zst --html=src', /write src: [a-z ]+ directory\.$/],
  ['./LICENSE', /--file/],
  ['./missing', /no name of an object.*$/],
])('usage %s is refused', async (args, message) => {
  await expect(runPlugin(['usage', ...args.split(' ')], () => undefined)).rejects.toThrow(message);
});
