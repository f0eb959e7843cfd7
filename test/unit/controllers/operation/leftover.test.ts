// An EtcdOperation that a deleted cluster has left does not run on a later cluster with the same name.
import { expect, test } from '@jest/globals';
import { isLeftoverOperation } from '../../../../src/crd/helpers/operation-cluster.ts';
import { etcdClusters, etcdOperations } from '../../../../src/crd/kinds.ts';
import { labels } from '../../../../src/crd/labels.ts';
import type { EtcdOperation } from '../../../../src/crd/schema/etcdoperation.ts';
import { podKind, secretKind } from '../../../../src/kube/objects.ts';
import { CertificateControllerHarness, tlsSpec } from '../../../support/loop/certificates.ts';
import { createCluster, createSettled, deleteCluster, uidsOf } from '../../../support/loop/lifecycle.ts';
import { reconcileUntil } from '../../../support/loop/loop-end.ts';
import { at, TestEnv, TestOperator } from '../../../support/loop/loop.ts';
import {
  createOperation,
  hasOperationSucceeded,
  OperationControllerHarness,
  operationOf,
  restartSpec,
  withOperations,
} from '../../../support/loop/operations.ts';

const time = (clock: string) => `2026-01-01T${clock}Z`;
const clusterOf = (clock: string) => ({ metadata: { uid: 'now', creationTimestamp: time(clock) } });
const operationWith = (status: object, its = {}): EtcdOperation => ({
  metadata: { creationTimestamp: time('10:00:00'), labels: its },
  spec: restartSpec(),
  status: { observedGeneration: 1, ...status },
});

test.each([
  ['that has seen this cluster', operationWith({ clusterUID: 'now' }), clusterOf('09:00:00'), false],
  ['that has seen another one', operationWith({ clusterUID: 'old' }), clusterOf('10:00:00'), true],
  ['whose cluster is gone', operationWith({ clusterUID: 'old' }), undefined, true],
  ['of the plugin for another one', operationWith({}, { [labels.clusterUID]: 'old' }), clusterOf('10:00:01'), true],
  ['that waits for its cluster', operationWith({}), undefined, false],
  ['that was applied just before its cluster', operationWith({}), clusterOf('10:05:00'), false],
  ['that has waited for hours', operationWith({}), clusterOf('13:00:00'), true],
])('an operation %s', (_, operation, cluster, isLeftover) => {
  expect(isLeftoverOperation(operation, cluster)).toBe(isLeftover);
});

test('an operation that has only waited is refused on the next cluster', async () => {
  const env = new TestEnv();
  await createCluster(env, { size: 1 });
  await createOperation(env, 'old', { type: 'Defragment' });
  const operations = new OperationControllerHarness(env);
  await operations.pass();
  expect((await operationOf(env, 'old'))?.status).not.toHaveProperty('startTime');
  await deleteCluster(env, 'Background');
  await createSettled(env, { size: 1 });
  await operations.pass();
  const { status } = (await operationOf(env, 'old')) ?? {};
  expect(status).toMatchObject({ result: 'Refused', message: expect.stringContaining('no longer exists') });
  expect(status).not.toHaveProperty('startTime');
});

/** Creates an operation for a cluster with another UID. Its controller does not run, so it stays open. */
async function leave(env: TestEnv, type: 'Restart' | 'RotateCertificates'): Promise<void> {
  env.now += 1_000;
  const metadata = { ...at, name: 'old', labels: { [labels.clusterUID]: 'earlier' } };
  await env.others.create(etcdOperations, { metadata, spec: restartSpec({ type }) });
}

test('a leftover restarts no member, also before it is refused', async () => {
  const env = new TestEnv();
  await createSettled(env, { size: 3 });
  const before = await uidsOf(env, podKind);
  await leave(env, 'Restart');
  const operator = new TestOperator(env);
  for (let pass = 0; pass < 10; pass += 1) {
    await operator.pass();
    await env.moves();
  }
  expect([await uidsOf(env, podKind), (await env.cluster()).status?.plan?.reason]).toEqual([before, 'Settled']);
});

test('a leftover replaces no CA, also before it is refused', async () => {
  const env = new TestEnv();
  const certificates = new CertificateControllerHarness(env);
  await createCluster(env, { tls: tlsSpec('Require', 'Require') });
  async function authority() {
    for (let pass = 0; pass < 12; pass += 1) await certificates.pass();
    return (await env.others.get(secretKind, { ...at, name: 'shop-client-ca' })).data;
  }
  const before = await authority();
  await leave(env, 'RotateCertificates');
  expect(await authority()).toEqual(before);
});

test('an operation that is applied before its cluster runs, and gets its labels and its UID', async () => {
  const env = new TestEnv();
  const operations = new OperationControllerHarness(env);
  await createOperation(env, 'first', { type: 'Defragment' });
  await operations.pass();
  env.now += 5_000;
  await createSettled(env, { size: 1 });
  await reconcileUntil(env, withOperations(new TestOperator(env), operations), () =>
    hasOperationSucceeded(env, 'first'),
  );
  expect(await operationOf(env, 'first')).toMatchObject({
    metadata: { labels: { [labels.partOf]: at.name, [labels.cluster]: at.name } },
    status: { clusterUID: (await env.others.get(etcdClusters, at)).metadata?.uid },
  });
});
