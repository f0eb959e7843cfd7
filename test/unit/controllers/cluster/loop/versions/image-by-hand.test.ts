// Somebody changes the image in the Pods of members. No Pod gets an etcd below its data, and the advice works.
import { expect, test } from '@jest/globals';
import { podKind } from '../../../../../../src/kube/objects.ts';
import { imageOf } from '../../../../../support/fakes/container.ts';
import { setImage } from '../../../../../support/loop/by-hand.ts';
import { createSettled, editSpec, listAll } from '../../../../../support/loop/lifecycle.ts';
import { expectCompleteCluster, reconcileUntil, untilSettled } from '../../../../../support/loop/loop-end.ts';
import { at, TestEnv, TestOperator } from '../../../../../support/loop/loop.ts';
import { lintMessages } from '../../../../../support/wording.ts';
import { loopSpec, type SpecChanges } from '../../desired/example.ts';

/** A settled cluster, in which the first Pods have just got the image of this version. No operator has seen that. */
async function withImages(spec: SpecChanges, version: string, count = Infinity) {
  const env = new TestEnv();
  env.kubelet.faultOf = () => undefined;
  await createSettled(env, spec);
  const names = (await listAll(env, podKind)).map(({ metadata }) => metadata?.name ?? '').slice(0, count);
  for (const name of names) await setImage(env, name, version);
  for (let moves = 0; moves < 4; moves += 1) await env.moves();
  return { env, operator: new TestOperator(env), names };
}

async function reconcile(env: TestEnv, operator: TestOperator, times = 8): Promise<void> {
  let count = 0;
  await reconcileUntil(env, operator, async () => ++count === times);
}

async function actionOf(env: TestEnv): Promise<string | undefined> {
  const { plan } = { ...(await env.cluster()).status };
  expect(lintMessages(plan)).toEqual([]);
  return plan?.action;
}

const versionsOf = async (env: TestEnv) => [
  ...new Set((await listAll(env, podKind)).map((pod) => imageOf(pod).replace(/.*:v/, ''))),
];

async function expectToReach(env: TestEnv, operator: TestOperator, version: string): Promise<void> {
  await editSpec(env, { version });
  await untilSettled(env, operator);
  await expectCompleteCluster(env, (await env.cluster()).spec.size);
  expect(await versionsOf(env)).toEqual([version]);
}

const memory = { storage: { medium: 'Memory', size: '1Gi' } } as const;

test.each([1, 3])('%i upgraded members keep the version in new Pods, and can be downgraded later', async (size) => {
  const { env, operator } = await withImages({ size, version: '3.6.16' }, '3.7.5');
  await reconcile(env, operator, 2);
  await env.deletePods();
  await reconcile(env, operator);
  expect([await versionsOf(env), env.etcd.failedStarts]).toEqual([['3.7.5'], []]);
  expect(await actionOf(env)).toContain('Set `spec.version` to 3.7.5');
  await expectToReach(env, operator, '3.7.5');
  await expectToReach(env, operator, '3.6.16');
});

test.each<[string, SpecChanges, string, string]>([
  ['on volumes', { size: 3, version: '3.6.16' }, '3.7.5', '3.7.5'],
  ['in memory', { size: 1, version: '3.6.16', ...memory }, '3.7.5', '3.7.5'],
  ['without a storage version', { size: 3, version: '3.4.31' }, '3.5.35', '3.5.35'],
  ['to a patch that is not supported', { size: 1, version: '3.6.16' }, '3.7.1', '3.7.5'],
])('after an upgrade %s, nothing restarts until the spec has the advised version', async (_, spec, image, advised) => {
  const { env, operator } = await withImages(spec, image);
  await reconcile(env, operator);
  expect(await actionOf(env)).toContain(`Set \`spec.version\` to ${advised}`);
  expect(operator.writes.filter((write) => /^(delete|evict|create) Pod$|Downgrade/.test(write))).toEqual([]);
  await expectToReach(env, operator, advised);
});

test('the same without a version in the spec', async () => {
  const { env, operator } = await withImages({ size: 3, version: '3.6.16' }, '3.7.5');
  await editSpec(env, { version: null });
  await reconcile(env, operator);
  expect(await actionOf(env)).toContain('Set `spec.version` to 3.7.5');
});

