// The client against a scripted server on loopback: what a real apiserver does too rarely to be waited for.
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { createServer, type IncomingMessage, type RequestListener, type Server } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import type { KubeClient } from '../../../src/kube/client.ts';
import type { WatchEvent } from '../../../src/kube/kube.ts';
import { configMapKind, nodeKind, podKind, type ConfigMap } from '../../../src/kube/objects.ts';
import { connectToScriptedApi, reply } from '../../support/environments/scripted-api.ts';

const at = { namespace: 'n', name: 'x' };
const map = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { ...at, resourceVersion: '5' } };

let server: Server;
let folder: string;
let kube: KubeClient;
let connections: number;
let seen: { method: string; url: URL; headers: IncomingMessage['headers']; body: string }[];
let answer: RequestListener;

beforeEach(async () => {
  seen = [];
  connections = 0;
  answer = (_, response) => reply(response, 200, map);
  server = createServer((request, response) => {
    let body = '';
    request.on('data', (chunk) => (body += chunk));
    request.on('end', () => {
      const { method = '', headers } = request;
      seen.push({ method, url: new URL(request.url ?? '', 'http://server'), headers, body });
      answer(request, response);
    });
  }).listen(0, '127.0.0.1');
  server.on('connection', () => (connections += 1));
  await once(server, 'listening');
  folder = await mkdtemp(join(tmpdir(), 'client-'));
  kube = await connectToScriptedApi(server, folder);
});

afterEach(async () => {
  kube.close();
  server.closeAllConnections();
  server.close();
  await rm(folder, { recursive: true });
});

