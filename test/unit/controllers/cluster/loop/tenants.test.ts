// While other namespaces have keys in a cluster, nothing turns its authentication off: the whole loop against fakes.
import { describe, expect, test } from '@jest/globals';
import { etcdClusters } from '../../../../../src/crd/kinds.ts';
import { annotations } from '../../../../../src/crd/labels.ts';
import type { Restore } from '../../../../../src/crd/schema/restore.ts';
import { tlsNames } from '../../../../../src/crd/tls-names.ts';
import { configMaps, pods } from '../../../../../src/kube/objects.ts';
import { rfc3339 } from '../../../../../src/values/time.ts';
import {
  accountsIn,
  addUser,
  delegating,
  delegatingCluster,
  notesAt,
  untilQuiet,
  warningsOf,
} from '../../../../support/loop/accounts.ts';
import { Certificates, tlsSpec, withCertificates } from '../../../../support/loop/certificates.ts';
import { isRestorePod } from '../../../../support/fakes/restore.ts';
import { fromSnapshot } from '../../../../support/builders/from-snapshot.ts';
import { untilSettled, untilTrue } from '../../../../support/loop/loop-end.ts';
import { at, Ground, Operator } from '../../../../support/loop/loop.ts';
import { ask, both, operationOf, Operations } from '../../../../support/loop/operations.ts';
import { addOperator, addSnapshot } from '../../../../support/loop/restored.ts';
import { isOn } from '../../../../support/loop/users.ts';
import { exampleSpec } from '../desired/example.ts';

const patch = (ground: Ground, spec: object) => ground.others.patch(etcdClusters, at, { spec });
const withoutDelegations = { auth: { delegations: null } };
const reasonsOf = async (ground: Ground) => (await warningsOf(ground)).map(({ reason }) => reason);

async function withTenant(): Promise<{ ground: Ground; operator: Operator }> {
  const ground = await delegatingCluster({ size: 1 });
  const operator = new Operator(ground);
  await addUser(ground, 'team-a/app');
  await untilQuiet(ground, operator);
  expect(await accountsIn(ground)).toHaveLength(1);
  return { ground, operator };
}

/** As the controller of certificates says it. */
async function replaceCA(ground: Ground): Promise<void> {
  const metadata = { annotations: { [annotations.trustingSince]: rfc3339(ground.now + 1000) } };
  await ground.others.patch(configMaps, { ...at, name: tlsNames(at.name).trust }, { metadata });
}

describe('one edit removes the delegations and authentication', () => {
  test.each([
    ['enabled: false', { auth: { enabled: false, delegations: null } }, true],
    ['all of auth', { auth: null }, true],
    ['all of auth, and the notes are deleted', { auth: null }, false],
  ])('%s: the tenants go first', async (_, edit, hasNotes) => {
    const { ground, operator } = await withTenant();
    if (!hasNotes) ground.others.remove(configMaps, notesAt);
    await patch(ground, edit);
    await operator.pass();
    expect(await isOn(ground)).toBe(true);
    const action = expect.stringContaining('RotateCertificates');
    expect((await ground.cluster()).status?.plan).toMatchObject({ reason: 'WaitingForAuthentication', action });
    await untilTrue(ground, operator, async () => !(await isOn(ground)));
    expect(await accountsIn(ground)).toEqual([]);
  });

  test('with TLS too: a member has both until the tenants have gone', async () => {
    const { ground, operator } = await withTenant();
    await patch(ground, { auth: null, tls: { client: { mode: 'Disabled' }, peer: { mode: 'Disabled' } } });
    await untilTrue(ground, operator, async () => {
      const { auth, tenants, tls } = { ...(await ground.cluster()).status };
      if (tenants?.present === true) expect([auth?.enabled, tls?.clientMode]).toEqual([true, expect.any(String)]);
      return tls === undefined;
    });
  });

  test('the status warns until the CA is replaced', async () => {
    const { ground, operator } = await withTenant();
    await patch(ground, { auth: null });
    await untilSettled(ground, operator);
    await untilQuiet(ground, new Operator(ground));
    expect(await reasonsOf(ground)).toEqual(['TenantsHaveAllRights']);
    await replaceCA(ground);
    await untilQuiet(ground, new Operator(ground));
    expect(await reasonsOf(ground)).toEqual([]);
  });

  test('an EtcdUser of the owner is no tenant', async () => {
    const ground = await delegatingCluster({ size: 1 });
    const operator = new Operator(ground);
    await addUser(ground, `${at.namespace}/app`, { permissions: [{ access: 'Read', prefix: '/' }] });
    await untilQuiet(ground, operator);
    await patch(ground, { auth: null });
    await untilSettled(ground, operator);
    expect([await isOn(ground), await reasonsOf(ground)]).toEqual([false, []]);
  });
});

