// The first switch to authentication waits for a decision about the user `client`, and nothing else does.
import { beforeEach, expect, test } from '@jest/globals';
import { parse } from 'yaml';
import { clientUserAdvice } from '../../../../../../src/crd/helpers/client-user.ts';
import { reasons } from '../../../../../../src/crd/reasons.ts';
import { messages } from '../../../../../../src/crd/schema/messages.ts';
import { addUser } from '../../../../../support/loop/accounts.ts';
import { CertificateControllerHarness, tlsSpec, withCertificates } from '../../../../../support/loop/certificates.ts';
import { createCluster, deleteCluster, editSpec, isGone } from '../../../../../support/loop/lifecycle.ts';
import { reconcileUntil, untilSettled, type Reconciler } from '../../../../../support/loop/loop-end.ts';
import { TestEnv, TestOperator } from '../../../../../support/loop/loop.ts';
import { authEntriesIn, isAuthEnabled } from '../../../../../support/loop/users.ts';
import { lintMessages } from '../../../../../support/wording.ts';
import type { SpecChanges } from '../../desired/example.ts';

const tls = tlsSpec('Require', 'Require');
const auth = { enabled: true };

let env: TestEnv;
let operator: Reconciler;

beforeEach(() => {
  env = new TestEnv();
  operator = withCertificates(new TestOperator(env), new CertificateControllerHarness(env));
});

/** A cluster that a client has written to. */
async function running(changes: SpecChanges = {}): Promise<void> {
  await createCluster(env, { size: 3, tls, ...changes });
  await untilSettled(env, operator);
  await env.moves();
}

async function edit(spec: object): Promise<void> {
  await editSpec(env, spec);
  await untilSettled(env, operator);
}

async function stall(spec: object = { auth }) {
  await editSpec(env, spec);
  await reconcileUntil(
    env,
    operator,
    async () => (await env.cluster()).status?.plan?.kind === 'Stalled' || isAuthEnabled(env),
  );
  const { plan } = (await env.cluster()).status ?? {};
  expect([plan?.reason, await isAuthEnabled(env)]).toEqual(['ClientUserMissing', false]);
  expect(lintMessages(plan)).toEqual([]);
  return plan;
}

test.each([
  ['keeps the access', 0, ['Enabled', 'User client', 'UserRole client root']],
  ['ends it', 1, ['Enabled', 'User client']],
])('the switch stalls, and goes on with the printed entry that %s', async (_, index, entries) => {
  await running();
  const printed = (await stall())?.action?.match(/(?<=`)\{.*?\}(?=`)/g) ?? [];
  await editSpec(env, { auth: { users: [parse(printed[index] ?? '')] } });
  await reconcileUntil(env, operator, () => isAuthEnabled(env));
  expect(await authEntriesIn(env)).toEqual(entries);
  await untilSettled(env, operator);
});

test('it also waits if the same edit delegates keys to a namespace that has an EtcdUser', async () => {
  await running();
  await addUser(env, 'team-a/app');
  await stall({ auth: { ...auth, delegations: [{ namespaces: ['team-a'], prefix: '/apps/{namespace}/' }] } });
  for (let n = 0; n < 10; n += 1) await operator.pass().then(() => env.moves());
  expect([await isAuthEnabled(env), (await env.cluster()).status?.tenants]).toEqual([false, undefined]);
});

test('it also waits if the same edit ends the demand for certificates', async () => {
  await running();
  await stall({ auth, tls: { client: { requireCertificate: false } } });
});

test('it waits if an earlier request was taken back while the port was open', async () => {
  await running({ tls: tlsSpec('Allow', 'Require') });
  await editSpec(env, { auth: { ...auth, rootPasswordSecret: { name: 'missing', key: 'password' } } });
  await reconcileUntil(env, operator, async () => (await env.cluster()).status?.plan?.reason === 'PasswordMissing');
  await edit({ auth: null, tls });
  await stall();
});

test.each<[string, () => Promise<void>]>([
  ['a new cluster', () => running({ auth })],
  [
    'a cluster without keys',
    async () => {
      env.etcd.write = () => Promise.reject(new Error('no client'));
      await running();
      await edit({ auth });
    },
  ],
  [
    'a cluster that admits http',
    async () => {
      await running({ tls: tlsSpec('Allow', 'Require') });
      await edit({ auth });
    },
  ],
  [
    'a cluster that gets TLS with the same edit',
    async () => {
      await running({ tls: tlsSpec('Disabled', 'Require') });
      await edit({ auth, tls });
    },
  ],
  [
    'a cluster that asks for no certificate',
    async () => {
      await running({ tls: tlsSpec('Require', 'Require', { requireCertificate: false }), auth: { enabled: false } });
      await edit({ auth });
    },
  ],
  [
    'a cluster that has had authentication',
    async () => {
      await running({ auth });
      await edit({ auth: null });
      expect(await isAuthEnabled(env)).toBe(false);
      await edit({ auth });
    },
  ],
  [
    'the adoption of running Pods',
    async () => {
      await running();
      await deleteCluster(env, 'Orphan');
      await operator.pass();
      await running({ auth });
    },
  ],
  [
    'the adoption of PVCs',
    async () => {
      await running();
      await deleteCluster(env, 'Background');
      while (!(await isGone(env))) {
        await operator.pass();
        await env.moves();
      }
      await running({ auth, bootstrap: { retainedClaims: 'Adopt' } });
    },
  ],
])('%s does not wait', async (_, run) => {
  await run();
  expect(await isAuthEnabled(env)).toBe(true);
});

test('the refusals of the CRD and the reasons that advise authentication have the entries', () => {
  const { authUndecided, loginUndecided, delegationsNeedAuth } = messages;
  for (const text of [authUndecided, loginUndecided, delegationsNeedAuth, reasons.TenantsHaveAllRights.action])
    expect(text).toContain(clientUserAdvice());
});
