// While other namespaces have keys in a cluster, nothing turns its authentication off: the whole loop against fakes.
import { describe, expect, test } from '@jest/globals';
import { etcdClusters } from '../../../../../../src/crd/kinds.ts';
import { annotations } from '../../../../../../src/crd/labels.ts';
import type { Restore } from '../../../../../../src/crd/schema/restore.ts';
import { tlsNames } from '../../../../../../src/crd/tls-names.ts';
import { configMapKind, podKind } from '../../../../../../src/kube/objects.ts';
import { rfc3339 } from '../../../../../../src/values/time.ts';
import {
  accountsIn,
  addUser,
  delegatingAuth,
  delegatingCluster,
  grantsRef,
  untilQuiet,
  warningsOf,
} from '../../../../../support/loop/accounts.ts';
import { CertificateControllerHarness, tlsSpec, withCertificates } from '../../../../../support/loop/certificates.ts';
import { isRestorePod } from '../../../../../support/fakes/restore.ts';
import { fromSnapshot } from '../../../../../support/builders/from-snapshot.ts';
import { untilSettled, reconcileUntil } from '../../../../../support/loop/loop-end.ts';
import { at, TestEnv, TestOperator } from '../../../../../support/loop/loop.ts';
import {
  createOperation,
  withOperations,
  operationOf,
  OperationControllerHarness,
} from '../../../../../support/loop/operations.ts';
import { addOperatorPod, addSnapshot } from '../../../../../support/loop/restored.ts';
import { isAuthEnabled } from '../../../../../support/loop/users.ts';
import { loopSpec } from '../../desired/example.ts';

const patch = (env: TestEnv, spec: object) => env.others.patch(etcdClusters, at, { spec });
const withoutDelegations = { auth: { delegations: null } };
const reasonsOf = async (env: TestEnv) => (await warningsOf(env)).map(({ reason }) => reason);

async function withTenant(): Promise<{ env: TestEnv; operator: TestOperator }> {
  const env = await delegatingCluster({ size: 1 });
  const operator = new TestOperator(env);
  await addUser(env, 'team-a/app');
  await untilQuiet(env, operator);
  expect(await accountsIn(env)).toHaveLength(1);
  return { env, operator };
}

/** An operator whose certificate controller would not undo `replaceCA`. */
const operatorOf = (env: TestEnv) => new TestOperator(env).withoutCertificateController();

/** As the controller of certificates says it. */
async function replaceCA(env: TestEnv): Promise<void> {
  const metadata = { annotations: { [annotations.trustingSince]: rfc3339(env.now + 1000) } };
  await env.others.patch(configMapKind, { ...at, name: tlsNames(at.name).trust }, { metadata });
}

describe('one edit removes the delegations and authentication', () => {
  test.each([
    ['enabled: false', { auth: { enabled: false, delegations: null } }, true],
    ['enabled: false, and the notes are deleted', { auth: { enabled: false, delegations: null } }, false],
  ])('%s: the tenants go first', async (_, edit, hasNotes) => {
    const { env, operator } = await withTenant();
    if (!hasNotes) env.others.remove(configMapKind, grantsRef);
    await patch(env, edit);
    await operator.pass();
    expect(await isAuthEnabled(env)).toBe(true);
    const action = expect.stringContaining('RotateCertificates');
    expect((await env.cluster()).status?.plan).toMatchObject({ reason: 'WaitingForAuthentication', action });
    await reconcileUntil(env, operator, async () => !(await isAuthEnabled(env)));
    expect(await accountsIn(env)).toEqual([]);
  });

  test('without all of auth, the tenants go, and authentication stays on until the spec says false', async () => {
    const { env, operator } = await withTenant();
    await patch(env, { auth: null });
    await untilSettled(env, operator);
    expect([await isAuthEnabled(env), await accountsIn(env)]).toEqual([true, []]);
    expect(await reasonsOf(env)).toContain('AuthenticationKept');
    await replaceCA(env);
    await untilQuiet(env, operatorOf(env));
    await untilSettled(env, operatorOf(env));
    expect([await isAuthEnabled(env), (await env.cluster()).status?.tenants]).toEqual([true, undefined]);
    await patch(env, { auth: { enabled: false } });
    await untilSettled(env, operatorOf(env));
    expect([await isAuthEnabled(env), await reasonsOf(env)]).toEqual([false, []]);
  });

  test('with TLS too: a member has both until the tenants have gone', async () => {
    const { env, operator } = await withTenant();
    await patch(env, { auth: null, tls: { client: { mode: 'Disabled' }, peer: { mode: 'Disabled' } } });
    await reconcileUntil(env, operator, async () => {
      const { auth, tenants, tls } = { ...(await env.cluster()).status };
      if (tenants?.present === true) expect([auth?.enabled, tls?.clientMode]).toEqual([true, expect.any(String)]);
      return tls === undefined;
    });
  });

  test('the status warns until the CA is replaced', async () => {
    const { env, operator } = await withTenant();
    await patch(env, { auth: { enabled: false, delegations: null } });
    await untilSettled(env, operator);
    await untilQuiet(env, new TestOperator(env));
    expect(await reasonsOf(env)).toEqual(['TenantsHaveAllRights']);
    await replaceCA(env);
    await untilQuiet(env, operatorOf(env));
    expect(await reasonsOf(env)).toEqual([]);
  });

  test('an EtcdUser of the owner is no tenant', async () => {
    const env = await delegatingCluster({ size: 1 });
    const operator = new TestOperator(env);
    await addUser(env, `${at.namespace}/app`, { permissions: [{ access: 'Read', prefix: '/' }] });
    await untilQuiet(env, operator);
    await patch(env, { auth: null });
    await untilSettled(env, operator);
    expect([await isAuthEnabled(env), await reasonsOf(env)]).toEqual([false, []]);
  });
});

