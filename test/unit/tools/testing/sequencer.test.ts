// The estimate of how long a test file takes.
import { expect, test } from '@jest/globals';
import { sizeWithSuites } from '../../../support/sequencer.mjs';

test('a small file that calls many shared suites counts as longer than a larger file without any', () => {
  const small = sizeWithSuites('test/contract/etcd/etcd-3.6.test.ts');
  expect(small).toBeGreaterThan(sizeWithSuites('test/contract/etcd/writer.test.ts'));
});
