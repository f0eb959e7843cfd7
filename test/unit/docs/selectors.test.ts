// No selector in the docs or in a message deletes backups.
import { globSync, readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { pages } from '../../support/documents/commands.ts';

/** The kinds that have no backups, schedules or keys under the label of a cluster. */
const deletable = /^(?:pods?|services|configmaps|pvc|etcdoperations\.etcdoperator\.dev)$/;

test('a deletion by a selector names harmless kinds, and not the label that backups have', () => {
  const deletions = [...pages, ...globSync('src/**/*.ts')].flatMap((file) => [
    ...readFileSync(file, 'utf8').matchAll(/\bdelete ([\w.,]+) (?:-n \S+ )?(?:-l|--selector)[ =](\S+)/g),
  ]);
  const harmful = deletions.filter(
    ([, kinds = '', selector = '']) =>
      /part-?of/i.test(selector) || !kinds.split(',').every((kind) => deletable.test(kind)),
  );
  expect(deletions).not.toEqual([]);
  expect(harmful.map(([command]) => command)).toEqual([]);
});
