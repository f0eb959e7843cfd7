// An agent that gets no answer names a NetworkPolicy. One that gets an answer does not.
import { expect, test } from '@jest/globals';
import { failureAnswer } from '../../../src/agent/failure.ts';
import { RecorderErrors } from '../../../src/agent/history/record/recorder-errors.ts';
import { EtcdError, StoreError } from '../../../src/errors.ts';
import { toStoreError } from '../../../src/stores/failures.ts';
import { IdleTimeoutError } from '../../../src/stores/retry.ts';

const ofStore = (code: string): StoreError =>
  toStoreError(new Error('x'.repeat(300), { cause: { code } }), { failureOf: () => ({}), secrets: [] });

test.each([
  ['a member is silent', new EtcdError('DeadlineExceeded', 'no answer within the deadline'), true],
  ['the connection to a member is rejected', new EtcdError('ConnectionRefused', 'connect ECONNREFUSED'), true],
  ['the store is silent', new IdleTimeoutError(20_000), true],
  ['the connection to the store is rejected', ofStore('ECONNREFUSED'), true],
  ['DNS is silent', ofStore('EAI_AGAIN'), true],
  ['a member has no leader', new EtcdError('NoLeader', 'no leader'), false],
  ['a member refuses the certificate', new EtcdError('ConnectionEnded', 'bad certificate'), false],
  ['the store answers with 503', new StoreError('Unreachable', 'HTTP 503'), false],
  ['DNS does not know the store', ofStore('ENOTFOUND'), false],
])('%s', (_, error, hasHint) => {
  const recorder = new RecorderErrors(0, new AbortController().signal);
  recorder.record('writing', error);
  const messages = [Object(failureAnswer(error)).message, recorder.mostSevere(0)?.message];
  expect(messages.map((message) => message.slice(0, 100).includes('NetworkPolicy'))).toEqual([hasHint, hasHint]);
});
