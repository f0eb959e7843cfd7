// The Secrets and the ServiceAccount that have stored a snapshot are replaced later.
import { beforeEach, expect, test } from '@jest/globals';
import type { AgentAnswer } from '../../../../src/agent/protocol/task.ts';
import { createAgentPod } from '../../../../src/controllers/agent-pod/create.ts';
import { observeRestore } from '../../../../src/controllers/cluster/observe/by-name.ts';
import type { Destination } from '../../../../src/crd/schema/destination.ts';
import { etcdClusters, etcdSnapshots } from '../../../../src/crd/kinds.ts';
import { KubeError } from '../../../../src/errors.ts';
import type { Kube } from '../../../../src/kube/kube.ts';
import { secretKind, type Pod } from '../../../../src/kube/objects.ts';
import { agentSource } from '../../../support/builders/agents.ts';
import { plainTool } from '../../../support/builders/backup-tools.ts';
import { interceptedKube } from '../../../support/loop/loop.ts';
import {
  at,
  createDestinationClaim,
  manifest,
  failedAnswer,
  SnapshotTestEnv,
  SnapshotControllerHarness,
  taskOf,
} from '../../../support/loop/snapshots.ts';

let env: SnapshotTestEnv;
let operator: SnapshotControllerHarness;

const store = (credentialsSecret: string, endpoint = 'https://a.example.com', bucket = 'backups'): Destination => ({
  type: 'S3',
  s3: { bucket, endpoint, pathStyle: true, credentialsSecret },
});
const old = store('keys');
const rotated = store('keys2');
const moved = store('keys2', 'https://b.example.com');
const inStore: AgentAnswer = { ok: true, manifest, manifestName: 'prod/shop/first_00000000_20260101T000000Z.json' };
const shop = { ...at, name: 'shop' };

beforeEach(async () => {
  env = new SnapshotTestEnv();
  operator = new SnapshotControllerHarness(env);
  await env.createSurroundings();
  await createDestinationClaim(env);
  await env.createCluster({ destination: old, agent: { serviceAccountName: 'old' } });
  await env.create({ deletionPolicy: 'Delete' });
  await env.create({}, 'second');
  for (const _ of [1, 2, 3, 4]) {
    await operator.pass();
    await env.agentsAnswer(inStore);
  }
});

const rotate = (destination: Destination) =>
  env.others.patch(etcdClusters, shop, { spec: { backup: { destination, agent: { serviceAccountName: 'new' } } } });
const edit = (destination: Destination) => env.others.patch(etcdSnapshots, at, { spec: { destination } });
const deleteSnapshot = async () => env.others.delete(etcdSnapshots, at, (await env.snapshot())?.metadata?.uid ?? '');

/** What the agents are asked for until the first pause, if the store refuses them all. */
async function round(): Promise<unknown[]> {
  env.now += 1_000;
  await operator.pass();
  const [agent] = await env.agents();
  if (agent === undefined) return [];
  await env.agentsAnswer(failedAnswer('StoreRefused'));
  await operator.pass();
  await env.setAgentStatus({});
  const { destination, mustExist } = Object(taskOf(agent));
  return [[destination, agent.spec?.serviceAccountName, mustExist], ...(await round())];
}

test.each<[string, Destination, Destination | undefined, unknown[]]>([
  ['the new Secret of the cluster', rotated, undefined, [rotated, 'new', undefined]],
  ['the new Secret of the EtcdSnapshot', moved, rotated, [rotated, 'new', undefined]],
  ['an endpoint of the EtcdSnapshot, where the data must exist', old, moved, [moved, 'new', true]],
  ['no other endpoint of the cluster', moved, undefined, [old, 'new', undefined]],
  ['no other bucket', old, store('keys2', undefined, 'other'), [old, 'new', undefined]],
])('after the way that stored the data, a deletion tries %s', async (_, ofCluster, own, second) => {
  await rotate(ofCluster);
  if (own !== undefined) await edit(own);
  await deleteSnapshot();
  const asBefore = [old, 'old', second[2]];
  expect(await round()).toEqual([asBefore, second]);
  env.now += 600_000;
  expect(await round()).toEqual([asBefore, second]);
});

