// While other namespaces have keys in a cluster, nothing turns its authentication off: the whole loop against fakes.
import { describe, expect, test } from '@jest/globals';
import { etcdClusters } from '../../../../../src/crd/kinds.ts';
import { annotations } from '../../../../../src/crd/labels.ts';
import type { Restore } from '../../../../../src/crd/schema/restore.ts';
import { tlsNames } from '../../../../../src/crd/tls-names.ts';
import { configMapKind, podKind } from '../../../../../src/kube/objects.ts';
import { rfc3339 } from '../../../../../src/values/time.ts';
import {
  accountsIn,
  addUser,
  delegatingAuth,
  delegatingCluster,
  grantsRef,
  untilQuiet,
  warningsOf,
} from '../../../../support/loop/accounts.ts';
import { CertificateControllerHarness, tlsSpec, withCertificates } from '../../../../support/loop/certificates.ts';
import { isRestorePod } from '../../../../support/fakes/restore.ts';
import { fromSnapshot } from '../../../../support/builders/from-snapshot.ts';
import { untilSettled, reconcileUntil } from '../../../../support/loop/loop-end.ts';
import { at, TestEnv, TestOperator } from '../../../../support/loop/loop.ts';
import {
  createOperation,
  withOperations,
  operationOf,
  OperationControllerHarness,
} from '../../../../support/loop/operations.ts';
import { addOperatorPod, addSnapshot } from '../../../../support/loop/restored.ts';
import { isAuthEnabled } from '../../../../support/loop/users.ts';
import { exampleSpec } from '../desired/example.ts';

const patch = (ground: TestEnv, spec: object) => ground.others.patch(etcdClusters, at, { spec });
const withoutDelegations = { auth: { delegations: null } };
const reasonsOf = async (ground: TestEnv) => (await warningsOf(ground)).map(({ reason }) => reason);

async function withTenant(): Promise<{ ground: TestEnv; operator: TestOperator }> {
  const ground = await delegatingCluster({ size: 1 });
  const operator = new TestOperator(ground);
  await addUser(ground, 'team-a/app');
  await untilQuiet(ground, operator);
  expect(await accountsIn(ground)).toHaveLength(1);
  return { ground, operator };
}

/** As the controller of certificates says it. */
async function replaceCA(ground: TestEnv): Promise<void> {
  const metadata = { annotations: { [annotations.trustingSince]: rfc3339(ground.now + 1000) } };
  await ground.others.patch(configMapKind, { ...at, name: tlsNames(at.name).trust }, { metadata });
}

describe('one edit removes the delegations and authentication', () => {
  test.each([
    ['enabled: false', { auth: { enabled: false, delegations: null } }, true],
    ['all of auth', { auth: null }, true],
    ['all of auth, and the notes are deleted', { auth: null }, false],
  ])('%s: the tenants go first', async (_, edit, hasNotes) => {
    const { ground, operator } = await withTenant();
    if (!hasNotes) ground.others.remove(configMapKind, grantsRef);
    await patch(ground, edit);
    await operator.pass();
    expect(await isAuthEnabled(ground)).toBe(true);
    const action = expect.stringContaining('RotateCertificates');
    expect((await ground.cluster()).status?.plan).toMatchObject({ reason: 'WaitingForAuthentication', action });
    await reconcileUntil(ground, operator, async () => !(await isAuthEnabled(ground)));
    expect(await accountsIn(ground)).toEqual([]);
  });

  test('with TLS too: a member has both until the tenants have gone', async () => {
    const { ground, operator } = await withTenant();
    await patch(ground, { auth: null, tls: { client: { mode: 'Disabled' }, peer: { mode: 'Disabled' } } });
    await reconcileUntil(ground, operator, async () => {
      const { auth, tenants, tls } = { ...(await ground.cluster()).status };
      if (tenants?.present === true) expect([auth?.enabled, tls?.clientMode]).toEqual([true, expect.any(String)]);
      return tls === undefined;
    });
  });

  test('the status warns until the CA is replaced', async () => {
    const { ground, operator } = await withTenant();
    await patch(ground, { auth: null });
    await untilSettled(ground, operator);
    await untilQuiet(ground, new TestOperator(ground));
    expect(await reasonsOf(ground)).toEqual(['TenantsHaveAllRights']);
    await replaceCA(ground);
    await untilQuiet(ground, new TestOperator(ground));
    expect(await reasonsOf(ground)).toEqual([]);
  });

  test('an EtcdUser of the owner is no tenant', async () => {
    const ground = await delegatingCluster({ size: 1 });
    const operator = new TestOperator(ground);
    await addUser(ground, `${at.namespace}/app`, { permissions: [{ access: 'Read', prefix: '/' }] });
    await untilQuiet(ground, operator);
    await patch(ground, { auth: null });
    await untilSettled(ground, operator);
    expect([await isAuthEnabled(ground), await reasonsOf(ground)]).toEqual([false, []]);
  });
});