async function askForRestore(env: TestEnv, restore: Restore = fromSnapshot): Promise<void> {
  await addOperatorPod(env);
  await addSnapshot(env);
  const clusterID = (await env.cluster()).status?.clusterID ?? '';
  await createOperation(env, 'back', { type: 'Restore', clusterID, restore });
}

/** What the last container of the next restore is asked to do about authentication. */
async function authOfRestore(env: TestEnv, operator: Pick<TestOperator, 'pass' | 'isStopped'>): Promise<unknown> {
  let asked: unknown;
  env.admit = (kind, object) => {
    if (kind.kind === podKind.kind && isRestorePod({ metadata: object.metadata }))
      asked = /\\"auth\\":\\"(\w+)/.exec(JSON.stringify(object))?.[1];
    return object;
  };
  await reconcileUntil(env, operator, async () => asked !== undefined);
  return asked;
}

describe('a restore in place', () => {
  test('needs data with authentication while delegations exist', async () => {
    const env = await delegatingCluster({ size: 1 });
    await askForRestore(env);
    expect(await authOfRestore(env, new TestOperator(env))).toBe('Require');
  });

  test.each([
    [false, 'Require'],
    [true, 'Keep'],
  ])('after the last tenant, with another CA: %s', async (isReplaced, auth) => {
    const { env, operator } = await withTenant();
    await patch(env, withoutDelegations);
    await untilQuiet(env, operator);
    if (isReplaced) await replaceCA(env);
    await untilQuiet(env, operatorOf(env));
    await askForRestore(env);
    expect(await authOfRestore(env, operatorOf(env))).toBe(auth);
  });

  test('with TurnOff is refused before any member stops, and no Pod turns anything off meanwhile', async () => {
    const { env, operator } = await withTenant();
    const { clusterID, members } = { ...(await env.cluster()).status };
    await askForRestore(env, { ...fromSnapshot, auth: 'TurnOff' });
    const all = withOperations(operator, new OperationControllerHarness(env));
    await reconcileUntil(env, all, async () => (await operationOf(env, 'back'))?.status?.result !== undefined);
    expect((await operationOf(env, 'back'))?.status?.message).toContain('restore.auth');
    await untilSettled(env, operator);
    expect((await env.cluster()).status).toMatchObject({ clusterID, members: [{ name: members?.[0]?.name }] });
  });

  test('never turns authentication off, also if nobody has refused the operation', async () => {
    const { env, operator } = await withTenant();
    await askForRestore(env, { ...fromSnapshot, auth: 'TurnOff' });
    expect(await authOfRestore(env, operator)).toBe('Require');
  });

  test('begins again if delegations come after the data was restored', async () => {
    const env = await delegatingCluster({ size: 1, auth: { enabled: true } });
    const operator = new TestOperator(env);
    await askForRestore(env);
    const isRestored = async () =>
      (await env.others.list(podKind, at)).items.some((pod) => isRestorePod(pod) && pod.status?.phase === 'Succeeded');
    await reconcileUntil(env, operator, isRestored);
    await patch(env, { auth: delegatingAuth });
    expect(await authOfRestore(env, operator)).toBe('Require');
  });
});

describe('a new cluster with delegations', () => {
  async function created(restore: Restore) {
    const env = new TestEnv();
    await addOperatorPod(env);
    await addSnapshot(env);
    const wanted = { size: 1, tls: tlsSpec('Require', 'Require'), auth: delegatingAuth };
    const spec = { ...loopSpec(wanted), bootstrap: { retainedClaims: 'Adopt', restore } } as const;
    await env.others.create(etcdClusters, { metadata: { ...at }, spec });
    return { env, operator: withCertificates(new TestOperator(env), new CertificateControllerHarness(env)) };
  }

  test('is invalid with TurnOff, and an edit heals it', async () => {
    const { env, operator } = await created({ ...fromSnapshot, auth: 'TurnOff' });
    await reconcileUntil(env, operator, async () => (await env.cluster()).status?.plan?.reason === 'InvalidSpec');
    expect((await env.cluster()).status?.plan?.message).toContain('bootstrap.restore.auth');
    await patch(env, { bootstrap: { restore: { auth: null } } });
    expect(await authOfRestore(env, operator)).toBe('Require');
  });

  test('a cluster that has started with TurnOff can get delegations later', async () => {
    const { env, operator } = await created({ ...fromSnapshot, auth: 'TurnOff' });
    await patch(env, withoutDelegations);
    await untilSettled(env, operator);
    await patch(env, { auth: delegatingAuth });
    await untilSettled(env, operator);
    expect(await isAuthEnabled(env)).toBe(true);
  });
});
