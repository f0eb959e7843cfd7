// The states that an operator would leave if stopped at each write: copies of its test environment, taken while it runs
// undisturbed.
import { nextTick } from './lifecycle.ts';
import { TestEnv, sequentialRandom, TestOperator } from './loop.ts';
import { sampleOf } from '../sampling.ts';

/** A copy of the test environment as an operator would leave it if stopped at one write. */
export interface InterruptedState {
  readonly env: TestEnv;
  /** The same two writes before it, or before the first. */
  readonly looked: TestEnv;
  /** The write, in words. */
  readonly at: string;
}

/**
 * Creates an operator that adds a copy of the test environment to `left` before or after each write.
 * The fakes write synchronously, so a copy has no write that began later.
 */
export function captureInterruptions(env: TestEnv, when: 'before' | 'after') {
  const left: InterruptedState[] = [];
  const before: TestEnv[] = [];
  const operator: TestOperator = new TestOperator(env, (write, go) => {
    before.push(new TestEnv(env));
    const written = when === 'after' ? go() : undefined;
    const looked = before.at(-3) ?? before[0] ?? env;
    left.push({ env: new TestEnv(env), looked, at: `${String(operator.writes.length)}, ${write}` });
    return written ?? go();
  });
  return { operator, left };
}

/**
 * Creates an operator that acts on stale state: it observes the environment `looked`, and its writes reach the later
 * one, `now`.
 */
export async function staleOperator(looked: TestEnv, now: TestEnv): Promise<TestOperator> {
  const gate = Promise.withResolvers<undefined>();
  const operator = new TestOperator(new TestEnv(looked), async (_, go) => {
    await gate.promise;
    return go();
  });
  const pass = operator.pass();
  await nextTick();
  operator.moveTo(now);
  gate.resolve(undefined);
  await pass;
  return operator;
}

/**
 * Creates a test operator with deterministic member names and runs one reconcile, so that it has state in memory when
 * it continues.
 */
export async function operatorAfterReconcile(env: TestEnv): Promise<TestOperator> {
  const operator = new TestOperator(env, undefined, { random: sequentialRandom() });
  await operator.pass();
  return operator;
}

/** The callbacks of an interruption test: `go` drives an operator to the end, and `check` asserts the final state. */
interface ResumePlan {
  readonly go: (env: TestEnv, operator: TestOperator) => Promise<unknown>;
  readonly check: (env: TestEnv, when: string) => Promise<unknown>;
}

/**
 * Interrupts the operator after every `stride` writes, and expects a second one to finish each time. That one last
 * observed before the first write.
 */
export async function expectAnotherFinishes(start: TestEnv, stride: number, { go, check }: ResumePlan): Promise<void> {
  const whole = new TestEnv(start);
  await operatorAfterReconcile(whole);
  const { operator, left } = captureInterruptions(whole, 'after');
  await go(whole, operator);
  for (const { env, at } of sampleOf(left.filter((_, n) => n % stride === 0))) {
    const second = await operatorAfterReconcile(new TestEnv(start));
    second.moveTo(env);
    await go(env, second);
    await check(env, `after write ${at}`);
  }
}
