// Golden files: they hold the expected output of a test. `npm run check -- --write` regenerates them, and their diff is the review.
import { readFileSync, writeFileSync } from 'node:fs';
import { expect } from '@jest/globals';

export const isUpdatingGolden = process.env['UPDATE_GOLDEN'] === '1';

export function expectGolden(path: string, text: string): void {
  if (isUpdatingGolden) writeFileSync(path, text);
  expect(text).toBe(readFileSync(path, 'utf8'));
}
