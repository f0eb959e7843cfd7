// What `replace-login` promises about the former login.
import { expect, test } from '@jest/globals';
import { newLoginConsequence } from '../../../src/plugin/consequences.ts';

test.each([
  ['Certificate', {}, 'one more hour'],
  ['Password', {}, 'one more hour'],
  ['Password', { name: 'exact' }, 'one more hour'],
  ['Certificate', { name: 'exact' }, 'until it expires'],
] as const)('the login %s with %j works: %s', (login, spec, promise) => {
  const user = { spec: { cluster: { name: 'etcd' }, ...spec }, status: { observedGeneration: 1, login } };
  expect(newLoginConsequence(user).warning).toContain(promise);
});
