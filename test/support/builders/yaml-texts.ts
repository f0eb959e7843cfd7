// Strings that a reader of YAML can take for something else.
import * as fc from 'fast-check';
import { untrustedTexts } from './untrusted-text.ts';

/** Strings that a YAML parser can read as another type, such as `on`, `null` or a date. */
const keywords = [
  'on',
  'No',
  'y',
  'null',
  '~',
  'true',
  '<<',
  '=',
  '.inf',
  '-.Inf',
  '.NaN',
  '2026-01-31',
  '1:30',
  '0o17',
];
/** A fast-check arbitrary for short strings that a YAML parser could read as a number. */
const numeric = fc.string({ unit: fc.constantFrom(...Array.from('0017_.+-eExXoObBF:')), maxLength: 5 });

/**
 * Test strings that YAML output must quote or escape correctly: keywords, number-like texts, special characters and
 * long lines.
 */
export const yamlTexts: readonly string[] = [
  ...keywords,
  ...(await fc.sample(numeric, { seed: 1, numRuns: 3_000 })),
  ...(await untrustedTexts(1_000)),
  // Long ones are folded.
  ...(await untrustedTexts(200)).map((text) => `a ${text} `.repeat(30)),
];

/** One single-entry map for each YAML test string, with the string as the value, and its beginning as the key. */
export const yamlPairs = yamlTexts.map((text) => ({ [Array.from(text).slice(0, 63).join('')]: text }));
