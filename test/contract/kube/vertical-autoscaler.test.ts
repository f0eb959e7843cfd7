/**
 * The VerticalPodAutoscaler of docs/other-controllers.md under the autoscaler's own CRD, and the Pods that the scale subresource
 * of its target selects. No program of the autoscaler runs.
 *
 * @level full
 * @builds kubernetes, etcd-3.6
 * @needs go
 */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { parse, parseAllDocuments } from 'yaml';
import { clusterNameOf } from '../../../src/controllers/cluster/desired/names.ts';
import { desiredPod } from '../../../src/controllers/cluster/desired/pod.ts';
import { feederLabels } from '../../../src/controllers/cluster/desired/standby/feeder.ts';
import { clusterStatusOf } from '../../../src/controllers/cluster/report/status.ts';
import { etcdClusters } from '../../../src/crd/kinds.ts';
import type { Pod } from '../../../src/kube/objects.ts';
import { clusterRef, operatorWith, podFor, podKinds } from '../../support/builders/agent-pods.ts';
import { observed } from '../../support/builders/observed.ts';
import { blocksOf } from '../../support/documents/commands.ts';
import { clustersPath, startCrdTestEnv, strictValidation, type CrdTestEnv } from '../../support/environments/crd.ts';
import { moduleFolder } from '../../support/environments/go-module.ts';
import { examplePod } from '../../unit/controllers/cluster/desired/example.ts';

const autoscalersPath = '/apis/autoscaling.k8s.io/v1/namespaces/default/verticalpodautoscalers';
const podsPath = '/api/v1/namespaces/default/pods';
const manifest = parse(
  blocksOf('docs/other-controllers.md').find(({ text }) => text.includes('kind: VerticalPodAutoscaler'))?.text ?? '',
);

let env: CrdTestEnv;

beforeAll(async () => {
  env = await startCrdTestEnv();
  const folder = await moduleFolder('vpa', 'k8s.io/autoscaler/vertical-pod-autoscaler');
  const definitions = parseAllDocuments(await readFile(join(folder, 'deploy/vpa-v1-crd-gen.yaml'), 'utf8'));
  const own = definitions.map((each) => each.toJS()).find(({ spec }) => spec.names.kind === manifest.kind);
  await env.install(own, autoscalersPath);
  await env.api.create('/api/v1/namespaces/default/serviceaccounts', { metadata: { name: 'default' } });
}, 600_000);
afterAll(() => env.stop());

test('the CRD accepts the manifest, and refuses a typo in it', async () => {
  const create = (object: object) => env.api.create(`${autoscalersPath}?dryRun=All&${strictValidation}`, object);
  expect(await create(manifest)).toMatchObject({ status: 201 });
  const mistyped = JSON.parse(JSON.stringify(manifest).replace('RequestsOnly', 'RequestOnly'));
  expect(await create(mistyped)).toMatchObject({ status: 422 });
});

test('its target selects voters and learners, and no other Pod of the cluster', async () => {
  const { env: simulated } = await operatorWith();
  const object = await simulated.others.get(etcdClusters, clusterRef);
  const cluster = clusterNameOf(object, 'cluster.local');
  const members = (['learner', 'voter'] as const).map((role) => desiredPod(examplePod({}, { cluster, role })));
  const others = await Promise.all(podKinds.map((kind) => podFor(kind)));
  const pods: readonly Pod[] = [...members, ...others, { metadata: { labels: feederLabels(cluster) } }];
  for (const [index, { metadata }] of pods.entries()) {
    const spec = { containers: [{ name: 'any', image: 'any' }] };
    const created = await env.api.create(podsPath, {
      metadata: { name: `pod-${index}`, labels: metadata?.labels },
      spec,
    });
    expect(created.message).toBe('');
  }

  const { apiVersion, kind, name } = manifest.spec.targetRef;
  expect({ apiVersion, kind }).toEqual({ apiVersion: etcdClusters.apiVersion, kind: etcdClusters.kind });
  await env.create({}, name);
  await env.patchStatus({
    selector: clusterStatusOf(
      { ...observed(), cluster: object },
      { kind: 'settled', reason: 'Settled', message: '', held: [] },
    ).selector,
  });
  const scale = await env.api.get(`${clustersPath}/${name}/scale`);
  const selector = encodeURIComponent(String(Object(scale.object['status']).selector));
  expect((await env.api.get(`${podsPath}?labelSelector=${selector}`)).object).toMatchObject({
    items: [{ metadata: { name: 'pod-0' } }, { metadata: { name: 'pod-1' } }],
  });
  const [{ containerName }] = manifest.spec.resourcePolicy.containerPolicies;
  expect(members[0]?.spec?.containers.map((each) => each.name)).toEqual([containerName]);
});
