// The API server as the scenarios see it: plain JSON over one long `kubectl proxy`, so that any kubeconfig works.
// It shares no code with the operator's client. Every call has a deadline.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { Agent, request, type ClientRequest, type RequestOptions } from 'node:http';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import type { Kind, KubeObject, ObjectMeta } from '../../../src/kube/objects.ts';
import { Refusal } from '../../../tools/preflight/refusal.mjs';

/** The default timeout for one request of an end-to-end test to the Kubernetes API. */
const callDeadlineMs = 120_000;
/** How long to wait for `kubectl proxy` to start serving. */
const proxyStartMs = 60_000;

/** An error response of the Kubernetes API server in an end-to-end test, with its HTTP status. */
export class ApiError extends Error {
  override readonly name = 'ApiError';
  readonly status: number;
  constructor(status: number, message: string) {
    super(message);
    this.status = status;
  }
}

/** A Kubernetes object as the API server returns it, which always has metadata with a name and a UID. */
export type Stored<T extends KubeObject> = T & { metadata: ObjectMeta & { name: string; uid: string } };

/** Selects Kubernetes objects by namespace, name or label selector. */
export interface ResourceRef {
  readonly namespace?: string | undefined;
  readonly name?: string | undefined;
  /** Label selector, for lists. */
  readonly labels?: string | undefined;
}

/** One event of a Kubernetes watch: an object was added, modified or deleted. */
export interface WatchEvent<T> {
  readonly type: 'ADDED' | 'MODIFIED' | 'DELETED';
  readonly object: T;
}

/** The Kubernetes API client of the end-to-end tests, which shares no code with the operator's client. */
export interface Api extends AsyncDisposable {
  get<T extends KubeObject>(kind: Kind<T>, at: ResourceRef & { name: string }): Promise<Stored<T>>;
  list<T extends KubeObject>(kind: Kind<T>, at: ResourceRef): Promise<Stored<T>[]>;
  /** Server-side apply. */
  apply<T extends KubeObject>(kind: Kind<T>, object: T): Promise<Stored<T>>;
  create<T extends KubeObject>(kind: Kind<T>, object: T): Promise<Stored<T>>;
  /** JSON merge patch. */
  patch<T extends KubeObject>(kind: Kind<T>, at: ResourceRef & { name: string }, patch: object): Promise<Stored<T>>;
  /** An object that is gone already is as good as deleted. */
  delete(kind: Kind<KubeObject>, at: ResourceRef & { name: string }, options?: object): Promise<void>;
  /** What is there, then every change, until the signal; it ends early where the server ends it. */
  watch<T extends KubeObject>(
    kind: Kind<T>,
    at: ResourceRef,
    signal: AbortSignal,
  ): AsyncIterable<WatchEvent<Stored<T>>>;
  /** Any path of the server; resolves to the body. */
  raw(method: string, path: string, options?: { body?: object; deadlineMs?: number }): Promise<string>;
}

/** Starts `kubectl proxy` for this kubeconfig, and returns a client for it. */
export async function openApi(kubectl: string, kubeconfig: string): Promise<Api> {
  const folder = await mkdtemp(join(tmpdir(), 'e2e-api-'));
  const socketPath = join(folder, 'socket');
  const args = ['--kubeconfig', kubeconfig, 'proxy', `--unix-socket=${socketPath}`];
  const proxy = spawn(kubectl, args, { stdio: ['ignore', 'pipe', 'inherit'] });
  const ended = once(proxy, 'close');
  const serves = once(proxy.stdout, 'data', { signal: AbortSignal.timeout(proxyStartMs) });
  if (await Promise.race([serves.then(() => false), ended.then(() => true)])) {
    await rm(folder, { recursive: true });
    throw new Refusal(`kubectl cannot use the kubeconfig ${kubeconfig}. Set KUBECONFIG to the file of your cluster`);
  }
  const agent = new Agent({ keepAlive: true });
  return {
    ...apiClientOver((options) => request({ ...options, socketPath }), agent),
    async [Symbol.asyncDispose]() {
      agent.destroy();
      proxy.kill('SIGTERM');
      await ended;
      await rm(folder, { recursive: true, force: true });
    },
  };
}

/** Begins a request to the API server. */
type OpenRequest = (options: RequestOptions) => ClientRequest;

/**
 * Builds the tests' Kubernetes API client on a function that opens HTTP requests. `agent` pools the connections of all
 * requests but watches.
 */
export function apiClientOver(open: OpenRequest, agent: Agent): Omit<Api, typeof Symbol.asyncDispose> {
  const send: Send = async (method, path, { body, type = 'application/json', deadlineMs = callDeadlineMs } = {}) => {
    const sent = body === undefined ? '' : JSON.stringify(body);
    // Said by ourselves: Node sends a DELETE with a body but without its length, which the next request on the
    // connection pays for.
    const headers = { host: 'localhost', 'content-type': type, 'content-length': Buffer.byteLength(sent) };
    const signal = AbortSignal.timeout(deadlineMs);
    const call = open({ path, method, headers, agent, signal });
    call.end(sent);
    const [answer] = await once(call, 'response', { signal });
    const answered = await text(answer);
    if (answer.statusCode < 300) return answered;
    throw new ApiError(answer.statusCode, `${method} ${path}: ${answer.statusCode} ${messageOf(answered)}`);
  };
  return { ...apiMethodsOver(send), watch: (kind, at, signal) => streamWatch(open, watchPath(kind, at), signal) };
}

