// A backup tool puts the Pods of old members back beside a cluster that runs. They must not run as a second etcd.
import { beforeAll, expect, test } from '@jest/globals';
import { annotations, labels } from '../../../../../../src/crd/labels.ts';
import { claimKind, configMapKind, podKind, type Kind, type KubeObject } from '../../../../../../src/kube/objects.ts';
import { restoredByVelero } from '../../../../../support/builders/backup-tools.ts';
import { fromSnapshot } from '../../../../../support/builders/from-snapshot.ts';
import { createSettled, editSpec, listAll } from '../../../../../support/loop/lifecycle.ts';
import { reconcileUntil, untilSettled } from '../../../../../support/loop/loop-end.ts';
import { at, TestEnv, TestOperator } from '../../../../../support/loop/loop.ts';
import { restoreAll } from '../../../../../support/loop/namespace-restore.ts';
import { createOperation } from '../../../../../support/loop/operations.ts';
import { addOperatorPod, addSnapshot } from '../../../../../support/loop/restored.ts';

let backup: TestEnv;

beforeAll(async () => {
  backup = new TestEnv();
  backup.kubelet.nodes = 9;
  await addOperatorPod(backup);
  await addSnapshot(backup);
  await createSettled(backup, { size: 3 });
});

const uidsOf = async (env: TestEnv, kind: Kind<KubeObject>) =>
  (await listAll(env, kind)).map(({ metadata }) => metadata?.uid ?? '').sort();

/** Creates the objects of the backup that do not exist. */
async function putBack(env: TestEnv, kind: Kind<KubeObject>): Promise<void> {
  const existing = (await listAll(env, kind)).map(({ metadata }) => metadata?.name);
  for (const saved of await listAll(backup, kind))
    if (!existing.includes(saved.metadata?.name)) await env.others.create(kind, restoredByVelero(saved, at.namespace));
}

async function passes(env: TestEnv, count = 8): Promise<void> {
  const operator = new TestOperator(env);
  for (let pass = 0; pass < count; pass += 1) {
    await operator.pass();
    await env.moves();
  }
}

async function recoveredFromCopies(): Promise<TestEnv> {
  const env = await restoreAll(backup);
  await editSpec(env, { bootstrap: { retainedClaims: 'Recover' } });
  await untilSettled(env, new TestOperator(env));
  return env;
}

async function restoredInPlace(): Promise<TestEnv> {
  const env = new TestEnv(backup);
  const clusterID = (await env.cluster()).status?.clusterID ?? '';
  await createOperation(env, 'back', { type: 'Restore', clusterID, restore: fromSnapshot });
  await reconcileUntil(env, new TestOperator(env), async () => (await env.cluster()).status?.recoveries !== undefined);
  await untilSettled(env, new TestOperator(env));
  return env;
}

const beginnings = [
  ['a recovery from copies', recoveredFromCopies],
  ['a restore in place', restoredInPlace],
] as const;

test.each(beginnings)('after %s, old members that run again are stopped, and nothing else', async (_, begin) => {
  const env = await begin();
  const before = [await uidsOf(env, podKind), await uidsOf(env, claimKind), (await env.cluster()).status?.clusterID];
  await putBack(env, configMapKind);
  await putBack(env, podKind);
  for (let n = 0; n < 6; n += 1) await env.kubelet.sync().then(() => env.etcd.tick());
  const running = (await listAll(env, podKind)).filter(({ status }) => env.etcd.isRunning(status?.podIP ?? ''));
  expect(running).toHaveLength(6);
  await passes(env, 2);
  const { status } = await env.cluster();
  expect([await uidsOf(env, podKind), await uidsOf(env, claimKind), status?.clusterID]).toEqual(before);
  await untilSettled(env, new TestOperator(env));
});

test('a Pod stays while its volume is filled, and no etcd starts in it afterwards', async () => {
  const env = await recoveredFromCopies();
  const [name = ''] = (await listAll(backup, podKind)).map(({ metadata }) => metadata?.name);
  await putBack(env, configMapKind);
  const saved = await backup.others.get(podKind, { ...at, name });
  const filling = { ...saved, spec: { containers: [], ...saved.spec, initContainers: [{ name: 'restore-wait' }] } };
  await env.others.create(podKind, restoredByVelero(filling, at.namespace));
  env.kubelet.break(name);
  await passes(env, 3);
  expect(await listAll(env, podKind)).toHaveLength(4);
  env.kubelet.mend(name);
  for (let n = 0; n < 6; n += 1) await env.kubelet.sync();
  expect(env.etcd.isRunning(env.kubelet.addressOf(name))).toBe(false);
});

test('members stay although a backup tool has put the labels and notes of other objects on them', async () => {
  const env = new TestEnv(backup);
  const before = await uidsOf(env, podKind);
  const [name = ''] = (await listAll(env, podKind)).map(({ metadata }) => metadata?.name);
  const metadata = { labels: { [labels.clusterUID]: 'earlier', 'velero.io/restore-name': 'again' } };
  await env.others.patch(podKind, { ...at, name }, { metadata });
  const notes = { [annotations.claimUID]: 'earlier' };
  await env.others.patch(claimKind, { ...at, name }, { metadata: { ...metadata, annotations: notes } });
  await passes(env, 1);
  expect(await uidsOf(env, podKind)).toEqual(expect.arrayContaining(before));
});
