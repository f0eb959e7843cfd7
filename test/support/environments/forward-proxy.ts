// A proxy as HTTP_PROXY and HTTPS_PROXY name it. It connects only to loopback, whatever host is asked for.
import { once } from 'node:events';
import { createServer, request, type IncomingMessage } from 'node:http';
import { connect, type Socket } from 'node:net';
import { pipeline } from 'node:stream';
import { listen } from './faulty-proxy.ts';

/** A running HTTP forward proxy for tests of HTTP_PROXY and HTTPS_PROXY, with the targets that it was asked for. */
export interface ForwardProxy {
  readonly port: number;
  /** Host and port of each request or tunnel that was let through. */
  readonly targets: string[];
  close(): Promise<void>;
}

/**
 * Starts an HTTP forward proxy that connects only to loopback, whatever host is asked for. It requires `login`
 * (user:password), if given.
 */
export async function startForwardProxy(login?: string): Promise<ForwardProxy> {
  const targets: string[] = [];
  const sockets = new Set<Socket>();
  const isAllowed = ({ headers }: IncomingMessage): boolean =>
    login === undefined || headers['proxy-authorization'] === `Basic ${Buffer.from(login).toString('base64')}`;
  const server = createServer((incoming, response) => {
    if (!isAllowed(incoming)) {
      response.writeHead(407).end('Who are you?');
      return;
    }
    const { host, port, pathname, search } = new URL(incoming.url ?? '');
    targets.push(host);
    const { method, headers } = incoming;
    const options = { host: '127.0.0.1', port, method, path: `${pathname}${search}`, headers, agent: false };
    const passed = request(options, (answer) => {
      pipeline(answer, response.writeHead(answer.statusCode ?? 502, answer.headers), ignore);
    });
    pipeline(
      incoming,
      passed.on('error', () => response.destroy()),
      ignore,
    );
  });
  server.on('connection', (socket) => sockets.add(socket.on('error', ignore)));
  server.on('connect', (incoming, socket) => {
    if (!isAllowed(incoming)) {
      socket.end('HTTP/1.1 407 Proxy Authentication Required\r\n\r\n');
      return;
    }
    targets.push(incoming.url ?? '');
    const onward = connect(Number(incoming.url?.split(':').at(-1)), '127.0.0.1');
    socket.write('HTTP/1.1 200 OK\r\n\r\n');
    pipeline(socket, onward, socket, ignore);
  });
  return {
    port: await listen(server),
    targets,
    async close() {
      const closed = once(server.close(), 'close');
      for (const socket of sockets) socket.destroy();
      await closed;
    },
  };
}

/** A callback that discards stream errors. */
const ignore = (): void => undefined;
