// Which changes of an EtcdCluster start a reconcile of its certificates: the events of the whole loop against fakes.
import { expect, test } from '@jest/globals';
import { observeCertificates } from '../../../../src/controllers/certificates/observe.ts';
import { ClusterChangeFilter } from '../../../../src/controllers/certificates/watch-filter.ts';
import { tlsNames } from '../../../../src/crd/tls-names.ts';
import { configMapKind } from '../../../../src/kube/objects.ts';
import { CertificateControllerHarness, tlsSpec, withCertificates } from '../../../support/loop/certificates.ts';
import { createCluster, editSpec } from '../../../support/loop/lifecycle.ts';
import { untilSettled } from '../../../support/loop/loop-end.ts';
import { at, TestEnv, TestOperator } from '../../../support/loop/loop.ts';
import { createOperation } from '../../../support/loop/operations.ts';

const settled = new TestEnv();
await createCluster(settled, { size: 3, tls: tlsSpec('Require', 'Require') });
await untilSettled(settled, withCertificates(new TestOperator(settled), new CertificateControllerHarness(settled)));

async function start() {
  const env = new TestEnv(settled);
  const operator = new TestOperator(env).withoutCertificateController();
  const certificates = new CertificateControllerHarness(env);
  const filter = new ClusterChangeFilter();
  filter.recordEvent(await env.cluster(), 'ADDED');
  /** The reason of the plan at each event that needs a reconcile. */
  const passed: (string | undefined)[] = [];
  const report = async () => {
    const cluster = await env.cluster();
    if (filter.recordEvent(cluster, 'MODIFIED')) passed.push(cluster.status?.plan?.reason);
  };
  const reconciler = { isStopped: false, pass: () => operator.pass().then(report) };
  return { env, certificates, filter, passed, report, reconciler };
}

test('of a rollout, only the edit, each new Pod and the end count', async () => {
  const { env, passed, report, reconciler } = await start();
  await editSpec(env, { etcd: { snapshotCount: 20_000 } });
  await report();
  await untilSettled(env, reconciler);
  expect(passed).toEqual(['Settled', 'RollingOut', 'RollingOut', 'RollingOut', 'Settled']);
});

test('a new member counts before it starts, because its PVC must become an owner of the CAs', async () => {
  const { env, passed, report, reconciler } = await start();
  await editSpec(env, { size: 5 });
  await report();
  await untilSettled(env, reconciler);
  expect(passed).toEqual(['Settled', 'WaitingForMembers', 'Settled']);
});

test('the first sign of a deleted trust ConfigMap counts', async () => {
  const { env, passed, reconciler } = await start();
  env.others.deleteBy(configMapKind, { ...at, name: tlsNames(at.name).trust }, 'Background');
  await reconciler.pass();
  expect(passed).toEqual(['WaitingForCertificates']);
});

test('during a rotation of the CAs, each event counts', async () => {
  const { env, certificates, filter } = await start();
  const counts = async () => {
    filter.recordObservation('prod/shop', (await observeCertificates(certificates.sources, at))?.observed);
    return filter.recordEvent(await env.cluster(), 'MODIFIED');
  };
  expect(await counts()).toBe(false);
  await createOperation(env, 'rotate', { type: 'RotateCertificates' });
  await env.moves();
  await certificates.pass();
  expect(await counts()).toBe(true);
});

test('a watch that lists again reports the cluster, although nothing has changed', async () => {
  const { env, filter } = await start();
  expect(filter.recordEvent(await env.cluster(), 'ADDED')).toBe(true);
});
