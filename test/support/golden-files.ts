// Golden files: they hold the expected output of a test. `npm run check -- --write` regenerates them, and their diff is
// the review.
import { readFileSync, writeFileSync } from 'node:fs';
import { expect } from '@jest/globals';

/** Whether this test run rewrites the golden files (UPDATE_GOLDEN=1). */
export const isUpdatingGolden = process.env['UPDATE_GOLDEN'] === '1';

/** Asserts that a text equals its golden file. With UPDATE_GOLDEN=1, rewrites the file first. */
export function expectGolden(path: string, text: string): void {
  if (isUpdatingGolden) writeFileSync(path, text);
  expect(text).toBe(readFileSync(path, 'utf8'));
}
