// Golden files: they hold the expected output of a test. `npm run check -- --write` regenerates them, and their diff is the review.
import { readFileSync, writeFileSync } from 'node:fs';
import { expect } from '@jest/globals';

export const isRewriting = process.env['UPDATE_GOLDEN'] === '1';

export function expectPrinted(path: string, text: string): void {
  if (isRewriting) writeFileSync(path, text);
  expect(text).toBe(readFileSync(path, 'utf8'));
}