async function askForRestore(ground: Ground, restore: Restore = fromSnapshot): Promise<void> {
  await addOperator(ground);
  await addSnapshot(ground);
  const clusterID = (await ground.cluster()).status?.clusterID ?? '';
  await ask(ground, 'back', { type: 'Restore', clusterID, restore });
}

/** What the last container of the next restore is asked to do about authentication. */
async function authOfRestore(ground: Ground, operator: Pick<Operator, 'pass' | 'isStopped'>): Promise<unknown> {
  let asked: unknown;
  ground.admit = (kind, object) => {
    if (kind.kind === pods.kind && isRestorePod({ metadata: object.metadata }))
      asked = /\\"auth\\":\\"(\w+)/.exec(JSON.stringify(object))?.[1];
    return object;
  };
  await untilTrue(ground, operator, async () => asked !== undefined);
  return asked;
}

describe('a restore in place', () => {
  test('needs data with authentication while delegations exist', async () => {
    const ground = await delegatingCluster({ size: 1 });
    await askForRestore(ground);
    expect(await authOfRestore(ground, new Operator(ground))).toBe('Require');
  });

  test.each([
    [false, 'Require'],
    [true, 'Keep'],
  ])('after the last tenant, with another CA: %s', async (isReplaced, auth) => {
    const { ground, operator } = await withTenant();
    await patch(ground, withoutDelegations);
    await untilQuiet(ground, operator);
    if (isReplaced) await replaceCA(ground);
    await untilQuiet(ground, new Operator(ground));
    await askForRestore(ground);
    expect(await authOfRestore(ground, new Operator(ground))).toBe(auth);
  });

  test('with TurnOff is refused before any member stops, and no Pod turns anything off meanwhile', async () => {
    const { ground, operator } = await withTenant();
    const { clusterID, members } = { ...(await ground.cluster()).status };
    await askForRestore(ground, { ...fromSnapshot, auth: 'TurnOff' });
    const all = both(operator, new Operations(ground));
    await untilTrue(ground, all, async () => (await operationOf(ground, 'back'))?.status?.result !== undefined);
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
    const operator = new Operator(ground);
    await askForRestore(ground);
    const isRestored = async () =>
      (await ground.others.list(pods, at)).items.some((pod) => isRestorePod(pod) && pod.status?.phase === 'Succeeded');
    await untilTrue(ground, operator, isRestored);
    await patch(ground, { auth: delegating });
    expect(await authOfRestore(ground, operator)).toBe('Require');
  });
});

describe('a new cluster with delegations', () => {
  async function created(restore: Restore) {
    const ground = new Ground();
    await addOperator(ground);
    await addSnapshot(ground);
    const wish = { size: 1, tls: tlsSpec('Require', 'Disabled'), auth: delegating };
    const spec = { ...exampleSpec(wish), bootstrap: { retainedClaims: 'Adopt', restore } } as const;
    await ground.others.create(etcdClusters, { metadata: { ...at }, spec });
    return { ground, operator: withCertificates(new Operator(ground), new Certificates(ground)) };
  }

  test('is invalid with TurnOff, and an edit heals it', async () => {
    const { ground, operator } = await created({ ...fromSnapshot, auth: 'TurnOff' });
    await untilTrue(ground, operator, async () => (await ground.cluster()).status?.plan?.reason === 'InvalidSpec');
    expect((await ground.cluster()).status?.plan?.message).toContain('bootstrap.restore.auth');
    await patch(ground, { bootstrap: { restore: { auth: null } } });
    expect(await authOfRestore(ground, operator)).toBe('Require');
  });

  test('a cluster that has started with TurnOff can get delegations later', async () => {
    const { ground, operator } = await created({ ...fromSnapshot, auth: 'TurnOff' });
    await patch(ground, withoutDelegations);
    await untilSettled(ground, operator);
    await patch(ground, { auth: delegating });
    await untilSettled(ground, operator);
    expect(await isOn(ground)).toBe(true);
  });
});
