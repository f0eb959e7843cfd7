// A cluster on fakes that a test drives through the cluster, certificate and operation controllers together.
import { etcdSnapshots } from '../../../src/crd/kinds.ts';
import type { EtcdOperationSpec } from '../../../src/crd/schema/etcdoperation.ts';
import type { EtcdClusterStatus } from '../../../src/crd/schema/status.ts';
import { fromSnapshot } from '../builders/from-snapshot.ts';
import { CertificateControllerHarness, withCertificates } from './certificates.ts';
import { createCluster } from './lifecycle.ts';
import { reconcileUntil, untilSettled } from './loop-end.ts';
import { at, TestEnv, TestOperator } from './loop.ts';
import { createOperation, OperationControllerHarness, operationOf, withOperations } from './operations.ts';
import { removeObjects } from './quorum-lost.ts';
import { addOperatorPod, addSnapshot } from './restored.ts';

/**
 * Starts a settled cluster with a snapshot and a history of its own, and returns the functions that reconcile and read
 * it.
 */
export async function startDrivenCluster(spec: Parameters<typeof createCluster>[1]) {
  const env = new TestEnv();
  env.kubelet.nodes = 6;
  await addOperatorPod(env);
  await addSnapshot(env);
  await createCluster(env, spec);
  const operator = withCertificates(new TestOperator(env), new CertificateControllerHarness(env));
  const all = withOperations(operator, new OperationControllerHarness(env));
  await untilSettled(env, all);
  const status = async (): Promise<Partial<EtcdClusterStatus>> => (await env.cluster()).status ?? {};
  const { clusterID = '' } = await status();
  const ofCluster = { metadata: {}, status: { clusterID } };
  await env.others.patch(etcdSnapshots, { ...at, name: 'nightly' }, ofCluster, 'status');
  env.kubelet.reached = { revision: '77', time: '2025-12-31T10:14:59Z', clusterID };
  const until = (is: (now: Partial<EtcdClusterStatus>) => unknown) =>
    reconcileUntil(env, all, async () => Boolean(await is(await status())));
  const operation = async (name: string) => (await operationOf(env, name))?.status;
  return {
    env,
    clusterID,
    status,
    until,
    operation,
    names: async () => ((await status()).members ?? []).map(({ name }) => name),
    settle: () => untilSettled(env, all),
    async passes(count: number) {
      let left = count;
      await until(() => (left -= 1) === 0);
    },
    /** Creates the operation `replace`, and reconciles until the operator begins to stop the old members. */
    async replaceData(changes: Pick<EtcdOperationSpec, 'type' | 'restore'>) {
      await createOperation(env, 'replace', { clusterID: (await status()).clusterID ?? '', ...changes });
      await until((now) => now.clusterID === undefined);
    },
    async resultOf(name: string) {
      await until(async () => (await operation(name))?.result);
      return operation(name);
    },
  };
}

export type DrivenCluster = Awaited<ReturnType<typeof startDrivenCluster>>;

export const restoreNewest = { type: 'Restore', restore: { ...fromSnapshot, target: 'Newest' } } as const;

/** Two members lose their volumes, and the recovery from the third begins. */
export async function loseQuorumAndRecover(c: DrivenCluster, names: readonly string[]): Promise<void> {
  for (const name of names.slice(0, 2)) removeObjects(c.env, name);
  await c.until(({ quorumLoss }) => quorumLoss);
  await c.replaceData({ type: 'RecoverQuorum' });
}
