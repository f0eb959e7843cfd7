// The states that an operator would leave if stopped at each write: copies of its test environment, taken while it runs undisturbed.
import { turn } from './lifecycle.ts';
import { Ground, inOrder, Operator } from './loop.ts';
import { shareOf } from '../share.ts';

export interface Left {
  readonly ground: Ground;
  /** The same two writes before it, or before the first. */
  readonly looked: Ground;
  /** The write, in words. */
  readonly at: string;
}

/** An operator that adds a state to `left` at each write. The fakes write synchronously, so a copy has this write and none that began after it. */
export function leaving(ground: Ground, when: 'before' | 'after') {
  const left: Left[] = [];
  const before: Ground[] = [];
  const operator: Operator = new Operator(ground, (write, go) => {
    before.push(new Ground(ground));
    const written = when === 'after' ? go() : undefined;
    const looked = before.at(-3) ?? before[0] ?? ground;
    left.push({ ground: new Ground(ground), looked, at: `${String(operator.writes.length)}, ${write}` });
    return written ?? go();
  });
  return { operator, left };
}

/** An operator that observed `looked`, and whose writes were held back until `now`. */
export async function heldSince(looked: Ground, now: Ground): Promise<Operator> {
  const gate = Promise.withResolvers<undefined>();
  const operator = new Operator(new Ground(looked), async (_, go) => {
    await gate.promise;
    return go();
  });
  const pass = operator.pass();
  await turn();
  operator.moveTo(now);
  gate.resolve(undefined);
  await pass;
  return operator;
}

/** An operator that has run one deterministic reconcile, and will continue later. */
export async function lookedAt(ground: Ground): Promise<Operator> {
  const operator = new Operator(ground, undefined, { random: inOrder() });
  await operator.pass();
  return operator;
}

interface Way {
  readonly go: (ground: Ground, operator: Operator) => Promise<unknown>;
  readonly check: (ground: Ground, when: string) => Promise<unknown>;
}

/** Stops the operator after every `stride` writes. Each time another one must finish, which last observed before the first write. */
export async function finishedByAnother(start: Ground, stride: number, { go, check }: Way): Promise<void> {
  const whole = new Ground(start);
  await lookedAt(whole);
  const { operator, left } = leaving(whole, 'after');
  await go(whole, operator);
  for (const { ground, at } of shareOf(left.filter((_, n) => n % stride === 0))) {
    const second = await lookedAt(new Ground(start));
    second.moveTo(ground);
    await go(ground, second);
    await check(ground, `after write ${at}`);
  }
}
