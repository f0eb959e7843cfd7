// Rebuilds the simulated clusters in which an earlier release ran an EtcdOperation, by repeating each recorded call. So
// the status, the annotations and the Pods with their tasks are exactly those that the old operator wrote.
import { etcdOperations } from '../../src/crd/kinds.ts';
import { listAll, nextTick } from './loop/lifecycle.ts';
import { TestEnv } from './loop/loop.ts';
import { releasedLines, type Release } from './released.ts';

/** One recorded method call on the test environment or one of its fakes, from a fixture of an earlier release. */
interface RecordedCall {
  readonly now: number;
  readonly to: 'ground' | 'kube' | 'others' | 'kubelet' | 'etcd' | 'feeders';
  readonly call: string;
  readonly args: readonly unknown[];
}

/** A reviver for `JSON.parse` that turns `{ bigint: "1" }` into a bigint: JSON has no type for the IDs of etcd. */
const withBigints = (_: string, value: { bigint?: string } | null): unknown =>
  value?.bigint === undefined ? value : BigInt(value.bigint);

/**
 * A copy of the test environment in which an earlier release of the operator stopped in the middle of an EtcdOperation.
 */
export interface InterruptedOperation {
  readonly env: TestEnv;
  /** The last call of the old operator, in words. */
  readonly after: string;
}

/**
 * Replays an EtcdOperation that an earlier release recorded. Returns a copy of the test environment after each call,
 * from the operation's creation on.
 */
export async function interruptedOperations(name: string, release: Release): Promise<readonly InterruptedOperation[]> {
  const env = new TestEnv();
  env.kubelet.nodes = 4;
  const copies: InterruptedOperation[] = [];
  for (const [index, line] of releasedLines(`operations/${name}.jsonl.zst`, release).entries()) {
    const { now, to, call, args }: RecordedCall = JSON.parse(line, withBigints);
    env.now = now;
    await Object(to === 'ground' ? env : env[to])[call](...args);
    await nextTick();
    const isInFlight = to !== 'ground' && (await listAll(env, etcdOperations)).length > 0;
    if (isInFlight) copies.push({ env: new TestEnv(env), after: `line ${String(index + 1)}: ${to}.${call}` });
  }
  return copies;
}
