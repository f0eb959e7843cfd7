// One HTTPS request to the API server over a keep-alive pool, with authentication, a deadline, and KubeErrors.
// Knows neither kinds nor ways to authenticate.
import http from 'node:http';
import type { IncomingMessage } from 'node:http';
import https from 'node:https';
import type { RequestOptions } from 'node:https';
import { KubeError, Throttled } from '../errors.ts';
import { aborted } from '../values/aborted.ts';
import { loadAccess, type Access, type Request } from './access.ts';
import { monotonicClock } from './clock.ts';
import { retryAfterMs } from './pressure.ts';
import { StartingServer, type Answer } from './starting.ts';
import { refusal, unavailable } from './status.ts';

export interface ConnectionOptions {
  /** Path of a kubeconfig. Default: KUBECONFIG, the ServiceAccount of the Pod, or the home folder. */
  readonly kubeConfig?: string | undefined;
  readonly userAgent: string;
}

/** One HTTP request to the API server. */
export interface Call {
  /** The start of each error message: verb, kind, namespace/name. */
  readonly what: string;
  readonly method: 'GET' | 'POST' | 'PATCH' | 'DELETE';
  /** The URL path, with the query. */
  readonly path: string;
  readonly body?: unknown;
  readonly contentType?: string;
  /** Deadline for the whole answer, or for the head of a stream. */
  readonly deadlineMs: number;
  readonly signal?: AbortSignal;
}

/** Idle timeout of pooled connections. The API server closes them after 90 s. We are earlier, so that a write hardly ever meets a closing one. */
const freeConnectionMs = 45_000;

/** Timeout of the probes that follow a Forbidden, to see whether the server is starting. */
const askMs = 3_000;

const leasePaths = '/apis/coordination.k8s.io/';

/** The keep-alive connection pools to one API server. */
export class Connection {
  readonly #access: Access;
  readonly #url: URL;
  readonly #agent: http.Agent;
  /** Leases have connections of their own. So a renewal finds an open one, also while all others wait for answers. */
  readonly #leaseAgent: http.Agent;
  readonly #userAgent: string;
  readonly #starting = new StartingServer((path) => this.#ask(path), monotonicClock);
  /** The server has accepted our credentials before. */
  #wasKnown = false;

  private constructor(access: Access, userAgent: string) {
    this.#access = access;
    this.#url = new URL(access.server);
    this.#userAgent = userAgent;
    const options = { keepAlive: true, timeout: freeConnectionMs, scheduling: 'lifo' } as const;
    const { Agent } = this.#url.protocol === 'http:' ? http : https;
    this.#agent = new Agent(options);
    this.#leaseAgent = new Agent(options);
  }

  static async open({ kubeConfig, userAgent }: ConnectionOptions): Promise<Connection> {
    return new Connection(await loadAccess(kubeConfig), userAgent);
  }

  /** Sends the request and reads the body of a successful answer. All others are thrown as KubeErrors. */
  async send<R>(call: Call, read: Reader<R>): Promise<R> {
    using limit = new Limit(call);
    const answer = await this.#open(call, limit.signal);
    if (!isGood(answer)) throw await this.#errorOf(call, answer, await readAll(call, answer, limit.signal));
    const body = await readWith(read, call, answer, limit.signal);
    this.#wasKnown = true;
    return body;
  }

  /** Sends the request and returns a successful answer with an open body. The caller must read it to the end, or destroy it. */
  async stream(call: Call): Promise<IncomingMessage> {
    using limit = new Limit(call);
    const answer = await this.#open(call, limit.signal);
    if (isGood(answer)) return answer;
    throw await this.#errorOf(call, answer, await readAll(call, answer, limit.signal));
  }

  async #errorOf({ what }: Call, { statusCode = 0, headers }: IncomingMessage, text: string): Promise<KubeError> {
    const error = refusal(what, statusCode, text);
    // No role helps: the server cannot check the token yet, or the kubelet is about to renew the token.
    if (statusCode === 401 && this.#wasKnown) return new KubeError('Unavailable', error.message);
    if (error.code === 'TooManyRequests') return new Throttled(error.message, retryAfterMs(headers['retry-after']));
    return error.code === 'Forbidden' ? this.#starting.judge(error) : error;
  }

