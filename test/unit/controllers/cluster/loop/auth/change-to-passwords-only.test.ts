// Keys that certificates or users have protected are never open to everybody on the way to passwords alone: the whole
// loop.
import { beforeEach, describe, expect, test } from '@jest/globals';
import { secretKind } from '../../../../../../src/kube/objects.ts';
import { isAuthOn } from '../../../../../support/fakes/auth.ts';
import { fromSnapshot } from '../../../../../support/builders/from-snapshot.ts';
import { editSpec } from '../../../../../support/loop/lifecycle.ts';
import { untilSettled, reconcileUntil } from '../../../../../support/loop/loop-end.ts';
import { at, type TestEnv } from '../../../../../support/loop/loop.ts';
import {
  createOperation,
  hasOperationSucceeded,
  OperationControllerHarness,
} from '../../../../../support/loop/operations.ts';
import { clientTLS, loginSecret, PasswordOnlyCluster } from '../../../../../support/loop/password-only.ts';
import { addOperatorPod, addSnapshot } from '../../../../../support/loop/restored.ts';
import { authSpec, putPassword, withClientUser } from '../../../../../support/loop/users.ts';

let all: PasswordOnlyCluster;
let env: TestEnv;

beforeEach(() => {
  all = new PasswordOnlyCluster();
  ({ env } = all);
});

/** No Service sends a client to a member that asks for neither a certificate nor a user. */
async function isClosed(): Promise<void> {
  const running = (await all.pods()).filter((pod) => pod.withoutCertificates && pod.inQuorum && !pod.deleting);
  expect(running.filter(({ ip = '' }) => !isAuthOn(env.etcd.logOf(ip)))).toEqual([]);
}

describe('one edit turns authentication on and certificates off', () => {
  const change = { tls: clientTLS(false), auth: withClientUser() };

  test.each([1, 3])('each of %d members restarts once, after authentication is on', async (size) => {
    await all.createSettled({ size, tls: clientTLS(true), auth: authSpec({ enabled: false }) });
    all.check = isClosed;
    await editSpec(env, change);
    await untilSettled(env, all);
    await all.expectLoggedIn(size);
    expect(all.operator.writes.filter((write) => /^(evict|delete) Pod$/.test(write))).toHaveLength(size);
  });

  test('while a password is missing, members ask for certificates and serve their clients', async () => {
    await all.createSettled({ tls: clientTLS(true), auth: authSpec({ enabled: false }) });
    env.others.remove(secretKind, { ...at, name: 'login' });
    all.check = isClosed;
    await editSpec(env, { ...change, size: 5 });
    await reconcileUntil(env, all, async () => (await all.plan())?.reason === 'PasswordMissing');
    expect((await all.pods()).filter((pod) => pod.inQuorum && !pod.withoutCertificates)).toHaveLength(5);
    await putPassword(env, 'secret');
    await all.settle();
    await all.expectLoggedIn(5);
  });
});

describe('a snapshot without authentication', () => {
  beforeEach(async () => {
    await addOperatorPod(env);
    await addSnapshot(env);
  });

  test.each([1, 3])('starts a cluster of %d', async (size) => {
    all.check = async () => {
      const { auth } = { ...(await env.cluster()).status };
      expect((await all.pods()).filter((pod) => pod.withoutCertificates && auth?.enabled !== true)).toEqual([]);
    };
    await all.createSettled({ size, bootstrap: { restore: fromSnapshot } });
    await all.expectLoggedIn(size);
  });

  test('replaces the data of a running cluster', async () => {
    await all.createSettled();
    all.check = isClosed;
    const { clusterID = '' } = (await env.cluster()).status ?? {};
    await createOperation(env, 'back', { type: 'Restore', clusterID, restore: fromSnapshot });
    const operations = new OperationControllerHarness(env);
    await reconcileUntil(env, { isStopped: false, pass: () => all.pass().then(() => operations.pass()) }, () =>
      hasOperationSucceeded(env, 'back'),
    );
    await untilSettled(env, all);
    expect((await all.pods()).map((pod) => pod.withoutCertificates)).toEqual([true, true, true]);
  });
});

test.each([1, 3])('a cluster of %d wakes up after its login Secret was deleted', async (size) => {
  await all.createSettled({ size });
  await editSpec(env, { size: 0 });
  await untilSettled(env, all);
  env.others.remove(secretKind, loginSecret);
  all.restartOperator();
  all.check = all.expectServesPasswords;
  await editSpec(env, { size });
  await untilSettled(env, all);
  await all.expectLoggedIn(size);
});

test('the only member goes from 3.4 to 3.5, and serves passwords all the time', async () => {
  await all.createSettled({ size: 1, version: '3.4.31' });
  all.check = all.expectServesPasswords;
  await editSpec(env, { version: '3.5.37' });
  await untilSettled(env, all);
  await all.expectLoggedIn(1);
});
