// The whole loop against fakes, stopped at every single write, taken over by an operator that knows nothing, by one
// that had looked before, or shared by two that act at once: always the same end, and nothing that etcd would lose data
// by.
import { describe, expect, test } from '@jest/globals';
import { expectCompleteCluster, untilSettled } from '../../../../../support/loop/loop-end.ts';
import { staleOperator, captureInterruptions } from '../../../../../support/loop/interruptions.ts';
import { TestEnv, TestOperator, OperatorStopped, stopAtWrite } from '../../../../../support/loop/loop.ts';
import { sampleOf } from '../../../../../support/sampling.ts';

interface Story {
  readonly title: string;
  /** The size that it has had before. */
  readonly before?: number;
  readonly size: number;
}

const births: readonly Story[] = [
  { title: 'the birth of one', size: 1 },
  { title: 'the birth of three', size: 3 },
];

const toThree: Story = { title: 'growth from one to three', before: 1, size: 3 };
const toFive: Story = { title: 'growth from three to five', before: 3, size: 5 };

/** Up to the story's own first write. */
async function begin({ before, size }: Story): Promise<TestEnv> {
  const env = new TestEnv();
  await env.create(before ?? size);
  if (before !== undefined) {
    await untilSettled(env, new TestOperator(env));
    await env.resize(size);
  }
  return env;
}

async function inPeace(env: TestEnv, operator: TestOperator, { size }: Story): Promise<void> {
  await untilSettled(env, operator);
  await expectCompleteCluster(env, size);
  expect(operator.errors).toEqual([]);
}

/** Runs it once in peace, and then once for each write that this took. */
async function forEachWrite(story: Story, run: (n: number, env: TestEnv) => Promise<void>): Promise<void> {
  const begun = await begin(story);
  const whole = new TestEnv(begun);
  const operator = new TestOperator(whole);
  await inPeace(whole, operator, story);
  for (const n of sampleOf(operator.writes.keys())) await run(n + 1, new TestEnv(begun));
}

async function finishedByAnother(story: Story, when: 'before' | 'after'): Promise<void> {
  const whole = await begin(story);
  const { operator, left } = captureInterruptions(whole, when);
  await inPeace(whole, operator, story);
  for (const { env, at } of sampleOf(left)) {
    await untilSettled(env, new TestOperator(env));
    await expectCompleteCluster(env, story.size, `stopped ${when} write ${at}`);
  }
}

const slowMachine = 60_000;

describe('stopped', () => {
  test.each([...births, toThree, toFive])(
    'after each write of $title, it is finished by another',
    (story) => finishedByAnother(story, 'after'),
    slowMachine,
  );

  // What is there before a write was there after the last one, but for what moved in between.
  test.each(births)(
    'before each write of $title, it is finished by another',
    (story) => finishedByAnother(story, 'before'),
    slowMachine,
  );

  test.each([...births, toThree])(
    'after each write of $title, it is finished by one that had looked two writes before',
    async (story) => {
      const whole = await begin(story);
      const { operator, left } = captureInterruptions(whole, 'after');
      await inPeace(whole, operator, story);
      for (const { env, looked, at } of sampleOf(left)) {
        await untilSettled(env, await staleOperator(looked, env));
        await expectCompleteCluster(env, story.size, `stopped after write ${at}`);
      }
    },
    slowMachine,
  );

  test('it writes nothing any more', async () => {
    const env = new TestEnv();
    await env.create(1);
    const operator = new TestOperator(env, stopAtWrite(2, 'before'));
    await untilSettled(env, operator);
    expect(operator.errors).toEqual([expect.any(OperatorStopped)]);
    expect(env.kube.writes).toHaveLength(1);
  });
});

describe('two operators', () => {
  test.each([...births, toThree])(
    'of which one makes a whole pass before each write of the other, during $title',
    (story) =>
      forEachWrite(story, async (n, env) => {
        const second = new TestOperator(env);
        const first: TestOperator = new TestOperator(env, async (_, go) => {
          if (first.writes.length === n) await second.pass();
          return go();
        });
        await untilSettled(env, first);
        await expectCompleteCluster(
          env,
          story.size,
          `interrupted before write ${String(n)}, ${first.writes[n - 1] ?? ''}`,
        );
        expect([...first.errors, ...second.errors]).toEqual([]);
      }),
    slowMachine,
  );

  test.each([...births, toThree, toFive])(
    'that look and act at the same time, during $title',
    async (story) => {
      const env = await begin(story);
      const first = new TestOperator(env);
      const second = new TestOperator(env);
      const both = {
        pass: async () => {
          await Promise.all([first.pass(), second.pass()]);
        },
        isStopped: false,
      };
      await untilSettled(env, both);
      await expectCompleteCluster(env, story.size);
    },
    slowMachine,
  );
});

describe('growth that a slow operator began and another took over', () => {
  /** The first is held up before its n-th write, until the second has finished. */
  async function takenOver(n: number, forgetsSteps: boolean): Promise<TestEnv> {
    const env = await begin(toThree);
    const second = new TestOperator(env, (_, go) => go(), { forgetsSteps });
    const first: TestOperator = new TestOperator(env, async (_, go) => {
      if (first.writes.length === n) await untilSettled(env, second);
      return go();
    });
    await untilSettled(env, first);
    return env;
  }

  test('ends the same, for both make the members that were named in the status', async () => {
    await expectCompleteCluster(await takenOver(2, false), 3);
  });

  test('would leave members too many if the second chose names of its own', async () => {
    await expect(expectCompleteCluster(await takenOver(2, true), 3)).rejects.toThrow();
  });
});