  /** GETs a path of the server itself. Without an answer, the status is 0. */
  async #ask(path: string): Promise<Answer> {
    const call: Call = { what: `get ${path}`, method: 'GET', path, deadlineMs: askMs };
    using limit = new Limit(call);
    try {
      const answer = await this.#open(call, limit.signal);
      return { status: answer.statusCode ?? 0, text: await readAll(call, answer, limit.signal) };
    } catch {
      return { status: 0, text: '' };
    }
  }

  /** Closes all connections. Running calls fail. */
  close(): void {
    this.#agent.destroy();
    this.#leaseAgent.destroy();
  }

  async #open(call: Call, signal: AbortSignal): Promise<IncomingMessage> {
    let doing = 'authentication';
    try {
      const body = call.body === undefined ? undefined : Buffer.from(jsonOf(call.body));
      const options = await Promise.race([this.#options(call, body), aborted(signal)]);
      doing = `no answer from ${this.#url.host}`;
      return await this.#request({ ...options, signal }, body);
    } catch (error) {
      throw unavailable(call.what, doing, error, signal);
    }
  }

  async #options(call: Call, body: Buffer | undefined): Promise<RequestOptions> {
    const content = body && { 'Content-Type': call.contentType ?? 'application/json', 'Content-Length': body.length };
    const options: Request = {
      method: call.method,
      protocol: this.#url.protocol,
      host: this.#url.hostname.replace(/^\[(.*)\]$/, '$1'),
      port: this.#url.port,
      path: this.#url.pathname.replace(/\/$/, '') + call.path,
      headers: { Accept: 'application/json', 'User-Agent': this.#userAgent, ...content },
    };
    await this.#access.authenticate(options);
    // The agent of client-node keeps no connection open, and is only necessary for a proxy.
    if (!this.#access.isProxied) options.agent = call.path.startsWith(leasePaths) ? this.#leaseAgent : this.#agent;
    return options;
  }

  #request(options: RequestOptions, body: Buffer | undefined): Promise<IncomingMessage> {
    const { request } = this.#url.protocol === 'http:' ? http : https;
    return new Promise((resolve, reject) => {
      let answered = false;
      const asking = request(options, (answer) => {
        answered = true;
        resolve(answer);
      });
      asking.on('error', (error) => {
        if (answered) return;
        // The server closed the connection at the moment when we used it. A read can be repeated. A write possibly happened.
        const again = asking.reusedSocket && options.method === 'GET' && options.signal?.aborted !== true;
        if (again) resolve(this.#request(options, body));
        else reject(error);
      });
      asking.end(body);
    });
  }
}

/** Combines the deadline of a call with the signal of the caller. */
class Limit {
  readonly #controller = new AbortController();
  readonly #timer: NodeJS.Timeout;
  readonly #caller: AbortSignal | undefined;

  constructor({ what, deadlineMs, signal }: Call) {
    const late = () => new KubeError('Timeout', `${what}: no answer within ${Math.round(deadlineMs)} ms`);
    this.#timer = setTimeout(() => this.#controller.abort(late()), deadlineMs);
    this.#caller = signal;
    this.#caller?.addEventListener('abort', this.#stop);
    if (this.#caller?.aborted === true) this.#stop();
  }

  get signal(): AbortSignal {
    return this.#controller.signal;
  }

  readonly #stop = () => this.#controller.abort(this.#caller?.reason);

  [Symbol.dispose](): void {
    clearTimeout(this.#timer);
    this.#caller?.removeEventListener('abort', this.#stop);
  }
}

export type Reader<R> = (chunks: AsyncIterable<Uint8Array>) => Promise<R>;

export async function asText(chunks: AsyncIterable<Uint8Array>): Promise<string> {
  const parts: Uint8Array[] = [];
  for await (const part of chunks) parts.push(part);
  return Buffer.concat(parts).toString('utf8');
}

const readAll = (call: Call, answer: IncomingMessage, signal: AbortSignal): Promise<string> =>
  readWith(asText, call, answer, signal);

async function readWith<R>(read: Reader<R>, { what }: Call, answer: IncomingMessage, signal: AbortSignal): Promise<R> {
  try {
    return await read(answer);
  } catch (error) {
    throw unavailable(what, 'the answer broke off', error, signal);
  }
}

function isGood({ statusCode = 0 }: IncomingMessage): boolean {
  return statusCode >= 200 && statusCode < 300;
}

/** JSON for a request body. Kubernetes reads an apply as YAML, which refuses these characters or takes them for line breaks, unless they are escaped. */
const jsonOf = (body: unknown): string =>
  JSON.stringify(body).replaceAll(
    /[\u007f-\u009f\u2028\u2029\ufeff\ufffe\uffff]/g,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
