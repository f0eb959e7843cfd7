// The client against a scripted server on loopback that has too many requests.
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { createServer, type RequestListener, type Server, type ServerResponse } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import type { KubeClient } from '../../../../src/kube/client.ts';
import { configMapKind, leaseKind } from '../../../../src/kube/objects.ts';
import { connectToScriptedApi, reply } from '../../../support/environments/scripted-api.ts';

const at = { namespace: 'n', name: 'x' };
const map = { metadata: at };

let server: Server;
let kube: KubeClient;
let connections = 0;
let answer: RequestListener;

beforeEach(async () => {
  server = createServer((request, response) => answer(request.resume(), response)).listen(0, '127.0.0.1');
  await once(
    server.on('connection', () => (connections += 1)),
    'listening',
  );
  const folder = await mkdtemp(join(tmpdir(), 'overload-'));
  kube = await connectToScriptedApi(server, folder);
  await rm(folder, { recursive: true });
});

afterEach(() => {
  kube.close();
  server.close().closeAllConnections();
});

describe('a server with too many requests', () => {
  const refuse =
    (details = {}): RequestListener =>
    (_, response) =>
      reply(response.setHeader('Retry-After', '7'), 429, { details });

  test('gets the break that it asks for', async () => {
    answer = refuse();
    await expect(kube.create(configMapKind, map)).rejects.toMatchObject({
      code: 'TooManyRequests',
      retryAfterMs: 7_000,
    });
    expect(kube.pressure.workers(16, 'usual')).toBe(0);
  });

  test('is not one that refuses an eviction for a budget', async () => {
    answer = refuse({ causes: [{ reason: 'DisruptionBudget' }] });
    await expect(kube.evict(at, 'uid')).rejects.toMatchObject({ code: 'DisruptionBudget' });
    expect(kube.pressure.workers(16, 'usual')).toBe(16);
  });

  test('gets the renewal of a Lease at once, over a connection that no other request takes', async () => {
    const held: ServerResponse[] = [];
    const allHeld = Promise.withResolvers<void>();
    answer = ({ url = '' }, response) => {
      if (url.includes('/leases/')) reply(response, 200, map);
      else if (held.push(response) === 50) allHeld.resolve();
    };
    await kube.get(leaseKind, at);
    const others = Array.from({ length: 50 }, () => kube.get(configMapKind, at));
    await allHeld.promise;
    const before = connections;
    await kube.patch(leaseKind, at, {});
    for (const response of held) reply(response, 200, map);
    await Promise.all(others);
    expect(connections).toBe(before);
  });
});
