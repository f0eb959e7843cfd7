// @ts-check
// Where Jest keeps the words that a test prints with toMatchSnapshot: beside the other screens, in test/fixtures/words.
// Every test needs a path of its own there, because --updateSnapshot deletes that file if the test prints nothing.
import path from 'node:path';

const tests = path.join(import.meta.dirname, '..');
const words = path.join(tests, 'fixtures/words');

/** @param {string} test */
export const resolveSnapshotPath = (test) => path.join(words, `${path.relative(tests, test)}.snap`);

/** @param {string} file */
export const resolveTestPath = (file) => path.join(tests, path.relative(words, file).replace(/\.snap$/, ''));

export const testPathForConsistencyCheck = path.join(tests, 'unit/zones.test.ts');