describe('requests', () => {
  test('the date of a successful response corrects the clock, and that of an error does not', async () => {
    const date = '2031-05-06T07:08:09Z';
    const dated =
      (status: number): RequestListener =>
      (_, response) =>
        reply(response.setHeader('Date', new Date(date).toUTCString()), status, map);
    answer = dated(502);
    await expect(kube.get(configMapKind, at)).rejects.toMatchObject({ code: 'Unavailable' });
    expect(kube.clock.skewMs()).toBe(0);
    answer = dated(200);
    await kube.get(configMapKind, at);
    expect(kube.clock.now()).toBeCloseTo(Date.parse(date), -5);
    expect(seen).toHaveLength(2);
  });

  test('many go over one connection', async () => {
    for (let n = 0; n < 50; n += 1) await kube.get(configMapKind, at);
    expect(connections).toBe(1);
  });

  test('go where the kind lives, and writes say who writes', async () => {
    await kube.get(nodeKind, { name: 'a' });
    await kube.list(podKind, { labels: { 'a/b': 'c', d: 'e' } }).catch(() => undefined);
    await kube.create(configMapKind, map);
    await kube.apply(configMapKind, { metadata: at }, 'status');
    await kube.patch(configMapKind, at, { metadata: { labels: {} } });
    await kube.delete(configMapKind, at, 'some-uid');
    expect(seen.map(({ method, url }) => `${method} ${url.pathname}${decodeURIComponent(url.search)}`)).toEqual([
      'GET /prefix/api/v1/nodes/a',
      'GET /prefix/api/v1/pods?limit=500&labelSelector=a/b=c,d=e',
      'POST /prefix/api/v1/namespaces/n/configmaps?fieldManager=etcd-operator',
      'PATCH /prefix/api/v1/namespaces/n/configmaps/x/status?fieldManager=etcd-operator&force=true',
      'PATCH /prefix/api/v1/namespaces/n/configmaps/x?fieldManager=etcd-operator',
      'DELETE /prefix/api/v1/namespaces/n/configmaps/x',
    ]);
    const types = seen.map(({ headers }) => headers['content-type']?.replace('application/', '') ?? 'none');
    expect(types.join()).toBe('none,none,json,apply-patch+yaml,merge-patch+json,json');
    expect(seen[0]?.headers).toMatchObject({ 'user-agent': 'test', authorization: 'Bearer secret' });
    expect(JSON.parse(seen[5]?.body ?? '')).toEqual({
      apiVersion: 'v1',
      kind: 'DeleteOptions',
      preconditions: { uid: 'some-uid' },
      propagationPolicy: 'Background',
    });
  });

  test('a list is read page by page to its end', async () => {
    answer = (request, response) => {
      const last = request.url?.includes('continue=next%3D') === true;
      const metadata = last ? { resourceVersion: '9' } : { resourceVersion: '9', continue: 'next=' };
      reply(response, 200, { metadata, items: [{ metadata: { name: last ? 'b' : 'a' } }] });
    };
    const { items, resourceVersion } = await kube.list(configMapKind, at);
    expect(items).toEqual(['a', 'b'].map((name) => ({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name } })));
    expect(resourceVersion).toBe('9');
  });

  test('a list from the cache of the server has all that this client has written or heard', async () => {
    const changed = (resourceVersion: string) => ({ ...map, metadata: { ...at, resourceVersion } });
    const notOlderThan = async () => {
      answer = (_, response) => reply(response, 200, { metadata: { resourceVersion: '9' }, items: [] });
      await kube.list(configMapKind, { cached: true });
      return seen.at(-1)?.url.searchParams.get('resourceVersion');
    };
    expect([await notOlderThan(), await notOlderThan()]).toEqual([null, '9']);
    answer = (_, response) => reply(response, 200, changed('12'));
    await kube.patch(configMapKind, at, {});
    expect(await notOlderThan()).toBe('12');
    answer = (_, response) => response.end(`${JSON.stringify({ type: 'MODIFIED', object: changed('14') })}\n`);
    await Array.fromAsync(kube.watch(configMapKind, { signal: AbortSignal.timeout(5_000) }));
    expect(await notOlderThan()).toBe('14');
    await kube.delete(configMapKind, at, 'some-uid');
    expect([await notOlderThan(), await notOlderThan()]).toEqual([null, '14']);
    answer = (_, response) => response.destroy();
    await expect(kube.patch(configMapKind, at, {})).rejects.toMatchObject({ code: 'Unavailable' });
    expect(await notOlderThan()).toBeNull();
  });

  test('a list is consistent if the cache of the server is too old', async () => {
    const refusal = { kind: 'Status', details: { causes: [{ reason: 'ResourceVersionTooLarge' }] } };
    answer = ({ url = '' }, response) =>
      url.includes('resourceVersion=9&resourceVersionMatch=NotOlderThan')
        ? reply(response, 504, refusal)
        : reply(response, 200, { metadata: { resourceVersion: '9' }, items: [] });
    for (let n = 0; n < 3; n += 1) await kube.list(configMapKind, { cached: true });
    expect(seen.map(({ url }) => url.search.includes('NotOlderThan'))).toEqual([false, true, false, false]);
  });

  test('every answer that is not good is an error with its code, what was tried and the words of the server', async () => {
    const cases = [
      [400, 'BadRequest', 'Invalid'],
      [401, 'Unauthorized', 'Forbidden'],
      [403, 'Forbidden', 'Forbidden'],
      [404, 'NotFound', 'NotFound'],
      [409, 'AlreadyExists', 'AlreadyExists'],
      [409, 'Conflict', 'Conflict'],
      [410, 'Expired', 'Expired'],
      [415, 'UnsupportedMediaType', 'Invalid'],
      [422, 'Invalid', 'Invalid'],
      [429, 'TooManyRequests', 'TooManyRequests'],
      [500, 'InternalError', 'Unavailable'],
      [503, 'ServiceUnavailable', 'Unavailable'],
      [504, 'Timeout', 'Timeout'],
    ] as const;
    for (const [status, reason, code] of cases) {
      answer = (_, response) => reply(response, status, { kind: 'Status', code: status, reason, message: 'its words' });
      const message = 'patch ConfigMap n/x: its words';
      await expect(kube.patch(configMapKind, at, {})).rejects.toMatchObject({ name: 'KubeError', code, message });
    }
  });

  test('words that are not the apiserver’s are told too', async () => {
    answer = (_, response) => response.writeHead(502).end('bad gateway');
    await expect(kube.get(configMapKind, at)).rejects.toMatchObject({
      code: 'Unavailable',
      message: expect.stringMatching(/bad gateway/),
    });
  });

  test('a server that never answers is a Timeout, and its connection is given up', async () => {
    answer = () => undefined;
    const hasty = kube.within({ deadlineMs: 50 });
    await expect(hasty.get(configMapKind, at)).rejects.toMatchObject({
      code: 'Timeout',
      message: 'get ConfigMap n/x: no answer within 50 ms',
    });
    answer = (_, response) => response.writeHead(200).write('{"half":');
    await expect(hasty.get(configMapKind, at)).rejects.toMatchObject({ code: 'Timeout' });
    answer = (_, response) => reply(response, 200, map);
    await kube.get(configMapKind, at);
    expect(connections).toBe(3);
  });

  test('an answer that breaks off, or none, is Unavailable', async () => {
    answer = (request, response) => response.writeHead(200).write('{"half":', () => request.socket.destroy());
    await expect(kube.get(configMapKind, at)).rejects.toMatchObject({ code: 'Unavailable' });
    kube.close();
    server.closeAllConnections();
    server.close();
    await expect(kube.get(configMapKind, at)).rejects.toMatchObject({
      code: 'Unavailable',
      message: expect.stringMatching(/ECONNREFUSED/),
    });
  });

  test('a kept connection that the server closed costs a read nothing, and a write is not sent twice', async () => {
    await kube.get(configMapKind, at);
    answer = (request, response) => (seen.length === 2 ? request.socket.destroy() : reply(response, 200, map));
    await kube.get(configMapKind, at);
    expect(seen).toHaveLength(3);
    answer = (request) => request.socket.destroy();
    await expect(kube.create(configMapKind, map)).rejects.toMatchObject({ code: 'Unavailable' });
    expect(seen).toHaveLength(4);
  });

  test('each is reported with verb, kind, time and code', async () => {
    const calls: unknown[] = [];
    const observed = await connectToScriptedApi(server, folder, {
      observeCall: (verb, kind, seconds, code) => calls.push([verb, kind, code, seconds < 5]),
    });
    await observed.get(configMapKind, at);
    answer = (_, response) => reply(response, 404, {});
    await expect(observed.get(podKind, at)).rejects.toMatchObject({ code: 'NotFound' });
    expect(calls).toEqual([
      ['get', 'ConfigMap', 'OK', true],
      ['get', 'Pod', 'NotFound', true],
    ]);
    observed.close();
  });

  test('no write begins after the last moment to write, nor lasts beyond it; reads go on', async () => {
    const over = kube.within({ mayWriteUntil: () => performance.now() - 1 });
    await expect(over.create(configMapKind, map)).rejects.toMatchObject({
      code: 'Unavailable',
      message: expect.stringMatching(/another replica or operator can work there now/),
    });
    expect(seen).toHaveLength(0);
    await over.get(configMapKind, at);
    answer = () => undefined;
    const ending = kube.within({ mayWriteUntil: () => performance.now() + 50 });
    await expect(ending.patch(configMapKind, at, {})).rejects.toMatchObject({ code: 'Timeout' });
  });
});

