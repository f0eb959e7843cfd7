// The connection to the JSON gateway of one member: over http if the member accepts that, and else with the
// certificate that the cluster gives its applications.
import { once } from 'node:events';
import { request } from 'node:https';
import { text } from 'node:stream/consumers';
import { annotations, labels } from '../../../src/crd/labels.ts';
import { tlsNames } from '../../../src/crd/tls-names.ts';
import { secretKind } from '../../../src/kube/objects.ts';
import { secretFieldText } from '../../../src/pki/secret-data.ts';
import { podKind } from './kinds.ts';
import type { MemberPod } from './members.ts';
import { forwardPort } from './port-forward.ts';
import type { ScenarioRun } from './scenario.ts';

const requestTimeoutMs = 10_000;

/**
 * Posts a request, such as `kv/put`, to a member. Resolves to the response body. With authentication, etcd's gateway
 * refuses the certificate: use etcdctl there.
 */
export async function callGateway(run: ScenarioRun, member: string, call: string, body: object): Promise<string> {
  const { api, namespace } = run;
  const pod = await api.get(podKind, { namespace, name: member });
  if (pod.metadata.annotations?.[annotations.clientTLS] === 'Require')
    return postWithTLS(run, pod, `/v3/${call}`, body);
  const path = `/api/v1/namespaces/${namespace}/pods/${member}:2379/proxy/v3/${call}`;
  return api.raw('POST', path, { body, deadlineMs: requestTimeoutMs });
}

/** Uses a forwarded port, because the API server's proxy shows no client certificate. */
async function postWithTLS(run: ScenarioRun, { metadata }: MemberPod, path: string, body: object): Promise<string> {
  const { api, namespace } = run;
  const cluster = metadata.labels?.[labels.cluster] ?? '';
  const { data } = await api.get(secretKind, { namespace, name: tlsNames(cluster).client });
  const [ca, cert, key] = ['ca.crt', 'tls.crt', 'tls.key'].map((file) => secretFieldText(data, file));
  using forwarded = await forwardPort(run, { namespace, name: metadata.name }, 2379);
  const server = { host: '127.0.0.1', port: forwarded.port, servername: `${cluster}-client.${namespace}.svc` };
  const signal = AbortSignal.timeout(requestTimeoutMs);
  const call = request({ ...server, method: 'POST', path, ca, cert, key, signal, agent: false });
  call.end(JSON.stringify(body));
  const [answer] = await once(call, 'response');
  // kubectl can reset the connection after the answer. An error before its end is thrown by `text`.
  call.on('error', () => undefined);
  const answered = await text(answer);
  if (answer.statusCode >= 300) throw new Error(`POST ${path} at ${metadata.name}: ${answer.statusCode} ${answered}`);
  return answered;
}
