/**
 * The Pods beside the members on a real kube-apiserver, in a namespace whose policies demand a label, a name, probes
 * and restricted security.
 *
 * @level core
 * @builds kubernetes, etcd-3.6
 */
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { taskVariable } from '../../../src/agent/protocol/task.ts';
import { createAgentPod } from '../../../src/controllers/agent-pod/create.ts';
import { messages } from '../../../src/crd/schema/messages.ts';
import { createKube, type KubeClient } from '../../../src/kube/client.ts';
import { podKind, type Pod } from '../../../src/kube/objects.ts';
import { podFor, podKinds } from '../../support/builders/agent-pods.ts';
import {
  retryUntilStatus,
  startCrdTestEnv,
  strictValidation,
  type CrdTestEnv,
} from '../../support/environments/crd.ts';
import { at } from '../../support/loop/snapshots.ts';

const { namespace } = at;
const podsPath = `/api/v1/namespaces/${namespace}/pods`;
const admission = '/apis/admissionregistration.k8s.io/v1';

const validations = [
  "has(object.metadata.labels) && ['team', 'app.kubernetes.io/name'].all(l, l in object.metadata.labels)",
  'object.spec.containers.all(c, has(c.livenessProbe) && has(c.readinessProbe))',
].map((expression) => ({ expression }));

let testEnv: CrdTestEnv;
let kube: KubeClient;

beforeAll(async () => {
  testEnv = await startCrdTestEnv();
  kube = await createKube({ kubeConfig: testEnv.kubeconfig, userAgent: 'contract' });
  const { api } = testEnv;
  const labels = { 'pod-security.kubernetes.io/enforce': 'restricted' };
  await api.create('/api/v1/namespaces', { metadata: { name: namespace, labels } });
  const account = { metadata: { name: 'default' }, imagePullSecrets: [{ name: 'of-account' }, { name: 'shared' }] };
  await api.create(`/api/v1/namespaces/${namespace}/serviceaccounts`, account);
  const metadata = { name: 'demands' };
  const resourceRules = [{ apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['pods'] }];
  const spec = { matchConstraints: { resourceRules }, validations };
  await api.create(`${admission}/validatingadmissionpolicies`, { metadata, spec });
  const binding = { policyName: metadata.name, validationActions: ['Deny'] };
  await api.create(`${admission}/validatingadmissionpolicybindings`, { metadata, spec: binding });
  const without = named(await podFor('snapshot'), 'without');
  await retryUntilStatus(() => api.create(`${podsPath}?dryRun=All`, without), 422);
}, 600_000);
afterAll(async () => {
  kube.close();
  await testEnv.stop();
});

/** Without what the server of the unit tests has added. */
function named({ metadata: { labels = {}, annotations = {} } = {}, spec }: Pod, name: string): Pod {
  return { apiVersion: 'v1', kind: 'Pod', metadata: { namespace, name, labels, annotations }, ...(spec && { spec }) };
}

const appArmor = (container: string) => ({
  annotations: { [`container.apparmor.security.beta.kubernetes.io/${container}`]: 'runtime/default' },
});
const env = [
  { name: 'HTTPS_PROXY', valueFrom: { secretKeyRef: { name: 'proxy', key: 'url' } } },
  { name: 'NO_PROXY', value: '.svc' },
];
const spec = {
  inheritedMetadata: { labels: { team: 'db' } },
  pod: { ...appArmor('etcd'), tolerations: [{ operator: 'Exists' }] },
  backup: { agent: { ...appArmor('agent'), env, resources: { requests: { memory: '1Gi' } } } },
};

test.each(podKinds)('the Pod of a %s is accepted', async (kind) => {
  const answer = await testEnv.api.create(
    `${podsPath}?dryRun=All&${strictValidation}`,
    named(await podFor(kind, spec), 'any'),
  );
  expect(answer.message).toBe('');
});

test('the pull Secrets of the operator do not displace those of the ServiceAccount', async () => {
  const created = await createAgentPod(kube, named(await podFor('snapshot', spec, ['own', 'shared']), 'pulls'));
  expect(created.spec?.imagePullSecrets?.map(({ name }) => name)).toEqual(['own', 'shared', 'of-account']);
});

test('a Pod that exists can get a deadline', async () => {
  const { metadata } = await kube.create(podKind, named(await podFor('image check', spec), 'checked'));
  const patch = { metadata: { uid: metadata?.uid ?? '' }, spec: { activeDeadlineSeconds: 1 } };
  expect((await kube.patch(podKind, { namespace, name: 'checked' }, patch)).spec).toMatchObject(patch.spec);
});

test.each<[string, readonly object[], string]>([
  ['values and references', env, ''],
  ['the variable of the operator', [{ name: taskVariable, value: '{}' }], messages.agentVariable],
  ['a value and a reference at once', [{ ...env[0], value: 'x' }], messages.agentValue],
])('backup.agent.env with %s', async (_, given, refusal) => {
  const { status, message } = await testEnv.create(
    { backup: { agent: { env: given } } },
    'etcd',
    `dryRun=All&${strictValidation}`,
  );
  expect([status, message]).toEqual([refusal === '' ? 201 : 422, expect.stringContaining(refusal)]);
});
