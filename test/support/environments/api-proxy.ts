// A proxy on loopback between an operator process and a real kube-apiserver. A test can see, drop and change what
// passes.
import { once } from 'node:events';
import { readFile, writeFile } from 'node:fs/promises';
import { createServer, type IncomingMessage } from 'node:http';
import { request } from 'node:https';
import { pipeline } from 'node:stream/promises';
import type { Apiserver } from './apiserver.ts';

/** The hooks with which a test drops requests or rewrites responses in the proxy to kube-apiserver. */
export interface ProxyOptions {
  /** Sees each request. False: it gets no answer. */
  readonly passes?: (request: IncomingMessage) => boolean;
  /** How long the answer to a request is held back. */
  readonly delayMs?: (request: IncomingMessage) => number;
  /** Changes the body of each answer. */
  readonly rewrite?: (chunks: AsyncIterable<Buffer>) => AsyncIterable<Buffer>;
}

/** A running test proxy in front of kube-apiserver, with a kubeconfig that points at it. */
export interface ApiProxy {
  /** The path of a kubeconfig that leads through the proxy. */
  readonly kubeconfig: string;
  close(): void;
}

/**
 * Starts a loopback proxy in front of kube-apiserver, in which a test can see and drop requests and rewrite responses.
 */
export async function startApiProxy(server: Apiserver, options: ProxyOptions): Promise<ApiProxy> {
  const { passes = () => true, delayMs = () => 0, rewrite = (chunks) => chunks } = options;
  const config = JSON.parse(await readFile(server.kubeconfig, 'utf8'));
  const ca = await readFile(config.clusters[0].cluster['certificate-authority']);
  const authorization = `Bearer ${String(config.users[0].user.token)}`;
  const proxy = createServer((asked, answer) => {
    if (!passes(asked)) return;
    const { method, url = '', headers } = asked;
    const onward = request(`${server.url}${url}`, { method, ca, headers: { ...headers, authorization } }, (got) => {
      const { 'content-length': _, ...others } = got.headers;
      setTimeout(() => {
        answer.writeHead(got.statusCode ?? 500, others).flushHeaders();
        pipeline(got, rewrite, answer).catch(() => answer.destroy());
      }, delayMs(asked));
    });
    answer.once('close', () => onward.destroy());
    asked.pipe(onward).on('error', () => answer.destroy());
  }).listen(0, '127.0.0.1');
  await once(proxy, 'listening');
  const { port } = Object(proxy.address());
  const cluster = { server: `http://127.0.0.1:${String(port)}`, 'insecure-skip-tls-verify': true };
  const kubeconfig = `${server.kubeconfig}-${String(port)}`;
  await writeFile(kubeconfig, JSON.stringify({ ...config, clusters: [{ name: 'test', cluster }] }));
  return { kubeconfig, close: () => proxy.close().closeAllConnections() };
}
