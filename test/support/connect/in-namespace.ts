// The Secrets and Services of a scenario, for programs on the host. The certificate of the members has the address
// 127.0.0.1.
import { once } from 'node:events';
import { createServer } from 'node:net';
import { fileURLToPath } from 'node:url';
import { secretFieldText } from '../../../src/pki/secret-data.ts';
import { assertInvariant } from '../e2e/failures.ts';
import { secretKind, serviceKind } from '../e2e/kinds.ts';
import type { ScenarioRun } from '../e2e/scenario.ts';
import type { Site } from './site.ts';

/** The path of the script that relays TCP connections from the host to Services of the local cluster. */
const relayScriptPath = fileURLToPath(new URL('service-relay.ts', import.meta.url));

/**
 * Gives programs on the host access to a scenario's Secrets and, through a TCP relay, its Services.
 * `kubectl port-forward` would not do: it ends with all its connections when one of them is reset.
 */
export function siteOf({ api, local, namespace }: ScenarioRun): Site & AsyncDisposable {
  assertInvariant(local !== undefined, 'only a local cluster lets the host reach its Services');
  const relay = local.run([process.execPath, relayScriptPath], { stdio: ['ignore', 'ignore', 'inherit', 'ipc'] });
  const open = async (service: string): Promise<string> => {
    const [host = '', port = ''] = service.split(':');
    const { spec } = await api.get(serviceKind, { namespace, name: host.replace('.default.svc', '') });
    const server = createServer().listen(0, '127.0.0.1');
    await once(server, 'listening');
    const address = `127.0.0.1:${String(Object(server.address()).port)}`;
    relay.child.send({ address: spec?.clusterIP, port: Number(port) }, server);
    await once(relay.child, 'message', { signal: AbortSignal.timeout(60_000) });
    server.close();
    return address;
  };
  const opened = new Map<string, string>();
  return {
    async secret(name) {
      const { data = {} } = await api.get(secretKind, { namespace, name });
      return Object.fromEntries(Object.keys(data).map((key) => [key, secretFieldText(data, key)]));
    },
    async address(service) {
      const address = opened.get(service) ?? (await open(service));
      opened.set(service, address);
      return address;
    },
    async [Symbol.asyncDispose]() {
      relay.kill('SIGKILL');
      await relay.exited;
    },
  };
}
