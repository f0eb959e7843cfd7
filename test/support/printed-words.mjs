// @ts-check
// Where Jest keeps the words that a test prints with toMatchSnapshot: beside the other screens, in test/fixtures/words.
// Every test needs a path of its own there, because --updateSnapshot deletes that file if the test prints nothing.
import { join, relative } from 'node:path';

const tests = join(import.meta.dirname, '..');
const words = join(tests, 'fixtures/words');

/** @param {string} test */
export const resolveSnapshotPath = (test) => join(words, `${relative(tests, test)}.snap`);

/** @param {string} file */
export const resolveTestPath = (file) => join(tests, relative(words, file).replace(/\.snap$/, ''));

export const testPathForConsistencyCheck = join(tests, 'unit/zones.test.ts');
