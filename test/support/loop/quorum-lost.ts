// A fake cluster that has lost its quorum, and the checks of its recovery.
import { expect } from '@jest/globals';
import type { EtcdOperationSpec } from '../../../src/crd/schema/etcdoperation.ts';
import { annotations } from '../../../src/crd/labels.ts';
import { claimKind, podKind, storageClassKind } from '../../../src/kube/objects.ts';
import type { LogEntry } from '../fakes/raft-log.ts';
import { agentExitStatus } from '../fakes/restore.ts';
import { createSettled } from './lifecycle.ts';
import { reconcileUntil } from './loop-end.ts';
import { at, TestEnv, TestOperator } from './loop.ts';
import { createOperation, withOperations, operationOf, OperationControllerHarness } from './operations.ts';
import { addOperatorPod } from './restored.ts';

/** A cluster that has lost its quorum, and what it had before. */
export interface Lost {
  readonly env: TestEnv;
  readonly clusterID: string;
  readonly names: readonly string[];
  /** What each member had on its disk. */
  readonly writes: readonly (readonly LogEntry[])[];
}

/** A cluster that has lost the volumes of its first members. `node`: also the node of the next one does not answer. */
export async function lose(size: number, lost: number, node = 0): Promise<Lost> {
  const env = new TestEnv();
  // One for each member, and for the operator.
  env.kubelet.nodes = size + 1;
  await addOperatorPod(env);
  const storageClass = { metadata: { name: 'grows' }, provisioner: 'test', allowVolumeExpansion: true };
  await env.others.create(storageClassKind, storageClass);
  await createSettled(env, { size, storage: { storageClassName: 'grows' } });
  const operator = new TestOperator(env);
  for (let second = 0; second < 5; second += 1) await env.moves();
  const { status } = await env.cluster();
  const names = (status?.members ?? []).map(({ name }) => name);
  const disks = await Promise.all(names.map((name) => env.kubelet.diskOf(name)));
  const writes = disks.map(({ log }) => log.filter(({ type }) => type === 'write'));
  for (const name of names.slice(lost, lost + node)) await env.kubelet.loseNode(env.kubelet.nodeOf(name));
  for (const name of names.slice(0, lost)) removeObjects(env, name);
  await reconcileUntil(env, operator, async () => (await env.cluster()).status?.quorumLoss?.lost.length === lost);
  return { env, clusterID: status?.clusterID ?? '', names, writes };
}

/** Removes the PVC and the Pod of a member at once. */
export function removeObjects(env: TestEnv, name: string): void {
  env.others.remove(claimKind, { ...at, name });
  env.others.remove(podKind, { ...at, name });
}

/** Creates the RecoverQuorum `go-on`. */
export const recover = ({ env, clusterID }: Lost, changes: Partial<EtcdOperationSpec> = {}): Promise<void> =>
  createOperation(env, 'go-on', { type: 'RecoverQuorum', clusterID, ...changes });

/** Reconciles until the operation `go-on` has completed. */
export async function finish(env: TestEnv, operator = new TestOperator(env)): Promise<void> {
  const all = withOperations(operator, new OperationControllerHarness(env));
  await reconcileUntil(env, all, async () => (await operationOf(env, 'go-on'))?.status?.completionTime !== undefined);
}

/** Expects only new members, each with all writes of the survivor, whose PVC is kept. */
export async function expectRecovered(
  { env, clusterID, names, writes }: Lost,
  survivor: string,
  when = '',
): Promise<void> {
  const { status } = await env.cluster();
  const members = (status?.members ?? []).map(({ name }) => name);
  expect({ when, size: status?.size, old: members.filter((name) => names.includes(name)) }).toEqual({
    when,
    size: names.length,
    old: [],
  });
  expect(status?.recoveries).toEqual([
    expect.objectContaining({ clusterID, newClusterID: status?.clusterID, survivor, lastIndex: expect.any(Number) }),
  ]);
  expect(status?.clusterID).not.toBe(clusterID);
  const had = writes[names.indexOf(survivor)] ?? [];
  expect(had.length).toBeGreaterThan(3);
  for (const name of members) {
    const { log } = await env.kubelet.diskOf(name);
    expect({ when, name, log }).toEqual({ when, name, log: expect.arrayContaining([...had]) });
  }
  await expectKept(env, survivor, when);
  await expectNoOldEntry(env, members);
}

/** Expects no last log entry on the new PVCs: after the next loss of quorum, the operator must read it again. */
async function expectNoOldEntry(env: TestEnv, members: readonly string[]): Promise<void> {
  const { items } = await env.others.list(claimKind, { namespace: at.namespace });
  const notes = items
    .filter(({ metadata }) => members.includes(metadata?.name ?? ''))
    .map(({ metadata }) => metadata?.annotations);
  expect(notes).toHaveLength(members.length);
  for (const each of notes) expect(each).not.toHaveProperty([annotations.lastEntry]);
}

/** Expects that the old PVC is kept as superseded: only a person deletes it. */
export async function expectKept(env: TestEnv, survivor: string, when: string): Promise<void> {
  const { items } = await env.others.list(claimKind, { namespace: at.namespace });
  const old = items.find(({ metadata }) => metadata?.name === survivor);
  expect({ when, note: old?.metadata?.annotations?.[annotations.removed] }).toEqual({ when, note: 'Superseded' });
  expect(env.etcd.violations).toEqual([]);
}

/** Until the status names this failure of the Pod that copies the data. Pods that read a log succeed. */
export async function failing(
  { env, names }: Lost,
  operator: TestOperator,
  step: string,
  reason: string,
): Promise<void> {
  const all = withOperations(operator, new OperationControllerHarness(env));
  const survivors = names.slice(-Math.floor(names.length / 2));
  await reconcileUntil(env, all, async () => {
    const { items } = await env.others.list(claimKind, { namespace: at.namespace });
    const read = items.filter(({ metadata }) => metadata?.annotations?.[annotations.lastEntry] !== undefined);
    if (survivors.length === 1 || read.length === survivors.length)
      env.kubelet.brokenRestore = agentExitStatus(step, { ok: false, reason, message: 'No.' }, 'Failed');
    return (await env.cluster()).status?.plan?.reason === reason;
  });
}
