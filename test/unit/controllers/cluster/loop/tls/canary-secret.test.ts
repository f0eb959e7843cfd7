// Pods whose volume `server-tls` lacks the Secret of the certificate canary, through the whole loop.
import { expect, test } from '@jest/globals';
import { annotations } from '../../../../../../src/crd/labels.ts';
import { podKind, type Pod } from '../../../../../../src/kube/objects.ts';
import { CertificateControllerHarness, tlsSpec, withCertificates } from '../../../../../support/loop/certificates.ts';
import { createCluster, listAll, uidsOf } from '../../../../../support/loop/lifecycle.ts';
import { expectCompleteCluster, reconcileUntil, untilSettled } from '../../../../../support/loop/loop-end.ts';
import { TestEnv, TestOperator } from '../../../../../support/loop/loop.ts';

const closedWindow = { maintenance: { windows: [{ schedule: '0 12 * * *', duration: '1h' }] } };

const hashesOf = async (env: TestEnv) =>
  new Set((await listAll(env, podKind)).map(({ metadata }) => metadata?.annotations?.[annotations.podHash]));

/** Starts the member again in a Pod that differs only in that volume, while no operator runs. Resolves to its UID. */
async function removeCanarySecret(env: TestEnv, { metadata = {}, spec }: Pod): Promise<string | undefined> {
  const { uid: _, resourceVersion: __, name = '', namespace = '', ...rest } = metadata;
  const plain = { name: 'server-tls', secret: { secretName: 'shop-server-tls' } };
  const volumes = spec?.volumes?.map((each) => (each.name === plain.name ? plain : each)) ?? [];
  env.others.remove(podKind, { namespace, name });
  await env.moves();
  const pod = { metadata: { ...rest, namespace, name }, spec: { containers: [], ...spec, volumes } };
  const created = await env.others.create<Pod>(podKind, pod);
  for (let n = 0; n < 5; n += 1) await env.moves();
  return created.metadata?.uid;
}

test.each([1, 2, 3])('%d of three such Pods restart in the next window, and no other', async (count) => {
  const env = new TestEnv();
  const operator = withCertificates(new TestOperator(env), new CertificateControllerHarness(env));
  await createCluster(env, { size: 3, tls: tlsSpec('Require', 'Require'), ...closedWindow });
  await untilSettled(env, operator);
  const outdated = new Set<string | undefined>();
  for (const pod of (await listAll(env, podKind)).slice(0, count)) outdated.add(await removeCanarySecret(env, pod));
  const [before, hashes] = [await uidsOf(env, podKind), await hashesOf(env)];

  const reason = async () => (await env.cluster()).status?.plan?.reason;
  for (let n = 0; n < 10; n += 1) {
    await operator.pass();
    await env.moves();
  }
  expect([await reason(), await uidsOf(env, podKind)]).toEqual(['WaitingForWindow', before]);

  env.now += 12 * 3_600_000;
  await reconcileUntil(env, operator, async () => (await reason()) === 'Settled');
  await expectCompleteCluster(env, 3);
  const after = await uidsOf(env, podKind);
  expect(new Set(before.filter((uid) => !after.includes(uid)))).toEqual(outdated);
  expect(await hashesOf(env)).toEqual(hashes);
});
