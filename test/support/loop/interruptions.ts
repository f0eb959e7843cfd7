// The states that an operator would leave if stopped at each write: copies of its test environment, taken while it runs undisturbed.
import { nextTick } from './lifecycle.ts';
import { TestEnv, sequentialRandom, TestOperator } from './loop.ts';
import { sampleOf } from '../sampling.ts';

export interface InterruptedState {
  readonly env: TestEnv;
  /** The same two writes before it, or before the first. */
  readonly looked: TestEnv;
  /** The write, in words. */
  readonly at: string;
}

/** An operator that adds a state to `left` at each write. The fakes write synchronously, so a copy has this write and none that began after it. */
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

/** An operator that observed `looked`, and whose writes were held back until `now`. */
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

/** An operator that has run one deterministic reconcile, and will continue later. */
export async function operatorAfterReconcile(env: TestEnv): Promise<TestOperator> {
  const operator = new TestOperator(env, undefined, { random: sequentialRandom() });
  await operator.pass();
  return operator;
}

interface ResumePlan {
  readonly go: (env: TestEnv, operator: TestOperator) => Promise<unknown>;
  readonly check: (env: TestEnv, when: string) => Promise<unknown>;
}

/** Stops the operator after every `stride` writes. Each time another one must finish, which last observed before the first write. */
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
