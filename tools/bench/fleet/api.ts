// The API server, from inside the local cluster. Without `kubectl proxy`, which would take CPU from what is measured.
import { readFileSync } from 'node:fs';
import { Agent, request } from 'node:https';
import { createSecureContext } from 'node:tls';
import type { Kind, KubeObject } from '../../../src/kube/objects.ts';
import { ApiError, callsOver, type Api, type Stored } from '../../../test/support/e2e/api.ts';
import { apiserver, pki } from '../../cluster/layout.ts';

export function directApi(): Api {
  const read = (file: string) => readFileSync(`${pki}/${file}`);
  const secureContext = createSecureContext({ ca: read('ca.crt'), cert: read('admin.crt'), key: read('admin.key') });
  const server = { host: apiserver.address, port: apiserver.port, secureContext };
  const agent = new Agent({ keepAlive: true, maxSockets: 64 });
  return {
    ...callsOver((options) => request({ ...options, ...server }), agent),
    [Symbol.asyncDispose]: async () => agent.destroy(),
  };
}

/** In all namespaces, for as long as this process runs. Begins again where the server ends a watch. */
export async function follow<T extends KubeObject>(
  api: Api,
  kind: Kind<T>,
  tell: (object: Stored<T>, isGone: boolean) => void,
): Promise<never> {
  for (;;) {
    for await (const { type, object } of api.watch(kind, {}, new AbortController().signal)) {
      if (object.kind === kind.kind) tell(object, type === 'DELETED');
    }
  }
}

/** There already, or changed since: the watch tells of what it is now. */
export function passing(error: unknown): void {
  if (!(error instanceof ApiError && (error.status === 409 || error.status === 404))) throw error;
}

export interface At {
  readonly namespace: string;
  readonly name: string;
}

export const placeOf = ({ metadata: { namespace = '', name } }: Stored<KubeObject>): At => ({ namespace, name });
export const keyOf = ({ namespace, name }: At): string => `${namespace}/${name}`;
