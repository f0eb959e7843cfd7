// The client CA of a cluster with a store outlives it: who gets it, and who gets a new one.
import { describe, expect, test } from '@jest/globals';
import { annotations, labels } from '../../../../../../src/crd/labels.ts';
import { orAbsent } from '../../../../../../src/kube/absent.ts';
import { configMapKind, secretKind } from '../../../../../../src/kube/objects.ts';
import { firstCertificateOf } from '../../../../../../src/pki/certificate.ts';
import { secretFieldText } from '../../../../../../src/pki/secret-data.ts';
import { fromSnapshot } from '../../../../../support/builders/from-snapshot.ts';
import { agentExitStatus, storeCheckStatus } from '../../../../../support/fakes/restore.ts';
import { tlsSpec } from '../../../../../support/loop/certificates.ts';
import {
  createCluster,
  deleteCluster,
  editSpec,
  isGone,
  listAll,
  whenDeleted,
} from '../../../../../support/loop/lifecycle.ts';
import { reconcileUntil } from '../../../../../support/loop/loop-end.ts';
import { at } from '../../../../../support/loop/loop.ts';
import { createOperation } from '../../../../../support/loop/operations.ts';
import { addOperatorPod, addSnapshot } from '../../../../../support/loop/restored.ts';
import { SecuredCluster } from '../../../../../support/loop/secured-cluster.ts';
import type { SpecChanges } from '../../desired/example.ts';

const backup = { destination: { type: 'S3', s3: { bucket: 'saved', pathStyle: false } } } as const;
const base = { size: 1, tls: tlsSpec('Require', 'Require'), ...whenDeleted('Delete') };
const withPolicy = (policy: 'IfPresent' | 'Never') => ({ backup, bootstrap: { fromBackup: { policy } } });
const clientCA = { ...at, name: 'shop-client-ca' };
const hour = 3_600_000;

/** A cluster that has run and was deleted, with the CA that its applications have read. */
async function lost(spec: SpecChanges = withPolicy('Never'), before?: (cluster: SecuredCluster) => Promise<void>) {
  const cluster = new SecuredCluster();
  const { env } = cluster;
  env.kubelet.restoredManifest = 'eu/prod/shop/nightly.json';
  await addOperatorPod(env);
  await createCluster(env, { ...base, ...spec });
  await cluster.settle();
  const ca = await cluster.fileOf('shop-client-tls', 'ca.crt');
  env.now += hour;
  env.kubelet.reached = { revision: '4', time: new Date(env.now).toISOString() };
  await before?.(cluster);
  await deleteCluster(env, 'Background');
  await reconcileUntil(env, cluster.operator, () => isGone(env));
  env.now += hour;
  /** Whether the Secret for applications, the bundle for the members, or a Pod has the old CA. */
  const usesOldCA = async () => {
    const client = await orAbsent(env.others.get(secretKind, { ...at, name: 'shop-client-tls' }));
    const published = (await listAll(env, configMapKind)).map(({ data }) => data?.['client-ca.crt']);
    const ofPods = await cluster.notesOfPods(annotations.clientAuthorities);
    return [[secretFieldText(client?.data, 'ca.crt')], published, ofPods].map((all) => all.join().includes(ca));
  };
  const until = (reason: string) =>
    reconcileUntil(env, cluster.operator, async () => (await env.cluster()).status?.plan?.reason === reason);
  return {
    cluster,
    env,
    ca,
    usesOldCA,
    until,
    create: (more: SpecChanges) => createCluster(env, { ...base, ...more }),
  };
}

const everywhere = [true, true, true];
const nowhere = [false, false, false];

test('a cluster without a store leaves no Secret, and one with a store only that of its client CA', async () => {
  const namesAfter = async (spec: SpecChanges) =>
    (await listAll((await lost(spec)).env, secretKind)).map(({ metadata }) => metadata?.name);
  expect(await namesAfter({})).toEqual([]);
  expect(await namesAfter(withPolicy('Never'))).toEqual(['shop-client-ca']);
});

