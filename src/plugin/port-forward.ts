// Reaches a port of a Pod through the kubelet, which no NetworkPolicy blocks.
import { CliError, type Kubectl } from './kubectl.ts';

interface PodPort {
  readonly namespace: string;
  readonly pod: string;
  readonly port: number;
}

/** Calls `use` with a port of 127.0.0.1 that leads to the Pod until the call has ended. */
export async function withPortForward<T>(
  kubectl: Kubectl,
  { namespace, pod, port }: PodPort,
  use: (localPort: number) => Promise<T>,
): Promise<T> {
  const args = ['port-forward', `--namespace=${namespace}`, `pod/${pod}`, `:${String(port)}`];
  for await (const line of kubectl.lines(args)) {
    const [, localPort] = /127\.0\.0\.1:(\d+)/.exec(line) ?? [];
    if (localPort !== undefined) return await use(Number(localPort));
  }
  throw new CliError(`kubectl forwards no port to the Pod ${pod} in ${namespace}.`);
}
