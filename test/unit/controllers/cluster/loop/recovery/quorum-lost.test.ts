// So many volumes are lost that the others are no quorum: the whole loop against fakes. The cluster continues with all
// that is left, and the old PVCs stay. Members that can come back are given up only by a person. Whatever interrupts
// the operator, it ends there.
import { expect, test } from '@jest/globals';
import { annotations, labels } from '../../../../../../src/crd/labels.ts';
import { claimKind, podKind } from '../../../../../../src/kube/objects.ts';
import { captureInterruptions } from '../../../../../support/loop/interruptions.ts';
import { editSpec } from '../../../../../support/loop/lifecycle.ts';
import { untilSettled, reconcileUntil } from '../../../../../support/loop/loop-end.ts';
import { at, TestOperator } from '../../../../../support/loop/loop.ts';
import { withOperations, operationOf, OperationControllerHarness } from '../../../../../support/loop/operations.ts';
import { sampleOf } from '../../../../../support/sampling.ts';
import { expectRecovered, failing, finish, lose, recover } from '../../../../../support/loop/quorum-lost.ts';

const slowMachine = 120_000;

test('two of three volumes are lost: the cluster continues with the data of the third member', async () => {
  const lost = await lose(3, 2);
  const { plan, quorumLoss } = (await lost.env.cluster()).status ?? {};
  const [, , survivor = ''] = lost.names;
  expect(quorumLoss).toMatchObject({ survivors: [{ name: survivor, lastIndex: expect.any(Number) }], away: [] });
  expect(plan?.next).toContain(survivor);
  expect(plan?.action).toContain(`"type":"RecoverQuorum","clusterID":"${lost.clusterID}"`);
  await recover(lost);
  const operator = new TestOperator(lost.env);
  await finish(lost.env, operator);
  expect((await operationOf(lost.env, 'go-on'))?.status).toMatchObject({ result: 'Succeeded' });
  await expectRecovered(lost, survivor);
  expect(operator.errors).toEqual([]);
});

test.each(['before', 'after'] as const)(
  'also if the operator is stopped %s any write, and another one continues',
  async (when) => {
    const lost = await lose(3, 2);
    await recover(lost);
    const { operator, left } = captureInterruptions(lost.env, when);
    await finish(lost.env, operator);
    expect(left.length).toBeGreaterThan(20);
    for (const { env, at: write } of sampleOf(left)) {
      await finish(env);
      await expectRecovered({ ...lost, env }, lost.names[2] ?? '', `stopped ${when} write ${write}`);
    }
  },
  slowMachine,
);

test('of several members that are left, the one with the longest log decides', async () => {
  const lost = await lose(5, 3);
  const [, , , behind = '', ahead = ''] = lost.names;
  const disk = await lost.env.kubelet.diskOf(behind);
  // As if the last entries had not reached it: its Pod ends before etcd starts again.
  disk.log = disk.log.slice(0, -2);
  await recover(lost);
  await finish(lost.env);
  await expectRecovered(lost, ahead);
});

test('the data needs more room: the new volume grows after an edit of storage.size', async () => {
  const lost = await lose(3, 2);
  const { env } = lost;
  await recover(lost);
  const operator = new TestOperator(env);
  await failing(lost, operator, 'copy', 'VolumeTooSmall');
  await editSpec(env, { storage: { size: '64Gi' } });
  const sizeOfFirst = async (): Promise<unknown> => {
    const [name = ''] = (await env.cluster()).status?.bootstrap?.members ?? [];
    return (await env.others.get(claimKind, { ...at, name })).status?.capacity?.['storage'];
  };
  await reconcileUntil(env, operator, async () => (await sizeOfFirst()) === '64Gi');
  env.kubelet.brokenRestore = undefined;
  await finish(env, operator);
  await expectRecovered(lost, lost.names[2] ?? '');
});

test('the last error stays in the status while the recovery is tried again', async () => {
  const lost = await lose(3, 2);
  const { env } = lost;
  await recover(lost);
  const operator = new TestOperator(env);
  await failing(lost, operator, 'copy', 'VolumeTooSmall');
  env.kubelet.brokenRestore = { phase: 'Pending' };
  env.now += 60_000;
  await reconcileUntil(env, operator, async () => (await env.cluster()).status?.plan?.kind === 'Wait');
  expect((await env.cluster()).status?.plan?.next).toMatch(/failed.*: No\.$/);
});

test('data that etcd cannot use: a person chooses another member', async () => {
  const lost = await lose(5, 3);
  const [, , , first = '', second = ''] = lost.names;
  await recover(lost);
  const operator = new TestOperator(lost.env);
  await failing(lost, operator, 'save', 'SnapshotInterrupted');
  const { action = '' } = (await lost.env.cluster()).status?.plan ?? {};
  const [, chosen = ''] = /annotate pvc (\S+) --overwrite etcdoperator[.]dev\/last-entry=0\/0/.exec(action) ?? [];
  expect([first, second]).toContain(chosen);
  const metadata = { annotations: { [annotations.lastEntry]: '0/0' } };
  await lost.env.others.patch(claimKind, { ...at, name: chosen }, { metadata });
  lost.env.kubelet.brokenRestore = undefined;
  await finish(lost.env, operator);
  await expectRecovered(lost, chosen === first ? second : first);
});

test('no old member has a Pod beside that of the new one', async () => {
  const lost = await lose(5, 3);
  await recover(lost);
  const all = withOperations(new TestOperator(lost.env), new OperationControllerHarness(lost.env));
  const podsNow = async (): Promise<readonly (string | undefined)[]> => {
    const { items } = await lost.env.others.list(podKind, { namespace: at.namespace });
    return items.filter(({ metadata }) => metadata?.labels?.[labels.role]).map(({ metadata }) => metadata?.name);
  };
  const old = await podsNow();
  await reconcileUntil(lost.env, all, async () => {
    const areOld = (await podsNow()).map((name) => old.includes(name));
    expect(new Set(areOld).size).toBeLessThan(2);
    return (await operationOf(lost.env, 'go-on'))?.status?.completionTime !== undefined;
  });
});

test('a node that does not answer is waited for, however long it takes, until a person gives its member up', async () => {
  const lost = await lose(3, 1, 1);
  const [, away = '', survivor = ''] = lost.names;
  const { env } = lost;
  await editSpec(env, { recovery: { quorumLoss: { policy: 'Survivor', after: '1m' } } });
  const operator = new TestOperator(env);
  for (let pass = 0; pass < 100; pass += 1) {
    await operator.pass();
    await env.moves();
  }
  expect((await env.cluster()).status).toMatchObject({ clusterID: lost.clusterID, quorumLoss: { away: [away] } });
  await recover(lost, { givenUp: [away] });
  await finish(env, operator);
  await expectRecovered(lost, survivor);
});

test('the spec decides after its time', async () => {
  const lost = await lose(3, 2);
  const { env } = lost;
  await editSpec(env, { recovery: { quorumLoss: { policy: 'Survivor', after: '1m' } } });
  const operator = new TestOperator(env);
  const began = env.now;
  await reconcileUntil(env, operator, async () => (await env.cluster()).status?.recoveries !== undefined);
  expect(env.now - began).toBeGreaterThan(40_000);
  await untilSettled(env, operator);
  await expectRecovered(lost, lost.names[2] ?? '');
});
