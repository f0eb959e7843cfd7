// Slow Pod starts. A mutating webhook gives each new Pod a volume from a ConfigMap that is created only later. Until
// then, the Pod has the status of one whose disk attaches: `ContainerCreating`, and no sandbox.
import { once } from 'node:events';
import { createServer } from 'node:https';
import { json } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';

import { KubeError } from '../../../src/errors.ts';
import type { Kube } from '../../../src/kube/kube.ts';
import { configMapKind, podKind, type Kind, type KubeObject, type Pod } from '../../../src/kube/objects.ts';
import { watchForever } from '../watch.ts';

/** On a namespace: how many seconds its new Pods need to start. 0 turns the delay off. */
export const startDelayAnnotation = 'cloud.test/start-seconds';
/** Pods with this label belong to the tests themselves, and start at once. */
export const testPodLabel = 'etcdoperator.dev/e2e';

const defaultDelaySeconds = 60;
const fastNamespaces = ['kube-system', 'etcd-operator-system'];
/** The volume whose ConfigMap is created late. */
export const slowStartVolume = 'slow-start';

/**
 * The kubelet doubles its pause after each failed mount, so it tries again after about 32, 64, 128 and 250 s. The
 * ConfigMap comes after this share of the delay, well between two tries.
 */
const releaseShare = 0.75;

const namespaceKind: Kind<KubeObject> = {
  apiVersion: 'v1',
  kind: 'Namespace',
  plural: 'namespaces',
  namespaced: false,
};
const webhookKind: Kind<KubeObject & { readonly webhooks: readonly object[] }> = {
  apiVersion: 'admissionregistration.k8s.io/v1',
  kind: 'MutatingWebhookConfiguration',
  plural: 'mutatingwebhookconfigurations',
  namespaced: false,
};

/** In PEM. The certificate is for 127.0.0.1, where the API server calls the webhook. */
export interface WebhookTLS {
  readonly ca: string;
  readonly cert: string;
  readonly key: string;
}

interface AdmissionRequest {
  readonly uid: string;
  readonly namespace: string;
  readonly object: Pod;
}

/** Registers the webhook, and serves it until the signal aborts. */
export async function startSlowStarts(kube: Kube, { ca, ...tls }: WebhookTLS, signal?: AbortSignal): Promise<void> {
  const server = createServer(tls, (request, response) => {
    json(request)
      .then((body) => review(kube, Object(body).request))
      .then((answer) => response.setHeader('content-type', 'application/json').end(JSON.stringify(answer)))
      .catch((error: unknown) => response.writeHead(500).end(String(error)));
  });
  await once(server.listen({ host: '127.0.0.1', port: 0, signal }), 'listening');
  const clientConfig = { url: `https://127.0.0.1:${Object(server.address()).port}`, caBundle: btoa(ca) };
  await kube.create(webhookKind, { metadata: { name: 'slow-starts' }, webhooks: [{ ...webhook, clientConfig }] });
  void watchForever(kube, podKind, releaser(kube, signal), signal);
}

const webhook = {
  name: 'slow-starts.cloud.test',
  admissionReviewVersions: ['v1'],
  sideEffects: 'None',
  timeoutSeconds: 30,
  rules: [{ apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['pods'] }],
  namespaceSelector: {
    matchExpressions: [{ key: 'kubernetes.io/metadata.name', operator: 'NotIn', values: fastNamespaces }],
  },
  objectSelector: { matchExpressions: [{ key: testPodLabel, operator: 'DoesNotExist' }] },
};

/** The AdmissionReview that answers a request. */
async function review(kube: Kube, { uid, namespace, object }: AdmissionRequest): Promise<object> {
  const { metadata } = await kube.get(namespaceKind, { name: namespace });
  const delay = metadata?.annotations?.[startDelayAnnotation] ?? String(defaultDelaySeconds);
  const verdict = /^\d{1,4}$/.test(delay)
    ? { allowed: true, ...delayPatch(object, Number(delay), uid) }
    : { allowed: false, status: { message: `${startDelayAnnotation} of ${namespace} is no number of seconds` } };
  return { apiVersion: 'admission.k8s.io/v1', kind: 'AdmissionReview', response: { uid, ...verdict } };
}

/** The first container mounts the volume, because the kubelet does not wait for an unused one. */
function delayPatch({ spec }: Pod, seconds: number, uid: string): object {
  if (seconds === 0) return {};
  const volume = { name: slowStartVolume, configMap: { name: `${slowStartVolume}-${seconds}s-${uid}` } };
  const mount = { name: slowStartVolume, mountPath: `/${slowStartVolume}`, readOnly: true };
  const patch = [
    appendOperation('/spec/volumes', spec?.volumes, volume),
    appendOperation('/spec/containers/0/volumeMounts', spec?.containers[0]?.volumeMounts, mount),
  ];
  return { patchType: 'JSONPatch', patch: btoa(JSON.stringify(patch)) };
}

const appendOperation = (path: string, list: readonly object[] | undefined, item: object): object =>
  list === undefined ? { op: 'add', path, value: [item] } : { op: 'add', path: `${path}/-`, value: item };

/** Returns a function that creates the ConfigMap of a Pod in time. As for a disk, the delay begins with the node. */
function releaser(kube: Kube, signal?: AbortSignal): (pod: Pod) => Promise<void> {
  const scheduled = new Set<string>();
  return async (pod) => {
    const name = pod.spec?.volumes?.find((volume) => volume.name === slowStartVolume)?.configMap?.name;
    if (name === undefined || pod.spec?.nodeName === undefined || scheduled.has(name)) return;
    scheduled.add(name);
    sleep(Number(/-(\d+)s-/.exec(name)?.[1]) * releaseShare * 1000, undefined, { signal })
      .then(() => createConfigMap(kube, pod, name))
      .catch((error: unknown) => signal?.aborted === true || console.log(`slow starts: ${String(error)}`));
  };
}

/** Retries while the API server is away: without the ConfigMap, the Pod would never start. */
async function createConfigMap(kube: Kube, pod: Pod, name: string): Promise<void> {
  const { namespace = '', name: podName = '', uid = '' } = pod.metadata ?? {};
  const ownerReferences = [{ apiVersion: 'v1', kind: 'Pod', name: podName, uid }];
  for (;;) {
    try {
      await kube.create(configMapKind, { metadata: { namespace, name, ownerReferences } });
      return;
    } catch (error) {
      if (!(error instanceof KubeError && ['Unavailable', 'Timeout'].includes(error.code))) throw error;
      await sleep(1000);
    }
  }
}