describe('the old CA is used by a cluster that', () => {
  test('restores its own backups, and again after its next loss', async () => {
    const { cluster, env, usesOldCA, create } = await lost();
    for (const count of [2, 3]) {
      await create(withPolicy('IfPresent'));
      await cluster.settle();
      expect(await usesOldCA()).toEqual(everywhere);
      expect((await env.cluster()).status?.clientCertificates).toHaveLength(count);
      expect(await cluster.warning('CAReloadDue')).toBeUndefined();
      await deleteCluster(env, 'Background');
      await reconcileUntil(env, cluster.operator, () => isGone(env));
    }
  });

  test('finds that Secret without its labels', async () => {
    const { cluster, env, usesOldCA, create } = await lost();
    await env.others.patch(secretKind, clientCA, {
      metadata: { labels: { [labels.managedBy]: null, [labels.clusterUID]: null } },
    });
    await create(withPolicy('IfPresent'));
    await cluster.settle();
    expect(await usesOldCA()).toEqual(everywhere);
  });

  test('adopts its PVCs', async () => {
    const { cluster, usesOldCA, create, until } = await lost({ ...withPolicy('Never'), ...whenDeleted('Retain') });
    await create(withPolicy('Never'));
    await until('RetainedPVCs');
    await editSpec(cluster.env, { bootstrap: { retainedClaims: 'Adopt' } });
    await cluster.settle();
    expect(await usesOldCA()).toEqual(everywhere);
  });

  test('has waited for the choice of a policy, during which nothing is issued', async () => {
    const { cluster, env, usesOldCA, create, until } = await lost();
    env.kubelet.storeCheck = storeCheckStatus({ ok: true, hasBackups: true });
    await create({ backup });
    await until('BackupsFound');
    for (let n = 0; n < 10; n += 1) await cluster.operator.pass();
    expect(await usesOldCA()).toEqual(nowhere);
    await editSpec(env, withPolicy('IfPresent'));
    await cluster.settle();
    expect(await usesOldCA()).toEqual(everywhere);
  });

  test('has first failed to restore another source', async () => {
    const { cluster, env, usesOldCA, create, until } = await lost();
    await addSnapshot(env);
    env.kubelet.brokenRestore = agentExitStatus(
      'fetch',
      { ok: false, reason: 'DecryptionFailed', message: 'No.' },
      'Failed',
    );
    await create({ backup, bootstrap: { restore: fromSnapshot } });
    await until('DecryptionFailed');
    env.kubelet.brokenRestore = undefined;
    await editSpec(env, { bootstrap: { restore: null, fromBackup: { policy: 'Required' } } });
    await cluster.settle();
    expect(await usesOldCA()).toEqual(everywhere);
  });

  test('starts empty, if the user has supplied a copy of that Secret', async () => {
    const { cluster, env, usesOldCA, create } = await lost();
    const { metadata: { labels: marks = {}, annotations: noted = {} } = {}, data = {} } = await env.others.get(
      secretKind,
      clientCA,
    );
    env.others.remove(secretKind, clientCA);
    await env.others.create(secretKind, { metadata: { ...clientCA, labels: marks, annotations: noted }, data });
    await create(withPolicy('Never'));
    await cluster.settle();
    expect(await usesOldCA()).toEqual(everywhere);
  });
});

describe('the old CA is in no bundle of a cluster that', () => {
  test.each<[string, SpecChanges]>([
    ['starts empty', withPolicy('Never')],
    ['has no store', {}],
    ['finds no backup', withPolicy('IfPresent')],
    ['restores another cluster', { backup, bootstrap: { restore: fromSnapshot } }],
  ])('%s', async (title, spec) => {
    const { cluster, env, usesOldCA, create } = await lost();
    await addSnapshot(env);
    env.kubelet.restoredManifest = 'prod/other-shop/nightly.json';
    if (title === 'finds no backup')
      env.kubelet.brokenRestore = agentExitStatus('fetch', { ok: false, reason: 'NoBackup', message: 'No.' }, 'Failed');
    await create(spec);
    await reconcileUntil(env, cluster.operator, async () => {
      expect(await usesOldCA()).toEqual(nowhere);
      return (await env.cluster()).status?.plan?.kind === 'Settled';
    });
    expect((await env.cluster()).status?.clientCertificates).toHaveLength(1);
  });

  test('starts empty beside a CA without the mark of the operator', async () => {
    const { cluster, env, usesOldCA, create } = await lost();
    await env.others.patch(secretKind, clientCA, { metadata: { annotations: { [annotations.ownCA]: null } } });
    await create(withPolicy('Never'));
    await cluster.settle();
    expect(await usesOldCA()).toEqual(nowhere);
  });

  test('starts empty after its restore was given up', async () => {
    const { cluster, env, usesOldCA, create } = await lost();
    await create(withPolicy('IfPresent'));
    await reconcileUntil(env, cluster.operator, async () => (await usesOldCA())[1] === true);
    await editSpec(env, withPolicy('Never'));
    await cluster.settle();
    expect(await usesOldCA()).toEqual(nowhere);
  });
});

test('a recovered cluster whose Secrets are lost too says for a day that applications must restart', async () => {
  const { cluster, env, create } = await lost();
  env.others.remove(secretKind, clientCA);
  await create(withPolicy('IfPresent'));
  await cluster.settle();
  expect(await cluster.warning('CAReloadDue')).toContain('cannot connect');
  await cluster.settle(25 * hour);
  expect(await cluster.warning('CAReloadDue')).toBeUndefined();
});

test('so does one whose data is older than the CA that it finds', async () => {
  const { cluster, env, create } = await lost();
  env.kubelet.reached = { revision: '4', time: new Date(env.now - 3 * hour).toISOString() };
  await create(withPolicy('IfPresent'));
  await cluster.settle();
  expect(await cluster.warning('CAReloadDue')).toContain('cannot connect');
});

test('a kept CA that has lost its note about tenants counts as one that they have had', async () => {
  const { cluster, env, create } = await lost();
  await env.others.patch(secretKind, clientCA, { metadata: { annotations: { [annotations.tenants]: null } } });
  await create(withPolicy('IfPresent'));
  await cluster.settle();
  expect(await cluster.warning('TenantsHaveAllRights')).toBeDefined();
});

test('a requested rotation goes on after a recovery', async () => {
  const { cluster, ca, usesOldCA, create } = await lost(withPolicy('Never'), async (first) => {
    await createOperation(first.env, 'stolen', { type: 'RotateCertificates' });
    await first.settle(1000);
  });
  await create(withPolicy('IfPresent'));
  for (let n = 0; n < 5; n += 1) await cluster.settle(n === 0 ? 0 : 700_000);
  expect(await usesOldCA()).toEqual(nowhere);
  expect(firstCertificateOf(await cluster.fileOf(clientCA.name, 'tls.crt'))).not.toBe(ca);
  const { metadata } = await cluster.env.others.get(secretKind, clientCA);
  expect(metadata?.annotations?.[annotations.rotationRequested]).toBe('');
});
