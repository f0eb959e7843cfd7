// Which versions have a vulnerability. test/contract/etcd/tenants.test.ts checks the table against real etcd.
import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { minorNames, minors } from '../../../src/etcd/versions.ts';
import {
  fixedPatchOf,
  isVulnerable,
  vulnerabilities,
  vulnerabilityNames,
  vulnerabilitySources,
  type Vulnerability,
} from '../../../src/etcd/vulnerabilities.ts';

test.each<[string, string, Vulnerability, string | undefined, boolean]>([
  ['a patch before the fix', '3.6.8', 'NestedTransaction', '3.6.9', true],
  ['the patch with the fix', '3.6.9', 'NestedTransaction', '3.6.9', false],
  ['a minor before the first fix', '3.4.45', 'OpenEndedWatch', undefined, true],
  ['a minor after the last fix', '3.7.0', 'NestedTransaction', '3.7.0', false],
  ['a minor that began before the fix', '3.7.0', 'OpenEndedWatch', '3.7.1', true],
  ['an unknown minor', '3.99.0', 'NestedTransaction', undefined, false],
])('%s', (_, version, vulnerability, fix, expected) => {
  expect([fixedPatchOf(version, vulnerability), isVulnerable(version, vulnerability)]).toEqual([fix, expected]);
});

test.each(minorNames.filter((minor) => minor !== '3.4'))('the newest patch of %s has every fix', (minor) => {
  const names = vulnerabilityNames.filter((name) => vulnerabilities[name].mitigation === undefined);
  expect(names.filter((name) => isVulnerable(minors[minor].newest, name))).toEqual([]);
});

test.each(minorNames)('the table was checked against the changelog of the newest patch of %s', (minor) => {
  expect(vulnerabilitySources.newest[minor]).toBe(minors[minor].newest);
});

test('docs/security.md has the date, and each entry with its patches', () => {
  const page = readFileSync('docs/security.md', 'utf8');
  expect(page).toContain(vulnerabilitySources.date);
  for (const { id, fixedIn } of Object.values(vulnerabilities)) {
    const row = page.split('\n').find((line) => line.startsWith('|') && line.includes(id)) ?? `no row for ${id}`;
    for (const patch of Object.values(fixedIn)) expect(row).toContain(patch);
  }
});
