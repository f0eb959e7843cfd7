// `kubectl port-forward`, for what the API server's proxy cannot reach: a port that is served only inside its Pod, or
// one that asks for a client certificate.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { text } from 'node:stream/consumers';
import type { TestEnv } from './scenario.ts';

/** How long kubectl can take until it listens. */
const startTimeoutMs = 30_000;

/** A port on 127.0.0.1 that leads to a Pod, until it is disposed of. */
export interface ForwardedPort extends Disposable {
  readonly port: number;
}

/** Throws with kubectl's message if the Pod does not run. */
export async function forwardPort(
  { kubeconfig, local }: TestEnv,
  { namespace, name }: { readonly namespace: string; readonly name: string },
  podPort: number,
): Promise<ForwardedPort> {
  const args = ['port-forward', `pod/${name}`, `:${podPort}`, '--kubeconfig', kubeconfig, '--namespace', namespace];
  const child = spawn(local?.kubectlPath ?? 'kubectl', args, { stdio: ['ignore', 'pipe', 'pipe'] });
  using stack = new DisposableStack();
  stack.defer(() => void child.kill('SIGTERM'));
  const listening = once(child.stdout.setEncoding('utf8'), 'data', { signal: AbortSignal.timeout(startTimeoutMs) });
  const answer = await Promise.race([listening.then(String), text(child.stderr)]);
  const port = /^Forwarding from 127\.0\.0\.1:(\d+)/.exec(answer)?.[1];
  if (port === undefined) throw new Error(`no port of ${name} is forwarded: ${answer.trim()}`);
  const running = stack.move();
  return { port: Number(port), [Symbol.dispose]: () => running.dispose() };
}
