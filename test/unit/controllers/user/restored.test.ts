// EtcdUsers that are created again: by a backup tool with their cluster, or by a person in a running one.
import { beforeAll, expect, test } from '@jest/globals';
import { etcdUsers } from '../../../../src/crd/kinds.ts';
import { annotations } from '../../../../src/crd/labels.ts';
import { secretKind } from '../../../../src/kube/objects.ts';
import { delegatingCluster, authEntriesIn, setStatus, untilQuiet } from '../../../support/loop/accounts.ts';
import { UserControllerHarness, tenant, tenantSecret } from '../../../support/loop/bindings.ts';
import { withCertificates } from '../../../support/loop/certificates.ts';
import { nextTick } from '../../../support/loop/lifecycle.ts';
import { untilSettled } from '../../../support/loop/loop-end.ts';
import { at, TestEnv, TestOperator } from '../../../support/loop/loop.ts';
import { restoreAll } from '../../../support/loop/namespace-restore.ts';
import { passwordOf } from '../../../support/loop/users.ts';

const slowMachine = 120_000;
const password = { login: 'Password' } as const;
let start: TestEnv;

beforeAll(async () => {
  start = await delegatingCluster({ size: 1, bootstrap: { retainedClaims: 'Recover' } });
}, slowMachine);

async function settle(b: UserControllerHarness): Promise<string> {
  await b.settle();
  const operator = new TestOperator(b.env);
  await untilSettled(b.env, withCertificates(operator, b.certificates));
  for (let n = 0; n < 3; n += 1) await untilQuiet(b.env, operator).then(() => b.settle());
  return b.settle();
}

async function readyUser(...user: Parameters<UserControllerHarness['create']>): Promise<UserControllerHarness> {
  const b = new UserControllerHarness(new TestEnv(start));
  await b.create(...user);
  await settle(b);
  return b;
}

const works = async ({ env }: UserControllerHarness, login: Record<string, string> = {}): Promise<boolean> =>
  (await authEntriesIn(env)).some((entry) => entry.kind === 'UserRole' && entry.user === login['username']) &&
  (login['password'] === undefined || (await passwordOf(env, login['username'] ?? '')) === login['password']);

const local = { ...at, name: 'app' };
const ofLocal = { ...password, permissions: [{ access: 'Read' as const, prefix: '/' }] };

test.each([
  ['a password beside the cluster', ofLocal, local],
  ['the password of a tenant', password, tenant],
  ['the certificate of a tenant', {}, tenant],
])(
  'after a rotation and a restore, %s goes on',
  async (_, spec, where) => {
    const before = await readyUser(spec, where);
    await before.edit({}, { annotations: { [annotations.replaceLogin]: 'now' } });
    await settle(before);
    const login = await before.secretValues();
    const b = new UserControllerHarness(await restoreAll(before.env));
    b.at = where;
    expect([await settle(b), await works(b, login)]).toEqual(['Ready LoginWorks', true]);
    expect(await b.secretValues()).toEqual(login);
  },
  slowMachine,
);

test.each([
  ['in a running cluster, with its Secret left', 'Orphan'],
  ['before the restored cluster runs', 'Background'],
] as const)(
  'an EtcdUser that is deleted and created again %s loses its password',
  async (_, propagation) => {
    const before = await readyUser(ofLocal, local);
    const login = await before.secretValues();
    const b = propagation === 'Orphan' ? before : new UserControllerHarness(await restoreAll(before.env));
    b.at = local;
    await b.settle();
    b.env.others.deleteBy(etcdUsers, local, propagation);
    await nextTick();
    await b.create(ofLocal, local);
    expect(await settle(b)).toBe('Ready LoginWorks');
    expect([await works(b, login), await works(b, await b.secretValues())]).toEqual([false, true]);
  },
  slowMachine,
);

test(
  'a tenant that writes the UID of another into its status does not get that password',
  async () => {
    const b = await readyUser(password);
    const login = await b.secretValues();
    const { uid = '' } = { ...(await b.user()).metadata };
    await b.create(password, { ...tenant, namespace: 'team-b' });
    await setStatus(b.env, 'team-b/app', { originalUID: uid });
    expect(await settle(b)).toBe('Ready LoginWorks');
    expect((await b.secretValues())?.['password']).not.toBe(login?.['password']);
    expect(await works(b, login)).toBe(true);
  },
  slowMachine,
);

test(
  'a Secret without an owner that is for another cluster is not taken over',
  async () => {
    const b = new UserControllerHarness(await restoreAll((await readyUser(password)).env));
    await b.env.others.patch(secretKind, tenantSecret, { data: { host: btoa('other-client.prod.svc') } });
    expect(await b.settle()).toBe('Stalled SecretTaken');
  },
  slowMachine,
);
