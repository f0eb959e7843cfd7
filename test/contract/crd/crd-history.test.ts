/**
 * `backup.history` on a real kube-apiserver.
 *
 * @level extended
 * @builds kubernetes, etcd-3.6
 */
import { afterAll, beforeAll, beforeEach, expect, test } from '@jest/globals';
import { messages } from '../../../src/crd/schema/messages.ts';
import { startCrdTestEnv, validationMessages, type CrdTestEnv } from '../../support/environments/crd.ts';

let env: CrdTestEnv;

beforeAll(async () => {
  env = await startCrdTestEnv();
}, 600_000);
afterAll(() => env.stop());
beforeEach(() => env.clear());

const destination = { type: 'VolumeClaim', volumeClaim: { claimName: 'backups' } };

test('an empty object turns the history on', async () => {
  await env.create({ backup: { destination, history: {} } });
  expect(await env.stored()).toMatchObject({ spec: { backup: { history: { interval: '2s', keep: '72h' } } } });
});

test('a destination alone does not', async () => {
  await env.create({ backup: { destination } });
  expect(await env.stored()).not.toHaveProperty('spec.backup.history');
});

test.each([
  [{ interval: '1s', keep: '30d' }, []],
  [{ interval: '5m', keep: '2w' }, []],
  [{ interval: '1m30s', keep: '1.5h' }, []],
  [{ interval: '500ms' }, [messages.historyInterval]],
  [{ interval: '301s' }, [messages.historyInterval]],
  [{ interval: '2' }, [messages.historyInterval]],
  [{ keep: '0s' }, [messages.historyKeep]],
  [{ keep: '3 days' }, [messages.historyKeep]],
])('%j', async (history, sentences) => {
  expect(validationMessages(await env.create({ backup: { destination, history } }))).toEqual(sentences);
});

test('a history needs a destination, also later', async () => {
  expect(validationMessages(await env.create({ backup: { history: {} } }))).toEqual([messages.historyDestination]);
  await env.create({ backup: { destination, history: {} } });
  expect(validationMessages(await env.patchSpec({ backup: { destination: null } }))).toEqual([
    messages.historyDestination,
  ]);
  expect((await env.patchSpec({ backup: { destination: null, history: null } })).status).toBe(200);
});

test('the status takes an open interruption, and a cause of a later operator', async () => {
  await env.create({ backup: { destination, history: {} } });
  const from = '2026-01-01T10:00:00Z';
  const until = '2026-01-01T11:00:00Z';
  const backup = { from, until, interruptions: [{ from: until, cause: 'Novel' }], lateSpans: [{ from, until }] };
  expect((await env.patchStatus({ backup })).status).toBe(200);
});