test('a replacement in memory gets the version of the data, also while a full database holds versions back', async () => {
  const etcd = { ...loopSpec().etcd, backendQuota: '32Mi' };
  const { env, operator, names } = await withImages({ size: 1, version: '3.6.16', etcd, ...memory }, '3.7.5');
  env.etcd.fill(env.kubelet.addressOf(names.join()), { live: 32 * 2 ** 20, old: 0 });
  await editSpec(env, { version: '3.7.5', etcd: { backendQuota: '64Mi' } });
  await reconcile(env, operator);
  expect([await versionsOf(env), env.etcd.failedStarts]).toEqual([['3.7.5'], []]);
  await expectToReach(env, operator, '3.7.5');
});

test('a version that is set back before the rollout asks for the newer one again', async () => {
  const { env, operator } = await withImages({ size: 3, version: '3.6.16' }, '3.7.5');
  await editSpec(env, { version: '3.7.5', rollout: { paused: true } });
  await reconcile(env, operator, 3);
  await editSpec(env, { version: '3.6.16', rollout: { paused: false } });
  await reconcile(env, operator, 3);
  expect(await actionOf(env)).toContain('Set `spec.version` to 3.7.5');
});

test('a Pod that is lost before the operator looks gets the version of the other members', async () => {
  const { env, operator, names } = await withImages({ size: 3, version: '3.6.16' }, '3.7.5');
  env.others.remove(podKind, { ...at, name: names[0] ?? '' });
  await reconcile(env, operator);
  expect([await versionsOf(env), env.etcd.failedStarts]).toEqual([['3.7.5'], []]);
});

test('an only member that is upgraded and loses its Pod in a pause keeps the newer version', async () => {
  const { env, operator } = await withImages({ size: 1, version: '3.6.16' }, '3.7.5');
  await editSpec(env, { paused: true });
  await reconcile(env, operator, 2);
  await env.deletePods();
  await reconcile(env, operator, 2);
  await editSpec(env, { paused: false });
  await reconcile(env, operator);
  expect([await versionsOf(env), env.etcd.failedStarts]).toEqual([['3.7.5'], []]);
});

test.each([1, 3])('if all %i Pods are lost before the operator looks, the crash names the version', async (size) => {
  const { env, operator } = await withImages({ size, version: '3.6.16' }, '3.7.5');
  await env.deletePods();
  await reconcile(env, operator, 12);
  expect(await actionOf(env)).toContain('Set `spec.version` to 3.7.5');
  await expectToReach(env, operator, '3.7.5');
});

test('one newer image of three upgrades no data, so a new Pod puts it back', async () => {
  const { env, operator, names } = await withImages({ size: 3, version: '3.6.16' }, '3.7.5', 1);
  await reconcile(env, operator);
  expect(await actionOf(env)).toContain(`delete pod ${names.join()}`);
  env.others.remove(podKind, { ...at, name: names.join() });
  await expectToReach(env, operator, '3.6.16');
});

test('an older image does not start, and the advice is a new Pod, not another version', async () => {
  const { env, operator, names } = await withImages({ size: 1, version: '3.6.16' }, '3.5.35');
  await reconcile(env, operator);
  expect(await actionOf(env)).toContain(`delete pod ${names.join()}`);
});

test('an image that cannot be pulled gets the same advice', async () => {
  const { env, operator, names } = await withImages({ size: 1, version: '3.6.16' }, '3.6.99');
  env.kubelet.kill(names.join());
  env.kubelet.break(names.join(), { reason: 'ImagePullBackOff', message: 'not found' });
  await reconcile(env, operator);
  expect(await actionOf(env)).toContain(`delete pod ${names.join()}`);
});

test.each(['3.6.17', '3.5.35'])('with data in memory, the advice for the image %s keeps the Pod', async (version) => {
  const { env, operator, names } = await withImages({ size: 1, version: '3.6.16', ...memory }, version);
  await reconcile(env, operator);
  expect(await actionOf(env)).toContain(`set image pod ${names.join()} etcd=gcr.io/etcd-development/etcd:v3.6.16`);
  await setImage(env, names.join(), '3.6.16');
  await expectToReach(env, operator, '3.6.16');
});