async function askForRestore(ground: TestEnv, restore: Restore = fromSnapshot): Promise<void> {
  await addOperatorPod(ground);
  await addSnapshot(ground);
  const clusterID = (await ground.cluster()).status?.clusterID ?? '';
  await createOperation(ground, 'back', { type: 'Restore', clusterID, restore });
}

/** What the last container of the next restore is asked to do about authentication. */
async function authOfRestore(ground: TestEnv, operator: Pick<TestOperator, 'pass' | 'isStopped'>): Promise<unknown> {
  let asked: unknown;
  ground.admit = (kind, object) => {
    if (kind.kind === podKind.kind && isRestorePod({ metadata: object.metadata }))
      asked = /\\"auth\\":\\"(\w+)/.exec(JSON.stringify(object))?.[1];
    return object;
  };
  await reconcileUntil(ground, operator, async () => asked !== undefined);
  return asked;
}

describe('a restore in place', () => {
  test('needs data with authentication while delegations exist', async () => {
    const ground = await delegatingCluster({ size: 1 });
    await askForRestore(ground);
    expect(await authOfRestore(ground, new TestOperator(ground))).toBe('Require');
  });

  test.each([
    [false, 'Require'],
    [true, 'Keep'],
  ])('after the last tenant, with another CA: %s', async (isReplaced, auth) => {
    const { ground, operator } = await withTenant();
    await patch(ground, withoutDelegations);
    await untilQuiet(ground, operator);
    if (isReplaced) await replaceCA(ground);
    await untilQuiet(ground, new TestOperator(ground));
    await askForRestore(ground);
    expect(await authOfRestore(ground, new TestOperator(ground))).toBe(auth);
  });

  test('with TurnOff is refused before any member stops, and no Pod turns anything off meanwhile', async () => {
    const { ground, operator } = await withTenant();
    const { clusterID, members } = { ...(await ground.cluster()).status };
    await askForRestore(ground, { ...fromSnapshot, auth: 'TurnOff' });
    const all = withOperations(operator, new OperationControllerHarness(ground));
    await reconcileUntil(ground, all, async () => (await operationOf(ground, 'back'))?.status?.result !== undefined);
    expect((await operationOf(ground, 'back'))?.status?.message).toContain('restore.auth');
    await untilSettled(ground, operator);
    expect((await ground.cluster()).status).toMatchObject({ clusterID, members: [{ name: members?.[0]?.name }] });
  });

  test('never turns authentication off, also if nobody has refused the operation', async () => {
    const { ground, operator } = await withTenant();
    await askForRestore(ground, { ...fromSnapshot, auth: 'TurnOff' });
    expect(await authOfRestore(ground, operator)).toBe('Require');
  });

  test('begins again if delegations come after the data was restored', async () => {
    const ground = await delegatingCluster({ size: 1, auth: { enabled: true } });
    const operator = new TestOperator(ground);
    await askForRestore(ground);
    const isRestored = async () =>
      (await ground.others.list(podKind, at)).items.some(
        (pod) => isRestorePod(pod) && pod.status?.phase === 'Succeeded',
      );
    await reconcileUntil(ground, operator, isRestored);
    await patch(ground, { auth: delegatingAuth });
    expect(await authOfRestore(ground, operator)).toBe('Require');
  });
});

describe('a new cluster with delegations', () => {
  async function created(restore: Restore) {
    const ground = new TestEnv();
    await addOperatorPod(ground);
    await addSnapshot(ground);
    const wish = { size: 1, tls: tlsSpec('Require', 'Disabled'), auth: delegatingAuth };
    const spec = { ...exampleSpec(wish), bootstrap: { retainedClaims: 'Adopt', restore } } as const;
    await ground.others.create(etcdClusters, { metadata: { ...at }, spec });
    return { ground, operator: withCertificates(new TestOperator(ground), new CertificateControllerHarness(ground)) };
  }

  test('is invalid with TurnOff, and an edit heals it', async () => {
    const { ground, operator } = await created({ ...fromSnapshot, auth: 'TurnOff' });
    await reconcileUntil(ground, operator, async () => (await ground.cluster()).status?.plan?.reason === 'InvalidSpec');
    expect((await ground.cluster()).status?.plan?.message).toContain('bootstrap.restore.auth');
    await patch(ground, { bootstrap: { restore: { auth: null } } });
    expect(await authOfRestore(ground, operator)).toBe('Require');
  });

  test('a cluster that has started with TurnOff can get delegations later', async () => {
    const { ground, operator } = await created({ ...fromSnapshot, auth: 'TurnOff' });
    await patch(ground, withoutDelegations);
    await untilSettled(ground, operator);
    await patch(ground, { auth: delegatingAuth });
    await untilSettled(ground, operator);
    expect(await isAuthEnabled(ground)).toBe(true);
  });
});
