// What `replace-login` promises about the former login.
import { expect, test } from '@jest/globals';
import { newLoginConsequence } from '../../../src/plugin/consequences.ts';

test('a second replacement says that it ends the hour of the first', () => {
  const spec = { cluster: { name: 'shop' } };
  const status = { observedGeneration: 1, formerLoginEndTime: '2026-01-01T01:00:00Z' };
  expect(newLoginConsequence({ spec, status }).warning).toContain('ends at once');
});

test.each([
  ['Certificate', {}, 'one more hour'],
  ['Password', {}, 'one more hour'],
  ['Password', { name: 'exact' }, 'one more hour'],
  ['Certificate', { name: 'exact' }, 'until it expires'],
] as const)('the login %s with %j works: %s', (login, spec, promise) => {
  const user = { spec: { cluster: { name: 'etcd' }, ...spec }, status: { observedGeneration: 1, login } };
  expect(newLoginConsequence(user).warning).toContain(promise);
});
