// `npm run explain` reads the dumps of bc0428a2, and finds the plan that the operator had.
import { readdirSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { readDump } from '../../../src/explain/dump.ts';
import { explain } from '../../../src/explain/explain.ts';
import { releasedPath, releasedText } from '../../support/released.ts';

const reasons = readdirSync(releasedPath('dumps', 'bc0428a2')).map((file) => file.replace('.json.zst', ''));

test.each(reasons)('a dump with the plan %s', (reason) => {
  const text = explain(readDump(releasedText(`dumps/${reason}.json.zst`, 'bc0428a2')));
  expect(/^Plan\n +\w+ (\w+)$/m.exec(text)?.[1]).toBe(reason);
  expect(text).not.toContain('FAULT');
});
