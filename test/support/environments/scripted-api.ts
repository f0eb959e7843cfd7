// The real client for a scripted server on loopback.
import { writeFile } from 'node:fs/promises';
import type { Server, ServerResponse } from 'node:http';
import { join } from 'node:path';
import { createKube, type KubeClient, type KubeOptions } from '../../../src/kube/client.ts';

/**
 * Creates the operator's real Kubernetes client for a test's scripted HTTP server on loopback. The kubeconfig is
 * written to `folder`.
 */
export async function connectToScriptedApi(
  server: Server,
  folder: string,
  options: Partial<KubeOptions> = {},
): Promise<KubeClient> {
  const address = server.address();
  const port = typeof address === 'object' ? address?.port : undefined;
  const path = join(folder, 'kubeconfig');
  const cluster = { server: `http://127.0.0.1:${port}/prefix`, 'insecure-skip-tls-verify': true };
  const config = {
    clusters: [{ name: 'c', cluster }],
    users: [{ name: 'u', user: { token: 'secret' } }],
    contexts: [{ name: 'x', context: { cluster: 'c', user: 'u' } }],
    'current-context': 'x',
  };
  await writeFile(path, JSON.stringify(config));
  return createKube({ kubeConfig: path, userAgent: 'test', ...options });
}

/** Sends an HTTP response with this status and a JSON body. */
export function reply(response: ServerResponse, status: number, body: unknown): void {
  response.writeHead(status, { 'Content-Type': 'application/json' }).end(JSON.stringify(body));
}
