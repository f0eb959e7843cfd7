// Rebuilds the simulated clusters in which the previous release worked, by repeating each recorded call. So the status,
// the annotations and the Pods with their tasks are exactly those that the old operator wrote.
import { etcdOperations } from '../../src/crd/kinds.ts';
import { listAll, nextTick } from './loop/lifecycle.ts';
import { TestEnv } from './loop/loop.ts';
import { releasedLines, type Release } from './released.ts';

/** One recorded method call on the test environment or one of its fakes, from a fixture of the previous release. */
interface RecordedCall {
  readonly now: number;
  readonly to: 'ground' | 'kube' | 'others' | 'kubelet' | 'etcd' | 'feeders';
  readonly call?: string;
  readonly args?: readonly unknown[];
  /** Instead of a call: new values of properties. */
  readonly assign?: object;
}

/** A reviver for `JSON.parse` that turns `{ bigint: "1" }` into a bigint: JSON has no type for the IDs of etcd. */
const withBigints = (_: string, value: { bigint?: string } | null): unknown =>
  value?.bigint === undefined ? value : BigInt(value.bigint);

/** A copy of the test environment in which the previous release of the operator stopped in the middle of its work. */
export interface InterruptedOperation {
  readonly env: TestEnv;
  /** The last call of the old operator, in words. */
  readonly after: string;
}

const readRecording = (name: string, release?: Release): readonly RecordedCall[] =>
  releasedLines(`${name}.jsonl.zst`, release).map((line) => JSON.parse(line, withBigints));

/** A dry run has changed nothing, and the fakes can have become stricter since. */
const isDryRun = (argument: unknown): boolean => Object(argument).dryRun === true;

/** Repeats the calls, and yields the same environment after each. */
async function* replay(calls: readonly RecordedCall[]) {
  const env = new TestEnv();
  env.kubelet.nodes = 4;
  for (const [index, { now, to, call, args = [], assign }] of calls.entries()) {
    env.now = now;
    const target = Object(to === 'ground' ? env : env[to]);
    if (call === undefined) Object.assign(target, assign);
    else if (!args.some(isDryRun)) await target[call](...args);
    await nextTick();
    yield { env, index, to, after: `line ${String(index + 1)}: ${to}.${call ?? 'assign'}` };
  }
}

/** In the copy, a restore Pod ends that the recording has held back. */
function copyOf(env: TestEnv): TestEnv {
  const copy = new TestEnv(env);
  copy.kubelet.brokenRestore = undefined;
  return copy;
}

/**
 * Replays an EtcdOperation that the previous release recorded. Returns a copy of the test environment after each call,
 * from the operation's creation on.
 */
export async function interruptedOperations(name: string): Promise<readonly InterruptedOperation[]> {
  const copies: InterruptedOperation[] = [];
  for await (const { env, to, after } of replay(readRecording(`operations/${name}`))) {
    const isInFlight = to !== 'ground' && (await listAll(env, etcdOperations)).length > 0;
    if (isInFlight) copies.push({ env: copyOf(env), after });
  }
  return copies;
}

/**
 * Replays other work that the previous release recorded. Returns a copy of the test environment after each call, from the
 * last edit of a user on.
 */
export async function interruptedChanges(name: string): Promise<readonly InterruptedOperation[]> {
  const calls = readRecording(`changes/${name}`);
  const first = calls.findLastIndex(({ to }) => to === 'others');
  const copies: InterruptedOperation[] = [];
  for await (const { env, index, to, after } of replay(calls)) {
    if (index >= first && to !== 'ground') copies.push({ env: copyOf(env), after });
  }
  return copies;
}

/** The test environment at the end of such a recording, by default of the previous release. */
export async function finishedChange(name: string, release?: Release): Promise<TestEnv> {
  let last: TestEnv | undefined;
  for await (const { env } of replay(readRecording(`changes/${name}`, release))) last = env;
  if (last === undefined) throw new Error(`the recording ${name} is empty`);
  return last;
}
