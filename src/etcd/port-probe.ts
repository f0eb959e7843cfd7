// Tells a slow server from a wrong address or a blocked port: the kernel accepts connections also for a process that is
// busy.
import { once } from 'node:events';
import { connect } from 'node:net';

/** Whether a TCP connection succeeds. Sends nothing. */
export async function acceptsConnections(host: string, port: number, timeoutMs = 500): Promise<boolean> {
  const socket = connect({ host, port });
  try {
    await once(socket, 'connect', { signal: AbortSignal.timeout(timeoutMs) });
    return true;
  } catch {
    // This only explains another error, so each failure means no.
    return false;
  } finally {
    socket.destroy();
  }
}
