import { expect, test } from '@jest/globals';
import { formatListingProgress } from '../../../src/plugin/backups/read-inventory.ts';

test.each([
  ['{"listedHours":{"done":48,"total":720}}\n', 'It has listed 48 of 720 hours of the continuous backup.\n'],
  ['{"inventory":[]}\n', undefined],
  ['', undefined],
])('the last line %j of the agent gives the progress %j', (line, progress) => {
  expect(formatListingProgress(line)).toBe(progress);
});
