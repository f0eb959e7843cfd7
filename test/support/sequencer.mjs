// Starts the longest test files first, so that the workers end together.
import { readFileSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import JestSequencer from '@jest/test-sequencer';

/**
 * The size of a test file with the modules of its folder that it imports. The longest contract tests are small files
 * that only call shared suites.
 * @param {string} path
 */
export function sizeWithSuites(path) {
  const suites = [...readFileSync(path, 'utf8').matchAll(/^(?:import .*|\}) from '(\.\/.+)';$/gm)];
  const files = [path, ...suites.map(([, suite = '']) => join(dirname(path), suite))];
  return files.reduce((sum, file) => sum + (statSync(file, { throwIfNoEntry: false })?.size ?? 0), 0);
}

export default class LongestFirst extends JestSequencer {
  /**
   * Jest knows the durations only from an earlier run in this checkout. Without any, it would go by the file's size.
   * @override
   * @param {Parameters<JestSequencer['sort']>[0]} tests
   */
  async sort(tests) {
    const sorted = await super.sort(tests);
    if (sorted.some(({ duration }) => duration !== undefined)) return sorted;
    const sized = sorted.map((test) => ({ test, size: sizeWithSuites(test.path) }));
    return sized.sort((a, b) => b.size - a.size).map(({ test }) => test);
  }
}
