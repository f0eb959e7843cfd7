// Starts the longest test files first, so that the workers end together.
import { relative } from 'node:path';
import JestSequencer from '@jest/test-sequencer';
import { longestFirst, timeID } from '../../tools/testing/times.ts';

export default class LongestFirst extends JestSequencer {
  /**
   * @override
   * @param {Parameters<JestSequencer['sort']>[0]} tests
   */
  sort(tests) {
    return longestFirst(tests, ({ path, context }) => timeID(relative(context.config.rootDir, path)));
  }
}
