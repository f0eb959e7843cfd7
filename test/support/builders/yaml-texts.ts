// Strings that a reader of YAML can take for something else.
import * as fc from 'fast-check';
import { untrustedTexts } from './untrusted-text.ts';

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
const numeric = fc.string({ unit: fc.constantFrom(...Array.from('0017_.+-eExXoObBF:')), maxLength: 5 });

export const yamlTexts: readonly string[] = [
  ...keywords,
  ...fc.sample(numeric, { seed: 1, numRuns: 3_000 }),
  ...untrustedTexts(1_000),
  // Long ones are folded.
  ...untrustedTexts(200).map((text) => `a ${text} `.repeat(30)),
];

/** Each text as a value, and its beginning as a key. */
export const yamlPairs = yamlTexts.map((text) => ({ [Array.from(text).slice(0, 63).join('')]: text }));
