// The cluster of the benchmark `lifecycle`: its spec and data, and the steps that take only one request.
import { join } from 'node:path';
import { applyCluster, getCluster, isSettled, type ClusterSpecInput } from '../../../test/support/e2e/etcdcluster.ts';
import { etcdctl } from '../../../test/support/e2e/etcdctl.ts';
import { assertInvariant } from '../../../test/support/e2e/failures.ts';
import { etcdClusters, etcdOperations } from '../../../test/support/e2e/kinds.ts';
import { v36, v37 } from '../../../test/support/e2e/version-changes.ts';
import { startWriter, type Writer } from '../../../test/support/e2e/writer.ts';
import { ensureBinaries } from '../../build/binaries.ts';
import { runFolder } from '../../cluster/layout.ts';
import type { LocalTrial } from '../trial.ts';
import type { Monitor } from './monitor.ts';
import { tlsSecret, tlsSpec } from './tls.ts';

export interface LifecycleRun extends LocalTrial {
  readonly gigabytes: number;
  readonly monitor: Monitor;
}

export const clusterName = 'etcd';

/** Three million keys at 8 GB. */
export const keyCountOf = ({ gigabytes }: LifecycleRun): number => Math.ceil(gigabytes * 375_000);

export function specOf({ gigabytes }: LifecycleRun): ClusterSpecInput {
  const quota = Math.ceil(gigabytes * 1.5);
  return {
    size: 1,
    version: v36,
    storage: { size: `${4 * quota}Gi` },
    etcd: { backendQuota: `${quota}Gi` },
    tls: tlsSpec,
  };
}

export async function fill(run: LifecycleRun, name: string): Promise<void> {
  await applyCluster(run, name, specOf(run));
  await untilSettled(run, name);
  const describe = async () => {
    const [{ Status }] = JSON.parse(await etcdctl(run, `svc/${name}-client`, 'endpoint', 'status', '-wjson'));
    return `${keyCountOf(run)} keys in ${(Status.dbSize / 1e9).toFixed(3)} GB`;
  };
  await run.monitor.measure('fill', () => runOnDataset(run, name, 'fill'), describe);
}

export const verify = (run: LifecycleRun): Promise<void> =>
  run.monitor.measure(
    'verify',
    () => runOnDataset(run, clusterName, 'compare'),
    () => Promise.resolve('all keys, values and leases are there'),
  );

export const grow = (run: LifecycleRun): Promise<void> =>
  measureUnderWriter(run, 'grow', () => changeSpec(run, { size: 3 }));

export const upgrade = (run: LifecycleRun): Promise<void> =>
  measureUnderWriter(run, 'upgrade', () => changeSpec(run, { version: v37 }));

export const defragment = (run: LifecycleRun): Promise<void> =>
  measureUnderWriter(run, 'defragment', () => runOperation(run, 'Defragment'));

export async function measureUnderWriter(run: LifecycleRun, step: string, work: () => Promise<void>): Promise<void> {
  const writer = await startWriter(run, clusterName, { name: `writer-${step}` });
  await run.monitor.measure(step, work, describePause(writer));
  await writer.verify((await getCluster(run, clusterName)).spec.size);
}

/** Returns a function that describes the longest pause between two acknowledged writes from now on. */
export function describePause(writer: Writer): () => Promise<string> {
  const from = Date.now();
  return async () => {
    await writer.waitForWrites(5);
    const times = (await writer.acknowledged())
      .map(({ time }) => time)
      .filter((time) => time > from)
      .sort((a, b) => a - b);
    const ms = times.reduce((longest, time, at) => Math.max(longest, time - (times[at - 1] ?? from)), 0);
    return `longest write pause ${(ms / 1000).toFixed(1)} s`;
  };
}

export async function changeSpec(run: LifecycleRun, spec: object): Promise<void> {
  await run.api.patch(etcdClusters, { namespace: run.namespace, name: clusterName }, { spec });
  await untilSettled(run, clusterName);
}

/** Throws unless the operation succeeds. */
export async function runOperation(run: LifecycleRun, type: string, fields: object = {}): Promise<void> {
  const metadata = { namespace: run.namespace, name: type.toLowerCase() };
  const operation: object = { metadata, spec: { clusterName, type, ...fields } };
  await run.api.create(etcdOperations, operation);
  await run.monitor.until(`the end of the ${type}`, async () => {
    const { result, message = '' } = (await run.api.get(etcdOperations, metadata)).status ?? {};
    assertInvariant(result === undefined || result === 'Succeeded', message);
    return result !== undefined;
  });
  await untilSettled(run, clusterName);
}

const untilSettled = (run: LifecycleRun, name: string): Promise<void> =>
  run.monitor.until(`${name} to be settled`, async () => isSettled(await getCluster(run, name)));

/** Runs a command of tools/writer/dataset.go, which prints its own progress. */
async function runOnDataset(run: LifecycleRun, name: string, command: 'fill' | 'compare'): Promise<void> {
  const program = (await ensureBinaries(['writer'], () => undefined))('writer', 'writer');
  const { endpoint } = (await getCluster(run, name)).status ?? {};
  const flags = [`--endpoints=${endpoint}`, `--tls=${join(runFolder, tlsSecret)}`, `--keys=${keyCountOf(run)}`];
  const code = await run.local.run([program, command, ...flags, '--clients=32'], { env: { GOGC: '800' } }).exited;
  assertInvariant(code === 0, `writer ${command} ended with ${code}`);
}
