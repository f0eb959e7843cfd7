// Today's CRDs have all that those of the previous release had, and accept what it stored. A new or changed rule of an
// old field needs `unlessStored`. The test data never changes: its lines are what `crdOutlineOf` returns for
// manifests/crd of that release.
import { readdirSync, readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { unlessStored } from '../../../src/crd/schema/schema.ts';
import { breakingChanges, crdOutlineOf, type Keywords, type CrdElement } from '../../support/crd-outline.ts';
import { releasedLines, releasedPath } from '../../support/released.ts';

/** Changes that are made on purpose. Stored objects have these values, so only a new manifest means something else. */
const changedDefaults = new Set(['tls.duration', 'tls.renewBefore'].map((field) => `v1alpha1.spec.${field}: default`));

test.each(readdirSync(releasedPath('crd')))('the CRD breaks nothing of %s', (file) => {
  const released = releasedLines(`crd/${file}`).map((line): CrdElement => JSON.parse(line));
  const today = readFileSync(`manifests/crd/${file.replace('.jsonl', '.yaml')}`, 'utf8');
  expect(breakingChanges(released, crdOutlineOf(today)).filter((change) => !changedDefaults.has(change))).toEqual([]);
});

const changed = (before: Keywords, now: Keywords) => breakingChanges([['a', before]], [['a', now]]);

test.each<[string, unknown, unknown]>([
  ['shortNames', ['x', 'y'], ['x']],
  ['default', { x: 1, y: 2 }, { x: 1 }],
  ['enum', ['x', 'y'], ['x']],
  ['enum', undefined, ['x']],
  ['required', undefined, ['x']],
  ['pattern', undefined, '^x'],
  ['maxLength', 2, 1],
  ['maxItems', undefined, 1],
  ['minimum', 0, 1],
  ['rules', ['self > 0'], ['self > 0', 'self < 9']],
])('%s from %j to %j is a break, and the way back is none', (keyword, wide, narrow) => {
  expect(changed({ [keyword]: wide }, { [keyword]: narrow })).toEqual([`a: ${keyword}`]);
  expect(changed({ [keyword]: narrow }, { [keyword]: wide })).toEqual([]);
});

test('another type, another default and a lost field are breaks', () => {
  expect(changed({ type: 'integer', default: 3 }, { type: 'string', default: '3' })).toEqual(['a: type', 'a: default']);
  expect(breakingChanges([['a', {}]], [['b', {}]])).toEqual(['a: gone']);
});

test('a new rule that accepts the stored value is no break', () => {
  expect(changed({}, { rules: [unlessStored({ rule: 'self > 0', message: '' }).rule] })).toEqual([]);
});

test('that also holds for the stored value of one field, if the rule is about that field', () => {
  const about = (field: string) => `[self.${field}].all(n, (oldSelf.hasValue() && oldSelf.value().b == n) || n > 0)`;
  expect(changed({}, { rules: [about('b')] })).toEqual([]);
  expect(changed({}, { rules: [about('c')] })).toEqual(['a: rules']);
});

test('a further alternative is no break, and neither is a rule about a new field', () => {
  expect(changed({ rules: ['self > 0'] }, { rules: ['self > 0 || self == -1'] })).toEqual([]);
  expect(changed({ rules: ['self.all(k, k > 0)'] }, { rules: ['self.all(k, k > 0 || k == -1)'] })).toEqual([]);
  const today: CrdElement[] = [
    ['a', { rules: ['!has(self.b) || self.b > 0'] }],
    ['a.b', {}],
  ];
  expect(breakingChanges([['a', {}]], today)).toEqual([]);
  expect(
    breakingChanges(
      [
        ['a', {}],
        ['a.b', {}],
      ],
      today,
    ),
  ).toEqual(['a: rules']);
});
