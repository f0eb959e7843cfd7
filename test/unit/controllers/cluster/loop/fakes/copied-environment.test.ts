// The tests of the loop go on from copies of an environment: one that forgot something, or shared it, would be another
// world than the one stopped.
import { expect, test } from '@jest/globals';
import { etcdClusters } from '../../../../../../src/crd/kinds.ts';
import {
  disruptionBudgetKind,
  claimKind,
  configMapKind,
  nodeKind,
  podKind,
  serviceKind,
  volumeKind,
  type Kind,
  type KubeObject,
} from '../../../../../../src/kube/objects.ts';
import { FakeEtcd } from '../../../../../support/fakes/etcd.ts';
import { FakeDisk } from '../../../../../support/fakes/raft-log.ts';
import { createDiskCopier } from '../../../../../support/fakes/raft.ts';
import { BackgroundCertificates } from '../../../../../support/loop/background-certificates.ts';
import { createCluster, editSpec } from '../../../../../support/loop/lifecycle.ts';
import { at, TestEnv, TestOperator } from '../../../../../support/loop/loop.ts';

const kinds: readonly Kind<KubeObject>[] = [
  etcdClusters,
  podKind,
  claimKind,
  configMapKind,
  serviceKind,
  disruptionBudgetKind,
  volumeKind,
  nodeKind,
];

async function all(env: TestEnv): Promise<unknown> {
  const { kube, kubelet, etcd, now } = env;
  const objects = await Promise.all(kinds.map((kind) => env.others.list(kind, {})));
  const { violations, exits, failedStarts } = etcd;
  const hosts = objects[1]?.items.map(({ metadata }) => kubelet.addressOf(metadata?.name ?? ''));
  const statuses = await Promise.allSettled((hosts ?? []).map((host) => etcd.status({ host, serverName: host })));
  const told = { truth: etcd.truth(), missing: etcd.missingWrites(), violations, exits, failedStarts, hosts, statuses };
  return { objects, told, writes: kube.writes, calls: kube.calls, now };
}

/** An observation of an operator that remembers nothing, and a second of everybody else. */
async function step(env: TestEnv, i: number): Promise<void> {
  let count = i * 10;
  const random = (bytes: number) => new Uint8Array(bytes).fill((count += 1));
  await new TestOperator(env, undefined, { random }).pass();
  await env.moves();
}

async function lose(env: TestEnv): Promise<void> {
  const name = (await env.cluster()).status?.members?.[0]?.name ?? '';
  await env.others.delete(claimKind, { ...at, name }, '');
  await env.others.delete(podKind, { ...at, name }, '');
}

const events: Readonly<Record<number, (env: TestEnv) => Promise<void>>> = {
  20: (env) => editSpec(env, { version: '3.6.16' }),
  45: (env) => lose(env),
  60: (env) => editSpec(env, { size: 5 }),
};

test('a copy of an environment goes on as the environment does, and neither of them notices the other', async () => {
  const env = new TestEnv();
  env.kubelet.nodes = 3;
  await createCluster(env, { size: 3, version: '3.5.35' });
  const certificates = new BackgroundCertificates(at, 'cluster.local');
  for (let i = 1; i < 80; i += 1) {
    await events[i]?.(env);
    // Keys are random, so they must exist before the copy is made.
    await certificates.catchUp(env);
    const copy = new TestEnv(env);
    await step(copy, i);
    await step(env, i);
    expect(await all(copy)).toEqual(await all(env));
  }
});

test('a copy of an etcd knows what was acknowledged, and who had it', async () => {
  const etcd = new FakeEtcd();
  const a = { host: 'a', name: 'a', peerURL: 'http://a', initialCluster: 'a=http://a', version: '3.6.16' };
  const start = (on: FakeEtcd) => on.start({ ...a, state: 'new', token: 't', disk: new FakeDisk() });
  start(etcd);
  etcd.tick();
  await etcd.write({ host: 'a', serverName: 'a' }, 'key');
  const copy = etcd.fork(createDiskCopier());
  copy.stop('a');
  start(copy);
  expect([copy.missingWrites(), copy.violations]).toEqual([
    ['key was acknowledged and is not on a'],
    [expect.stringMatching(/was started on an empty disk$/)],
  ]);
  expect([etcd.missingWrites(), etcd.violations]).toEqual([[], []]);
});
