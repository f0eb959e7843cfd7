// A new operator process while a member is down: the loop against fakes. The last process passes on for how long it has seen that.
import { expect, test } from '@jest/globals';
import { createSettled } from '../../../../support/loop/lifecycle.ts';
import { reconcileUntil } from '../../../../support/loop/loop-end.ts';
import { TestEnv, TestOperator } from '../../../../support/loop/loop.ts';

const members = async (ground: TestEnv): Promise<readonly string[]> =>
  ((await ground.cluster()).status?.members ?? []).map(({ name }) => name);

/** Which operator works on after the first one has seen for a minute that a member is down. */
type Next = (first: TestOperator, ground: TestEnv) => TestOperator;

const withNote: Next = (first, ground) => {
  const next = new TestOperator(ground);
  next.memory.inherit(first.memory.handoverNote(ground.now), ground.now);
  return next;
};

/** Returns after how many seconds the member is replaced. `worksAgain`: for a moment, when the next operator begins. */
async function replacedAfter(next: Next, { worksAgain = false } = {}): Promise<number> {
  const ground = new TestEnv();
  await createSettled(ground, { size: 3, recovery: { replaceAfter: '2m' } });
  const { leader } = (await ground.cluster()).status ?? {};
  const [down = ''] = (await members(ground)).filter((name) => name !== leader);
  const crash = (): void => ground.kubelet.crash(down, { message: 'killed', exitCode: 137 });
  const since = ground.now;
  crash();
  const first = new TestOperator(ground);
  await reconcileUntil(ground, first, async () => ground.now - since >= 60_000);
  const second = next(first, ground);
  if (worksAgain) {
    ground.kubelet.mend(down);
    await reconcileUntil(ground, second, async () => (await ground.cluster()).status?.readyMembers === 3);
    crash();
  }
  await reconcileUntil(ground, second, async () => !(await members(ground)).includes(down));
  expect(second.errors).toEqual([]);
  return (ground.now - since) / 1000;
}

test('a new process replaces the member when the last one would have done it', async () => {
  const changed = await replacedAfter(withNote);
  const same = await replacedAfter((first) => first);
  expect(Math.abs(changed - same)).toBeLessThan(10);
});

test('without a note of the last process, the time begins again', async () => {
  expect(await replacedAfter((_, ground) => new TestOperator(ground))).toBeGreaterThan(180);
});

test('after the member has worked again, the time begins again', async () => {
  expect(await replacedAfter(withNote, { worksAgain: true })).toBeGreaterThan(180);
});
