// The table of reasons: the code gives each of them, and each is in the row of its rule in docs/rules.md.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { reasons } from '../../../src/crd/reasons.ts';
import { reasonsIn, rulesPage } from '../../../tools/generate/rules.ts';

/** Agents give the reasons of their failures. */
const folders = ['src/controllers', 'src/agent'];

test('the code gives every reason of the table', () => {
  const files = folders.flatMap((folder) =>
    readdirSync(folder, { recursive: true, encoding: 'utf8' }).map((file) => join(folder, file)),
  );
  const given = new Set(
    files.filter((file) => file.endsWith('.ts')).flatMap((file) => reasonsIn(readFileSync(file, 'utf8'))),
  );
  expect(Object.keys(reasons).filter((reason) => !given.has(reason))).toEqual([]);
});

test('the texts of the table are short sentences', () => {
  for (const [reason, { meaning, action }] of Object.entries(reasons)) {
    expect([reason, meaning.length <= 140]).toEqual([reason, true]);
    expect([reason, meaning.endsWith('.') && action.endsWith('.')]).toEqual([reason, true]);
  }
});

test('docs/rules.md links the reasons of a rule', () => {
  expect(rulesPage()).toMatch(/^\| \[`pause`\].*\(reasons\.md#paused\), .*\(reasons\.md#updatingpods\) \|$/m);
});

test('docs/rules.md links the tests that import a rule', () => {
  const row = /^\| `departures` \|.*$/m.exec(rulesPage())?.[0];
  expect(row).toContain('(../test/unit/controllers/cluster/rules/membership/departures.test.ts)');
  expect(row).not.toContain('/pause.test.ts');
});