test.each<[Destination, Destination[]]>([
  [rotated, [old, rotated]],
  [moved, [old]],
])('a copy looks with the Secret of its cluster, but in no other store: %#', async (destination, tried) => {
  const saved = await env.others.get(etcdSnapshots, at);
  env = new SnapshotTestEnv();
  operator = new SnapshotControllerHarness(env);
  await env.createSurroundings();
  await createDestinationClaim(env);
  await env.createCluster({ destination });
  await env.others.create(etcdSnapshots, plainTool(saved));
  expect(await round()).toEqual(tried.map((each) => [each, undefined, undefined]));
});

test.each<
  [string, Destination, Destination | undefined, 'exists' | 'gone' | 'unknown', Destination, string | undefined]
>([
  ['the old Secret while it exists', rotated, undefined, 'exists', old, 'old'],
  ['the old Secret in doubt', rotated, undefined, 'unknown', old, 'old'],
  ['the Secret of the cluster after that', rotated, undefined, 'gone', rotated, undefined],
  ['no other store of the cluster', moved, undefined, 'gone', old, 'old'],
  ['an edit of the EtcdSnapshot, without the old identity', old, moved, 'unknown', moved, undefined],
])('a restore takes %s', async (...[, ofCluster, own, secret, destination, account]) => {
  await rotate(ofCluster);
  if (own !== undefined) await edit(own);
  for (const name of secret === 'gone' ? ['keys2'] : ['keys', 'keys2'])
    await env.others.create(secretKind, { metadata: { ...at, name } });
  const plain = interceptedKube(
    () => env.kube,
    (_, go) => go(),
  );
  const blind: Kube = {
    ...plain,
    get: (kind, name) =>
      kind.plural === 'secrets' ? Promise.reject(new KubeError('Forbidden', 'no')) : plain.get(kind, name),
  };
  const { status: _, spec, ...cluster } = await env.others.get(etcdClusters, shop);
  const bootstrap = { restore: { source: 'Snapshot', snapshotName: at.name } } as const;
  const restored = { ...cluster, spec: { ...spec, bootstrap } };
  const { location } =
    (await observeRestore(secret === 'unknown' ? blind : plain, agentSource, restored, env.now)) ?? {};
  expect([location?.destination, location?.serviceAccountName]).toEqual([destination, account]);
});

test.each([
  ['error looking up service account prod/old: serviceaccount "old" not found', ['old', 'new']],
  ['exceeded quota', ['old']],
])('only a ServiceAccount that is gone is replaced: %s', async (words, expected) => {
  const tried: unknown[] = [];
  const refusing: Kube = {
    ...interceptedKube(
      () => env.kube,
      (_, go) => go(),
    ),
    create(_, object) {
      tried.push(Object(object).spec.serviceAccountName);
      return Promise.reject(new KubeError('Forbidden', words));
    },
  };
  const pod: Pod = { metadata: at, spec: { serviceAccountName: 'old', containers: [] } };
  await expect(createAgentPod(refusing, pod, 'new')).rejects.toThrow(words);
  expect(tried).toEqual(expected);
});

test('a PVC that is missing is not blamed on the settings', async () => {
  await env.others.delete(etcdClusters, shop, (await env.others.get(etcdClusters, shop)).metadata?.uid ?? '');
  await deleteSnapshot();
  await operator.pass();
  const message = '0/1 nodes are available: persistentvolumeclaim "backups" not found. not found';
  await env.setAgentStatus({ conditions: [{ type: 'PodScheduled', status: 'False', message }] });
  await operator.pass();
  expect((await env.snapshot())?.status?.message).toMatch(/PVC backups[^.]*\. To delete only the object/);
});

test('a deletion gets the ServiceAccount of today in its first attempt, if the old one is gone', async () => {
  await rotate(old);
  await deleteSnapshot();
  const refusals = [new KubeError('Forbidden', 'serviceaccount "old" not found')];
  await new SnapshotControllerHarness(env, (write, go) => {
    const refused = write === 'create Pod' ? refusals.pop() : undefined;
    return refused === undefined ? go() : Promise.reject(refused);
  }).pass();
  expect(await env.agents()).toMatchObject([{ spec: { serviceAccountName: 'new' } }]);
});
