// A refusal of an API server that starts is no missing permission. test/contract/kube/apiserver-restart.test.ts has the
// real answers.
import { expect, test } from '@jest/globals';
import { KubeError } from '../../../src/errors.ts';
import { StartupDetector, type ProbeResponse } from '../../../src/kube/starting.ts';
import { FakeClock } from '../../support/fakes/clock.ts';

const refused = new KubeError('Forbidden', 'watch Node: nodes is forbidden');
const good: ProbeResponse = { status: 200, text: 'ok' };
const denied: ProbeResponse = { status: 403, text: 'forbidden: User "operator" cannot get path "/"' };
const failing = (check: string): ProbeResponse => ({
  status: 500,
  text: `[+]ping ok\n[-]${check} failed: reason withheld`,
});

function serverWith(api: ProbeResponse, ready: ProbeResponse) {
  const clock = new FakeClock();
  const asked = new Array<string>();
  const get = (path: string): Promise<ProbeResponse> => {
    asked.push(path);
    return Promise.resolve(path === '/api' ? api : ready);
  };
  const server = new StartupDetector(get, clock);
  return { clock, asked, code: async () => (await server.classify(refused)).code };
}

test.each<[string, ProbeResponse, ProbeResponse, string]>([
  ['has no roles at all', denied, denied, 'Unavailable'],
  ['still reads RoleBindings', good, failing('informer-sync'), 'Unavailable'],
  ['has just read its roles', denied, failing('poststarthook/rbac/bootstrap-roles'), 'Unavailable'],
  ['is ready', good, good, 'Forbidden'],
  ['is not ready for another cause', good, failing('kms-providers'), 'Forbidden'],
  ['shows /readyz to nobody', good, denied, 'Forbidden'],
  ['does not answer the question', { status: 0, text: '' }, { status: 0, text: '' }, 'Forbidden'],
])('the refusal of a server that %s', async (_, api, ready, code) => {
  expect(await serverWith(api, ready).code()).toBe(code);
});

test('a start that never ends hides a missing permission for five minutes', async () => {
  const { clock, code } = serverWith(good, failing('informer-sync'));
  const codes: string[] = [];
  for (let minute = 0; minute < 12; minute += 1) {
    codes.push(await code());
    await clock.advance(60_000);
  }
  expect([codes.lastIndexOf('Unavailable'), codes.indexOf('Forbidden')]).toEqual([4, 5]);
});

test('refusals at the same time share one question', async () => {
  const { asked, code } = serverWith(good, good);
  await Promise.all([code(), code(), code()]);
  expect(asked).toEqual(['/api', '/readyz']);
});
