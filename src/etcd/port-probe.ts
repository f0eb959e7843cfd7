// Tells a slow member from a blocked port: the kernel accepts a connection also while etcd answers nothing, not even on its metrics listener.
import { once } from 'node:events';
import { connect } from 'node:net';
import { clientPort } from './arguments.ts';
import type { Endpoint } from './etcd.ts';

/** Whether a TCP connection to the client port succeeds within this time. */
export async function probeClientPort({ host, port = clientPort }: Endpoint, milliseconds: number): Promise<boolean> {
  const socket = connect({ host, port });
  try {
    await once(socket, 'connect', { signal: AbortSignal.timeout(milliseconds) });
    return true;
  } catch {
    // A refusal or a timeout is the answer.
    return false;
  } finally {
    socket.destroy();
  }
}
