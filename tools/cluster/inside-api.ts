// Reads from the run's apiserver as its admin, for the keeper's waits. Only GET, only inside the run.
import { readFileSync } from 'node:fs';
import { request } from 'node:https';

import { apiserverURL, type Addresses } from './addresses.ts';
import { pkiFolder } from './layout.ts';

/** The timeout of one request to the local cluster's API server. */
const timeoutMs = 5000;

/**
 * Sends a GET to the local cluster's API server as admin, and resolves to the body. Throws unless the status is 200.
 */
export function get(addresses: Addresses, path: string): Promise<string> {
  return new Promise((resolve, reject) => {
    const read = (file: string): Buffer => readFileSync(`${pkiFolder}/${file}`);
    const options = { ca: read('ca.crt'), cert: read('admin.crt'), key: read('admin.key'), timeout: timeoutMs };
    const call = request(`${apiserverURL(addresses)}${path}`, options, (response) => {
      let body = '';
      response.setEncoding('utf8').on('data', (text: string) => (body += text));
      response.on('end', () => {
        if (response.statusCode === 200) resolve(body);
        else reject(new Error(`GET ${path} answered ${response.statusCode}: ${body.slice(0, 200)}`));
      });
      response.on('error', reject);
    });
    call.on('timeout', () => call.destroy(new Error(`GET ${path} got no answer in ${timeoutMs / 1000} s`)));
    call.on('error', reject);
    call.end();
  });
}

/** A Kubernetes NodeList, reduced to names and conditions. */
interface NodeList {
  readonly items: readonly {
    readonly metadata: { readonly name: string };
    readonly status: { readonly conditions?: readonly { readonly type: string; readonly status: string }[] };
  }[];
}

/** The name of a Kubernetes node, and whether it is Ready. */
export interface NodeReadiness {
  readonly name: string;
  readonly ready: boolean;
}

/** The name and readiness of each Kubernetes node, from the JSON of a NodeList. */
export function parseNodeReadiness(json: string): NodeReadiness[] {
  const list: NodeList = JSON.parse(json);
  return list.items.map(({ metadata, status }) => ({
    name: metadata.name,
    ready: status.conditions?.some(({ type, status }) => type === 'Ready' && status === 'True') ?? false,
  }));
}
