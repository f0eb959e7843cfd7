// Example output in the documents. `npm run check -- --write` regenerates it from what the tests pass here.
import { readFileSync } from 'node:fs';
import { expect } from '@jest/globals';
import { expectGolden } from '../golden-files.ts';

/**
 * Asserts that a documentation page shows exactly this output, from the line `$ command` to the end of its code block.
 */
export function expectExample(page: string, command: string, output: string): void {
  const prompt = `$ ${command}\n`;
  const parts = readFileSync(page, 'utf8').split(prompt);
  expect({ prompt, found: parts.length - 1 }).toEqual({ prompt, found: 1 });
  const [before = '', after = ''] = parts;
  expectGolden(page, `${before}${prompt}${output.trimEnd()}${after.slice(after.search(/\n```$/m))}`);
}
