// A connection to a port of a Pod, by the API server's port forwarding. Unlike its proxy, that passes TLS on unchanged.
import { duplexPair, type Duplex } from 'node:stream';
import type { ScenarioRun } from './scenario.ts';

/**
 * Opens one connection, which ends when the stream is destroyed. Starts no `kubectl port-forward`: on a busy machine,
 * that takes seconds.
 */
export async function connectToPod({ kubeconfig, namespace }: ScenarioRun, pod: string, port: number): Promise<Duplex> {
  // Loaded late, because it is large, and unit tests import the scenarios.
  const { KubeConfig, PortForward } = await import('@kubernetes/client-node');
  const config = new KubeConfig();
  config.loadFromFile(kubeconfig);
  const [near, far] = duplexPair();
  const socket = await new PortForward(config).portForward(namespace, pod, [port], far, null, far);
  if (typeof socket === 'function') throw new TypeError('only a forwarding with retries returns a function');
  socket.once('close', () => far.end());
  near.once('close', () => socket.terminate());
  return near;
}
