// The whole loop against fakes, when the cluster fares badly: nothing acknowledged is lost, and what can be mended is.
import { describe, expect, test } from '@jest/globals';
import { etcdClusters } from '../../../../../../src/crd/kinds.ts';
import { claimKind, configMapKind, podKind } from '../../../../../../src/kube/objects.ts';
import { expectCompleteCluster, untilSettled, reconcileUntil } from '../../../../../support/loop/loop-end.ts';
import { at, TestEnv, TestOperator, stopAtWrite } from '../../../../../support/loop/loop.ts';

const slowMachine = 60_000;

async function settledAt(size: number): Promise<{ env: TestEnv; operator: TestOperator; names: readonly string[] }> {
  const env = new TestEnv();
  const operator = new TestOperator(env);
  await env.create(size);
  await untilSettled(env, operator);
  return { env, operator, names: await memberNames(env) };
}

const memberNames = async (env: TestEnv): Promise<readonly string[]> =>
  ((await env.cluster()).status?.members ?? []).map(({ name }) => name);

const condition = async (env: TestEnv, type: string) =>
  (await env.cluster()).status?.conditions?.find((each) => each.type === type);

describe('Pods', () => {
  test.each([1, 3, 5])('of all %i members deleted at once come back on the same disks', async (size) => {
    const { env, operator, names } = await settledAt(size);
    await env.deletePods();
    await operator.pass();
    await untilSettled(env, operator);
    await expectCompleteCluster(env, size);
    expect(await memberNames(env)).toEqual(names);
  });

  test('deleted while the cluster is born delay it, and no more', async () => {
    for (let passes = 1; passes < 14; passes += 1) {
      const env = new TestEnv();
      const operator = new TestOperator(env);
      await env.create(3);
      for (let i = 0; i < passes; i += 1) {
        await operator.pass();
        await env.moves();
      }
      await env.deletePods();
      await untilSettled(env, operator);
      await expectCompleteCluster(env, 3, `deleted after ${String(passes)} passes`);
    }
  });

  test('deleted while the cluster grows delay it, and no more', async () => {
    for (let passes = 1; passes < 16; passes += 1) {
      const { env, operator } = await settledAt(1);
      await env.resize(3);
      for (let i = 0; i < passes; i += 1) {
        await operator.pass();
        await env.moves();
      }
      await env.deletePods();
      await untilSettled(env, operator);
      await expectCompleteCluster(env, 3, `deleted after ${String(passes)} passes`);
    }
  });
});

describe('an operator killed and Pods deleted together', () => {
  test(
    'while the cluster is born delay it, and no more',
    async () => {
      for (let n = 1; ; n += 1) {
        const env = new TestEnv();
        await env.create(3);
        const first = new TestOperator(env, stopAtWrite(n, 'after'));
        await untilSettled(env, first);
        if (!first.isStopped) return;
        // The last of them is away for long enough for the others to begin without it.
        const last = (await env.others.list(podKind, {})).items.at(-1)?.metadata;
        const hadTicket = (await env.others.list(configMapKind, {})).items.some(
          (t) => t.metadata?.name === `${last?.name ?? ''}-ticket`,
        );
        if (last?.name !== undefined) {
          await env.others.delete(podKind, { ...at, name: last.name }, '');
          env.kubelet.break(last.name);
          const second = new TestOperator(env);
          for (let i = 0; i < 6; i += 1) {
            await second.pass();
            await env.moves();
          }
          env.kubelet.mend(last.name);
        }
        await untilSettled(env, new TestOperator(env));
        await expectCompleteCluster(
          env,
          3,
          `killed after write ${String(n)}, ${hadTicket ? 'with' : 'without'} a ticket`,
        );
      }
    },
    slowMachine,
  );
});

