import { expect, test } from '@jest/globals';
import { errorMessage, KubeError } from '../../src/errors.ts';

test('anything that is thrown has a message', () => {
  const thrown = [new KubeError('Timeout', 'too slow'), 'a text', undefined];
  expect(thrown.map(errorMessage)).toEqual(['too slow', 'a text', 'undefined']);
});
