// The connection to the JSON gateway of one member: over http if the member accepts that, and else with the
// certificate that the cluster gives its applications.
import { once } from 'node:events';
import { request } from 'node:https';
import { text } from 'node:stream/consumers';
import { connect } from 'node:tls';
import { annotations, labels } from '../../../src/crd/labels.ts';
import { tlsNames } from '../../../src/crd/tls-names.ts';
import { secretKind } from '../../../src/kube/objects.ts';
import { secretFieldText } from '../../../src/pki/secret-data.ts';
import { podKind } from './kinds.ts';
import type { MemberPod } from './members.ts';
import { connectToPod } from './port-forward.ts';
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

/** Uses port forwarding, because the API server's proxy shows no client certificate. */
async function postWithTLS(run: ScenarioRun, { metadata }: MemberPod, path: string, body: object): Promise<string> {
  const { api, namespace } = run;
  const cluster = metadata.labels?.[labels.cluster] ?? '';
  const { data } = await api.get(secretKind, { namespace, name: tlsNames(cluster).client });
  const [ca, cert, key] = ['ca.crt', 'tls.crt', 'tls.key'].map((file) => secretFieldText(data, file));
  const servername = `${cluster}-client.${namespace}.svc`;
  const socket = await connectToPod(run, metadata.name, 2379);
  const createConnection = () => connect({ socket, servername, ca, cert, key });
  const call = request({ method: 'POST', path, createConnection, signal: AbortSignal.timeout(requestTimeoutMs) });
  call.end(JSON.stringify(body));
  const [answer] = await once(call, 'response');
  // An error before the end of the answer is thrown by `text`, and a later one does not matter.
  call.on('error', () => undefined);
  const answered = await text(answer);
  if (answer.statusCode >= 300) throw new Error(`POST ${path} at ${metadata.name}: ${answer.statusCode} ${answered}`);
  return answered;
}