describe('watches', () => {
  test('ask for bookmarks and an end, and tell what comes', async () => {
    answer = (_, response) => {
      response.writeHead(200);
      response.write(JSON.stringify({ type: 'MODIFIED', object: map }));
      response.end(`\n${JSON.stringify({ type: 'BOOKMARK', object: { metadata: { resourceVersion: '7' } } })}\n`);
    };
    expect(await collect({ resourceVersion: '3' })).toEqual([
      { type: 'OPEN' },
      { type: 'MODIFIED', object: map },
      { type: 'BOOKMARK', resourceVersion: '7' },
    ]);
    const query = Object.fromEntries(seen[0]?.url.searchParams ?? []);
    expect(query).toMatchObject({ watch: 'true', allowWatchBookmarks: 'true', resourceVersion: '3' });
    expect(Number(query['timeoutSeconds'])).toBeGreaterThanOrEqual(240);
    expect(Number(query['timeoutSeconds'])).toBeLessThanOrEqual(300);
  });

  test('an ERROR event is an error: Expired when the history is gone', async () => {
    const status = { kind: 'Status', code: 410, reason: 'Expired', message: 'too old resource version' };
    answer = (_, response) => response.writeHead(200).end(`${JSON.stringify({ type: 'ERROR', object: status })}\n`);
    await expect(collect({})).rejects.toMatchObject({
      code: 'Expired',
      message: 'watch ConfigMap n: too old resource version',
    });
  });

  test('a stream that breaks off is Unavailable', async () => {
    answer = (request, response) => response.writeHead(200).write('{"type":', () => request.socket.destroy());
    await expect(collect({})).rejects.toMatchObject({ code: 'Unavailable' });
  });

  test('one that is silent for too long ends and closes its connection, one that speaks goes on', async () => {
    const hasty = await connectToScriptedApi(server, folder, { watchQuietMs: 100 });
    let closed: Promise<unknown> | undefined;
    answer = (request, response) => {
      closed = once(request.socket, 'close');
      response.writeHead(200).write('\n');
      const line = `${JSON.stringify({ type: 'ADDED', object: map })}\n`;
      for (const ms of [60, 120, 180]) setTimeout(() => response.write(line), ms);
    };
    const seen: string[] = [];
    const { signal } = new AbortController();
    for await (const { type } of hasty.watch(configMapKind, { namespace: 'n', signal })) seen.push(type);
    expect(seen).toEqual(['OPEN', 'ADDED', 'ADDED', 'ADDED']);
    await closed;
    hasty.close();
  });

  test('one that is left, at whatever event, closes its connection', async () => {
    for (const type of ['OPEN', 'ADDED']) {
      let closed: Promise<unknown> | undefined;
      answer = (request, response) => {
        closed = once(request.socket, 'close');
        response.writeHead(200).write(`${JSON.stringify({ type: 'ADDED', object: map })}\n`);
      };
      const { signal } = new AbortController();
      for await (const event of kube.watch(configMapKind, { namespace: 'n', signal })) if (event.type === type) break;
      await closed;
    }
  });

  test('one whose signal fires before the server has answered ends at once', async () => {
    const stop = new AbortController();
    answer = () => stop.abort();
    await Array.fromAsync(kube.watch(configMapKind, { namespace: 'n', signal: stop.signal }));
    expect(stop.signal.aborted).toBe(true);
  });

  test('one whose signal fires ends without an error and closes its connection', async () => {
    const stop = new AbortController();
    let closed: Promise<unknown> | undefined;
    answer = (request, response) => {
      closed = once(request.socket, 'close');
      response.writeHead(200).write('\n');
    };
    const events: unknown[] = [];
    for await (const event of kube.watch(configMapKind, { namespace: 'n', signal: stop.signal })) {
      events.push(event);
      // Afterwards, so that the watch waits for its next line.
      setImmediate(() => stop.abort());
    }
    expect(events).toEqual([{ type: 'OPEN' }]);
    await closed;
  });
});

async function collect(options: { resourceVersion?: string }): Promise<WatchEvent<ConfigMap>[]> {
  const { signal } = new AbortController();
  const events: WatchEvent<ConfigMap>[] = [];
  for await (const event of kube.watch(configMapKind, { namespace: 'n', signal, ...options })) events.push(event);
  return events;
}
