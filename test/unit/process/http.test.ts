// The HTTP pages for the kubelet and Prometheus, over real sockets on loopback.
import { request } from 'node:http';
import { afterEach, describe, expect, test } from '@jest/globals';
import { healthCheckPage, serve, type HTTPRoutes } from '../../../src/process/http.ts';

type Running = Awaited<ReturnType<typeof serve>>;
const running: Running[] = [];
afterEach(() => running.splice(0).forEach((server) => server.close()));

function portOf(server: Running): number {
  const address = server.address();
  if (address === null || typeof address === 'string') throw new Error('the server does not listen on a port');
  return address.port;
}

async function get(pages: HTTPRoutes, path: string): Promise<{ status: number; body: string }> {
  const server = await serve({ host: '127.0.0.1', port: 0 }, pages);
  running.push(server);
  const response = await fetch(`http://127.0.0.1:${String(portOf(server))}${path}`);
  return { status: response.status, body: await response.text() };
}

describe('a check', () => {
  test('without a problem is 200 and ok', async () => {
    expect(await get({ '/healthz': () => healthCheckPage(() => undefined) }, '/healthz')).toEqual({
      status: 200,
      body: 'ok\n',
    });
  });

  test('with a problem is 503 and names the problem', async () => {
    const page = () => healthCheckPage(() => 'a pass over a/b has been running for 130 s');
    expect(await get({ '/healthz': page }, '/healthz')).toEqual({
      status: 503,
      body: 'a pass over a/b has been running for 130 s\n',
    });
  });
});

test('a page gets its query', async () => {
  const pages: HTTPRoutes = {
    '/observed': (query) => ({ status: 200, type: 'text/plain', body: query.get('cluster') ?? '' }),
  };
  expect(await get(pages, '/observed?cluster=a/b')).toEqual({ status: 200, body: 'a/b' });
});

test('an unknown page is 404', async () => {
  expect(await get({}, '/else')).toMatchObject({ status: 404 });
});

test('a page that throws is 500 with the message, and the server continues', async () => {
  const pages: HTTPRoutes = {
    '/metrics': () => {
      throw new Error('registry is broken');
    },
  };
  expect(await get(pages, '/metrics')).toEqual({ status: 500, body: 'registry is broken\n' });
});

test('`serve` throws if the address is in use', async () => {
  const server = await serve({ host: '127.0.0.1', port: 0 }, {});
  running.push(server);
  const port = portOf(server);
  await expect(serve({ host: '127.0.0.1', port }, {})).rejects.toThrow(
    `port ${String(port)} is in use. Does another operator run here? Stop it, or set other addresses`,
  );
});

test('a path that is no URL is 404, and does not end the server', async () => {
  const server = await serve({ host: '127.0.0.1', port: 0 }, {});
  running.push(server);
  const status = await new Promise((resolve, reject) => {
    const asking = request({ host: '127.0.0.1', port: portOf(server), path: '//' }, (response) => {
      response.resume();
      resolve(response.statusCode);
    });
    asking.on('error', reject).end();
  });
  expect(status).toBe(404);
});