/** The body, content type and timeout of a request to the Kubernetes API. */
interface SendOptions {
  readonly body?: object;
  readonly type?: string;
  readonly deadlineMs?: number;
}

/** A function that sends one request to the Kubernetes API, and resolves to the response body. */
type Send = (method: string, path: string, options?: SendOptions) => Promise<string>;

/** Yields the events of a Kubernetes watch, on a connection of its own and without a timeout. */
async function* streamWatch<T>(open: OpenRequest, path: string, signal: AbortSignal): AsyncGenerator<WatchEvent<T>> {
  const call = open({ path, headers: { host: 'localhost' }, signal });
  // Whoever stops to listen breaks the connection; what is wrong while somebody listens is thrown below.
  call.on('error', () => undefined);
  call.end();
  try {
    const [answer] = await once(call, 'response', { signal });
    if (answer.statusCode >= 300) throw new ApiError(answer.statusCode, `watch ${path}: ${await text(answer)}`);
    for await (const line of linesOf(answer)) {
      const event: WatchEvent<T> = JSON.parse(line);
      yield event;
    }
  } catch (error) {
    if (!signal.aborted) throw error;
  } finally {
    call.destroy();
  }
}

/** Splits a response into lines. Not `readline`, which throws an unhandled error when its input is aborted. */
async function* linesOf(answer: AsyncIterable<Buffer>): AsyncGenerator<string> {
  const decoder = new TextDecoder();
  let rest = '';
  for await (const chunk of answer) {
    const lines = `${rest}${decoder.decode(chunk, { stream: true })}`.split('\n');
    rest = lines.pop() ?? '';
    yield* lines;
  }
}

/**
 * Builds the Kubernetes client methods get, list, apply, create, patch, delete and raw on a function that sends
 * requests.
 */
function apiMethodsOver(send: Send): Omit<Api, typeof Symbol.asyncDispose | 'watch'> {
  const applyType = 'application/apply-patch+yaml';
  return {
    get: async (kind, at) => JSON.parse(await send('GET', pathOf(kind, at))),
    list: async (kind, at) => JSON.parse(await send('GET', pathOf(kind, at))).items,
    apply: async (kind, object) => {
      const path = `${pathOf(kind, refOf(object))}?fieldManager=e2e&force=true`;
      return JSON.parse(await send('PATCH', path, { type: applyType, body: withTypeMeta(kind, object) }));
    },
    create: async (kind, object) => {
      const path = pathOf(kind, { namespace: object.metadata?.namespace });
      return JSON.parse(await send('POST', path, { body: withTypeMeta(kind, object) }));
    },
    patch: async (kind, at, patch) =>
      JSON.parse(await send('PATCH', pathOf(kind, at), { type: 'application/merge-patch+json', body: patch })),
    delete: async (kind, at, options = {}) => {
      await send('DELETE', pathOf(kind, at), { body: options }).catch((error: unknown) => {
        if (!(error instanceof ApiError && error.status === 404)) throw error;
      });
    },
    raw: (method, path, options) => send(method, path, options),
  };
}

/** The Kubernetes API path of an object, or of a collection if no name is given. */
export function pathOf(kind: Kind<KubeObject>, at: ResourceRef): string {
  const root = kind.apiVersion.includes('/') ? `/apis/${kind.apiVersion}` : `/api/${kind.apiVersion}`;
  const space = kind.namespaced && at.namespace !== undefined ? `/namespaces/${at.namespace}` : '';
  const name = at.name === undefined ? '' : `/${at.name}`;
  const query = at.labels === undefined ? '' : `?${new URLSearchParams({ labelSelector: at.labels }).toString()}`;
  return `${root}${space}/${kind.plural}${name}${query}`;
}

/** The path that watches a collection, or one object of it if a name is given. */
function watchPath(kind: Kind<KubeObject>, { namespace, name, labels }: ResourceRef): string {
  const query = new URLSearchParams({
    watch: 'true',
    ...(labels === undefined ? {} : { labelSelector: labels }),
    ...(name === undefined ? {} : { fieldSelector: `metadata.name=${name}` }),
  });
  return `${pathOf(kind, { namespace })}?${query.toString()}`;
}

/** Adds `apiVersion` and `kind` to a Kubernetes object. */
function withTypeMeta<T extends KubeObject>(kind: Kind<T>, object: T): T {
  return { ...object, apiVersion: kind.apiVersion, kind: kind.kind };
}

/** The namespace and name of a Kubernetes object. */
function refOf({ metadata }: KubeObject): ResourceRef {
  return { namespace: metadata?.namespace, name: metadata?.name };
}

/** The message in a Kubernetes error response, or the whole body if it has none. */
function messageOf(body: string): string {
  try {
    const status: { message?: string } = JSON.parse(body);
    return status.message ?? body;
  } catch {
    return body;
  }
}