describe('a disk', () => {
  test('that is wiped under all Pods deleted is never started empty, though its member starts first, and is replaced', async () => {
    const { env, operator, names } = await settledAt(3);
    const [wiped = '', ...others] = names;
    await env.deletePods();
    await env.moves();
    await env.kubelet.wipe(wiped);
    for (const other of others) env.kubelet.break(other);
    await operator.pass();
    for (let i = 0; i < 5; i += 1) await env.moves();
    await operator.pass();
    expect(await condition(env, 'Available')).toMatchObject({ status: 'False', reason: 'WaitingForQuorum' });
    for (const other of others) env.kubelet.mend(other);
    await reconcileUntil(env, operator, async () => (await condition(env, 'Available'))?.status === 'True');
    await reconcileUntil(env, operator, async () => (await condition(env, 'Ready'))?.status === 'True');
    const { status } = await env.cluster();
    expect(status?.members?.map((m) => m.name)).not.toContain(wiped);
    expect(status?.history?.find(({ reason }) => reason === 'RemovingVoter')?.message).toMatch(
      new RegExp(`${wiped}.*empty`),
    );
    env.etcd.tick(3);
    expect([env.etcd.violations, env.etcd.missingWrites()]).toEqual([[], []]);
  });

  test('whose claim is gone is not made anew: a new member takes the place of the old one', async () => {
    const { env, operator, names } = await settledAt(3);
    const [lost = ''] = names;
    const name = { ...at, name: lost };
    await env.others.delete(claimKind, name, '');
    await env.others.delete(podKind, name, '');
    await operator.pass();
    await untilSettled(env, operator);
    expect((await env.cluster()).status?.members?.map((m) => m.name)).not.toContain(lost);
    await expectCompleteCluster(env, 3);
  });
});

describe('a newcomer that cannot be run', () => {
  test('never reaches etcd, and does not keep the other from joining', async () => {
    const { env, operator, names } = await settledAt(3);
    await env.resize(5);
    await operator.pass();
    const broken = (await env.others.list(podKind, {})).items
      .map((pod) => pod.metadata?.name ?? '')
      .filter((name) => !names.includes(name))[0];
    env.kubelet.break(broken ?? '');
    await reconcileUntil(env, operator, async () => (await env.cluster()).status?.size === 4);
    for (let i = 0; i < 5; i += 1) {
      await operator.pass();
      await env.moves();
    }
    const { status } = await env.cluster();
    expect([status?.size, status?.plan?.kind, status?.plan?.reason]).toEqual([4, 'Wait', 'WaitingForMembers']);
    env.kubelet.mend(broken ?? '');
    await untilSettled(env, operator);
    await expectCompleteCluster(env, 5);
  });
});

describe('an operator that hears its watches', () => {
  test('comes to the same end', async () => {
    const env = new TestEnv();
    const operator = new TestOperator(env, (_, go) => go(), { hears: true });
    await env.create(1);
    for (const size of [1, 3, 5]) {
      await env.resize(size);
      await untilSettled(env, operator);
      await expectCompleteCluster(env, size);
    }
  });

  test('asks Kubernetes nothing and writes nothing while all is well', async () => {
    const env = new TestEnv();
    const operator = new TestOperator(env, (_, go) => go(), { hears: true });
    await env.create(3);
    await untilSettled(env, operator);
    for (let i = 0; i < 3; i += 1) await operator.pass();
    const before = { calls: { ...env.kube.calls }, writes: operator.writes.length };
    for (let i = 0; i < 5; i += 1) await operator.pass();
    expect({ calls: env.kube.calls, writes: operator.writes.length }).toEqual(before);
  });
});

test('a cluster whose status was lost is known by its claims: it serves on, is looked after, and nothing is born beside it', async () => {
  const { env, operator } = await settledAt(3);
  const { status } = await env.cluster();
  const empty = { metadata: {}, status: null };
  await env.others.patch(etcdClusters, at, empty, 'status');
  const before = env.kube.writes.length;
  for (let i = 0; i < 4; i += 1) await operator.pass();
  const now = (await env.cluster()).status;
  expect(now).toMatchObject({
    clusterID: status?.clusterID,
    size: 3,
    plan: { kind: 'Settled', reason: 'Settled' },
  });
  expect(env.kube.writes.slice(before).every(({ kind }) => kind === 'EtcdCluster')).toBe(true);
  expect(await condition(env, 'Available')).toMatchObject({ status: 'True' });
});
