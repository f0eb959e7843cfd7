/**
 * A real kube-apiserver keeps `pod.securityProfile` of `kubectl apply`, and accepts each kind of Pod with it under the
 * level restricted.
 *
 * @level extended
 * @builds kubernetes, etcd-3.6
 */
import { execFileSync } from 'node:child_process';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { desiredPod } from '../../../src/controllers/cluster/desired/pod.ts';
import { refusedUserAdvice } from '../../../src/crd/helpers/pod-security.ts';
import type { Pod } from '../../../src/kube/objects.ts';
import { ensureBinaries } from '../../../tools/build/binaries.ts';
import { podFor, podKinds } from '../../support/builders/agent-pods.ts';
import { retryUntilStatus, startCrdTestEnv, type CrdTestEnv } from '../../support/environments/crd.ts';
import { platformUser, refuseOtherUsersPolicy } from '../../support/fakes/openshift.ts';
import { examplePod, type SpecChanges } from '../../unit/controllers/cluster/desired/example.ts';

const admission = '/apis/admissionregistration.k8s.io/v1';
const pod = { securityProfile: 'Platform' } as const;

let env: CrdTestEnv;

beforeAll(async () => {
  env = await startCrdTestEnv();
  const labels = { 'pod-security.kubernetes.io/enforce': 'restricted' };
  await env.api.patch('/api/v1/namespaces/default', { metadata: { labels } });
  const metadata = { name: 'restricted-v2' };
  const rule = { apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['pods'] };
  const spec = { matchConstraints: { resourceRules: [rule] }, ...refuseOtherUsersPolicy };
  expect((await env.api.create(`${admission}/validatingadmissionpolicies`, { metadata, spec })).message).toBe('');
  const binding = { policyName: metadata.name, validationActions: ['Deny'] };
  await env.api.create(`${admission}/validatingadmissionpolicybindings`, { metadata, spec: binding });
  await retryUntilStatus(() => tryOut(desiredPod(examplePod({}))), 403);
}, 600_000);
afterAll(() => env.stop());

const tryOut = ({ spec }: Pod) =>
  env.api.create('/api/v1/namespaces/default/pods?dryRun=All', { metadata: { name: 'pod' }, spec });

/** As OpenShift does it: only where the Pod names none. Older API servers have no policies that change an object. */
const withNumbers = ({ spec }: Pod): Pod => ({
  spec: {
    containers: [],
    ...spec,
    securityContext: { runAsUser: platformUser, fsGroup: platformUser, ...spec?.securityContext },
  },
});

test('kubectl apply keeps the field', async () => {
  const kubectl = (await ensureBinaries(['kubernetes'], () => undefined))('kubernetes', 'kubectl');
  const cluster = { apiVersion: 'etcdoperator.dev/v1alpha1', kind: 'EtcdCluster', metadata: { name: 'etcd' } };
  const input = JSON.stringify({ ...cluster, spec: { pod } });
  execFileSync(kubectl, ['apply', '-f', '-', '--kubeconfig', env.kubeconfig], { input });
  expect(await env.stored()).toHaveProperty('spec.pod', pod);
});

test.each([...podKinds, 'member' as const])('%s: is refused by default, and accepted with Platform', async (kind) => {
  const answer = async (spec: SpecChanges) =>
    tryOut(withNumbers(kind === 'member' ? desiredPod(examplePod(spec)) : await podFor(kind, spec)));
  expect(refusedUserAdvice((await answer({})).message)).toContain('pod.securityProfile');
  expect(await answer({ pod })).toMatchObject({ status: 201, message: '' });
});
