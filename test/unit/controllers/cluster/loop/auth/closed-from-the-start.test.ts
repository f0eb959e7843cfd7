// A cluster for passwords alone asks for certificates until authentication is on, so it is never open: the whole loop.
import { beforeEach, describe, expect, test } from '@jest/globals';
import { podKind, secretKind } from '../../../../../../src/kube/objects.ts';
import { editSpec, listAll } from '../../../../../support/loop/lifecycle.ts';
import { reconcileUntil } from '../../../../../support/loop/loop-end.ts';
import { at, type TestEnv } from '../../../../../support/loop/loop.ts';
import { clientTLS, PasswordOnlyCluster } from '../../../../../support/loop/password-only.ts';
import { authSpec, withClientUser, putPassword } from '../../../../../support/loop/users.ts';

let all: PasswordOnlyCluster;
let env: TestEnv;

beforeEach(() => {
  all = new PasswordOnlyCluster();
  ({ env } = all);
  env.kubelet.nodes = 9;
});

const slowStart = { reason: 'ContainerCreating', message: '' };

/** A window that is never open while the tests run. */
const maintenance = { windows: [{ schedule: '0 0 29 2 *', duration: '1h', timeZone: 'UTC' }] };

describe.each(['Disk', 'Memory'] as const)('a new cluster with the medium %s', (medium) => {
  test.each([1, 3])(
    'and %d members is never open, and sends clients only to members that let them in',
    async (size) => {
      all.check = () => all.expectClosed().then(all.expectServesPasswords);
      await all.createSettled({ size, storage: { medium } });
      await all.expectLoggedIn(size);
    },
  );

  test('waits neither for a maintenance window nor for a paused rollout', async () => {
    await all.createSettled({ storage: { medium }, maintenance, rollout: { paused: true } });
    await all.expectLoggedIn();
  });

  test('is neither stalled nor available while the next Pod takes minutes to start', async () => {
    await all.create({ storage: { medium } });
    await reconcileUntil(env, all, async () => (await env.cluster()).status?.clusterID !== undefined);
    const first = await all.podUIDs();
    all.check = async () => {
      for (const { metadata: { name = '', uid = '' } = {} } of await listAll(env, podKind))
        if (!first.includes(uid)) env.kubelet.break(name, slowStart);
    };
    const end = env.now + 200_000;
    await reconcileUntil(env, all, async () => {
      const { conditions = [], plan } = (await env.cluster()).status ?? {};
      const holding = conditions.filter(({ status }) => status === 'True').map(({ type }) => type);
      expect(holding.filter((type) => ['Stalled', 'Available', 'Ready'].includes(type))).toEqual([]);
      expect(plan?.also?.map(({ reason }) => reason) ?? []).not.toContain('RolloutStalled');
      env.now += 5_000;
      return env.now > end;
    });
  });
});

test('the only Pod is lost while authentication waits for a password', async () => {
  await all.createSettled({ size: 1, tls: clientTLS(true), auth: authSpec({ enabled: false }) });
  env.others.remove(secretKind, { ...at, name: 'login' });
  await editSpec(env, { tls: clientTLS(false), auth: withClientUser() });
  const isStalled = async () => (await all.plan())?.reason === 'PasswordMissing';
  await reconcileUntil(env, all, isStalled);
  all.check = all.expectClosed;
  const [{ metadata: { name = '', uid = '' } = {} } = {}] = await listAll(env, podKind);
  await env.others.delete(podKind, { ...at, name }, uid);
  await reconcileUntil(env, all, async () => (await all.pods()).some((pod) => pod.uid !== uid && pod.inQuorum));
  await putPassword(env, 'secret');
  await all.settle();
  await all.expectLoggedIn(1);
});
