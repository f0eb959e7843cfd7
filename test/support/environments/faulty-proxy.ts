// A proxy on loopback in front of the server of a store. It passes each request on as it is, unless the test has a
// fault for it.
import { once } from 'node:events';
import { createServer, request, type IncomingHttpHeaders, type IncomingMessage } from 'node:http';
import type { Server, ServerResponse } from 'node:http';
import { createServer as createSecureServer } from 'node:https';
import type { Server as NetServer } from 'node:net';
import { buffer } from 'node:stream/consumers';
import type { KeyPair } from '../../../src/pki/certificate.ts';

/** An HTTP request as the fault-injecting proxy records it: method, URL, headers and body size. */
export interface ProxiedRequest {
  readonly method: string;
  /** Path and query. */
  readonly url: string;
  readonly headers: IncomingHttpHeaders;
  /** Of the body. */
  readonly size: number;
}

/** A fixed HTTP response that the fault-injecting proxy sends instead of forwarding the request. */
export interface CannedResponse {
  readonly status: number;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string;
}

/** A proxy fault that alters the request to the object store, or cuts off the response after some bytes. */
export interface Tampering {
  /** The store gets this request. */
  readonly instead?: ProxiedRequest;
  /** The client gets so many bytes of the body. */
  readonly after?: number;
  /** What follows these bytes. With `end`, the answer has no Content-Length and looks whole. Default: reset. */
  readonly next?: 'reset' | 'end' | 'silence';
}

/**
 * What the proxy does wrong with one request. With `lostAnswer`, the store executes it, and then the connection breaks.
 * With the other strings and a `CannedResponse`, the store never gets it.
 */
export type Fault = 'reset' | 'silence' | 'lostAnswer' | CannedResponse | Tampering;
/** Chooses the fault for a proxied request. Undefined forwards it unchanged. */
export type FaultInjector = (seen: ProxiedRequest) => Fault | undefined;
/** A predicate on the HTTP requests that pass the fault-injecting proxy. */
export type RequestMatcher = (seen: ProxiedRequest) => boolean;

/**
 * A loopback HTTP proxy in front of an object store. It records each request, and injects the faults that a test
 * chooses.
 */
export class FaultyProxy {
  /** The port of the store. */
  target = 0;
  port = 0;
  fault: FaultInjector = () => undefined;
  readonly seen: ProxiedRequest[] = [];
  connections = 0;
  /** With true, a request waits until the store has answered the previous one for the same URL. */
  inOrder = false;
  readonly #server: Server;
  readonly #lastAnswerByURL = new Map<string, Promise<unknown>>();

  /** With a certificate, the proxy speaks TLS to its clients. */
  static async start(tls?: KeyPair): Promise<FaultyProxy> {
    const proxy = new FaultyProxy(tls);
    proxy.port = await listen(proxy.#server);
    return proxy;
  }

  private constructor(tls: KeyPair | undefined) {
    this.#server = tls === undefined ? createServer() : createSecureServer({ cert: tls.certificate, key: tls.key });
    this.#server.on('connection', () => (this.connections += 1));
    this.#server.on('request', (incoming, response) => {
      this.#serve(incoming, response).catch(() => response.destroy());
    });
  }

  /** Removes the fault, and clears the recorded requests and connections. */
  reset(): void {
    this.fault = () => undefined;
    this.seen.length = 0;
    this.connections = 0;
  }

  async close(): Promise<void> {
    const closed = once(this.#server.close(), 'close');
    this.#server.closeAllConnections();
    await closed;
  }

  async #serve(incoming: IncomingMessage, response: ServerResponse): Promise<void> {
    const { method = '', url = '', headers } = incoming;
    const body = await buffer(incoming);
    const seen = { method, url, headers, size: body.length };
    this.seen.push(seen);
    if (this.inOrder) await Promise.allSettled([this.#lastAnswerByURL.get(url)]);
    const fault = this.fault(seen) ?? {};
    if (fault === 'silence') return;
    if (fault === 'reset') return void response.destroy();
    if (fault === 'lostAnswer') {
      await buffer(await this.#forward(seen, body));
      response.destroy();
    } else if ('status' in fault) response.writeHead(fault.status, fault.headers).end(fault.body);
    else await relayResponse(await this.#forward(fault.instead ?? seen, body), response, fault);
  }

  /** With the header Host of the client, which is signed. */
  #forward({ method, url: path, headers }: ProxiedRequest, body: Buffer): Promise<IncomingMessage> {
    const options = { host: '127.0.0.1', port: this.target, method, path, headers };
    const answer = new Promise<IncomingMessage>((resolve, reject) => {
      request({ ...options, agent: false }, resolve)
        .on('error', reject)
        .end(body);
    });
    if (this.inOrder) this.#lastAnswerByURL.set(path, answer);
    return answer;
  }
}

/** Relays the store's response to the client, cut off as the `Tampering` says. */
async function relayResponse(answer: IncomingMessage, response: ServerResponse, change: Tampering): Promise<void> {
  const { after = Infinity, next = 'reset' } = change;
  const hidden = ['connection', ...(next === 'end' ? ['content-length'] : [])];
  response.writeHead(answer.statusCode ?? 502, omit(answer.headers, hidden));
  response.once('close', () => answer.destroy());
  let left = after;
  for await (const piece of answer as AsyncIterable<Buffer>) {
    await new Promise((resolve) => response.write(piece.subarray(0, Math.min(left, piece.length)), resolve));
    left -= piece.length;
    if (left < 0) break;
  }
  if (left >= 0 || next === 'end') response.end();
  else if (next === 'reset') response.destroy();
}

/** A copy of these HTTP headers without the named ones. */
const omit = (headers: IncomingHttpHeaders, names: readonly string[]): IncomingHttpHeaders =>
  Object.fromEntries(Object.entries(headers).filter(([name]) => !names.includes(name)));

/** Makes a server listen on a free loopback port, and resolves to that port. */
export async function listen(server: NetServer): Promise<number> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const address = server.address();
  if (address === null || typeof address === 'string') throw new Error('the server has no port');
  return address.port;
}

/** Matches every proxied request. */
export const anyRequest: RequestMatcher = () => true;

/** Injects a fault into the first `count` requests that match. */
export function faultTimes(count: number, matches: RequestMatcher, fault: Fault): FaultInjector {
  let left = count;
  return (seen) => (matches(seen) && (left -= 1) >= 0 ? fault : undefined);
}

/** Injects a fault into all requests for this long, starting with the first one that matches. */
export function faultDuring(milliseconds: number, matches: RequestMatcher, fault: Fault): FaultInjector {
  let end: number | undefined;
  return (seen) => {
    if (matches(seen)) end ??= performance.now() + milliseconds;
    return end !== undefined && performance.now() < end ? fault : undefined;
  };
}

/** Narrows a request matcher to the matches with these ordinal numbers. The first has number 1. */
export function nthRequests(matches: RequestMatcher, ...numbers: readonly number[]): RequestMatcher {
  let count = 0;
  return (seen) => matches(seen) && numbers.includes((count += 1));
}
