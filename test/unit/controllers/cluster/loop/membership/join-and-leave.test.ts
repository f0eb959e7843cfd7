// Members leave and join: the whole loop against fakes, stopped after each write and finished by another operator.
// The end is always the same: as many voters as wanted, no other member, Pod or PVC, and every acknowledged write on
// every member.
import { describe, expect, test } from '@jest/globals';
import { claimKind, podKind, type KubeObject, type Kind } from '../../../../../../src/kube/objects.ts';
import { expectCompleteCluster, untilSettled, reconcileUntil } from '../../../../../support/loop/loop-end.ts';
import { editSpec } from '../../../../../support/loop/lifecycle.ts';
import { captureInterruptions } from '../../../../../support/loop/interruptions.ts';
import { at, TestEnv, TestOperator } from '../../../../../support/loop/loop.ts';
import { sampleOf } from '../../../../../support/sampling.ts';

const changedEtcd = { etcd: { snapshotCount: 20_000 } };

interface Story {
  readonly title: string;
  readonly before: number;
  readonly change: (env: TestEnv) => Promise<void>;
  readonly size: number;
}

const stories: readonly Story[] = [
  { title: 'three voters become one', before: 3, change: (env) => env.resize(1), size: 1 },
  { title: 'five voters become three', before: 5, change: (env) => env.resize(3), size: 3 },
  {
    title: 'three voters become five, and each new one misses its own announcement',
    before: 3,
    change: (env) => {
      env.etcd.missAnnouncements(4);
      return env.resize(5);
    },
    size: 5,
  },
  { title: 'a follower loses its volume', before: 3, change: (env) => loseVolume(env, 'follower'), size: 3 },
  { title: 'the leader loses its volume', before: 3, change: (env) => loseVolume(env, 'leader'), size: 3 },
  {
    title: 'the PVC of a follower is deleted under its Pod',
    before: 3,
    change: (env) => deleteClaim(env, 'follower'),
    size: 3,
  },
  { title: 'the spec changes', before: 3, change: (env) => editSpec(env, changedEtcd), size: 3 },
  {
    title: 'the spec of the only voter changes',
    before: 1,
    change: (env) => editSpec(env, changedEtcd),
    size: 1,
  },
  {
    title: 'the PVC of the only voter is deleted',
    before: 1,
    change: (env) => deleteClaim(env, 'leader'),
    size: 1,
  },
];

async function nameOf(env: TestEnv, which: 'leader' | 'follower'): Promise<string> {
  const { status } = await env.cluster();
  const member = status?.members?.find((m) => (m.leader === true) === (which === 'leader'));
  return member?.name ?? '';
}

async function remove<T extends KubeObject>(env: TestEnv, kind: Kind<T>, name: string): Promise<void> {
  const { metadata } = await env.others.get(kind, { ...at, name });
  await env.others.delete(kind, { ...at, name }, metadata?.uid ?? '');
}

async function deleteClaim(env: TestEnv, which: 'leader' | 'follower'): Promise<void> {
  await remove(env, claimKind, await nameOf(env, which));
}

async function loseVolume(env: TestEnv, which: 'leader' | 'follower'): Promise<void> {
  const name = await nameOf(env, which);
  await remove(env, claimKind, name);
  await remove(env, podKind, name);
}

async function begin({ before, change }: Story): Promise<TestEnv> {
  const env = new TestEnv();
  await env.create(before);
  await untilSettled(env, new TestOperator(env));
  await change(env);
  return env;
}

/** Settled, and nothing is left of removed members. */
async function untilEnd(env: TestEnv, operator: TestOperator, { size }: Story): Promise<void> {
  await untilSettled(env, operator);
  if (operator.isStopped) return;
  await reconcileUntil(env, operator, async () => {
    const [claimsLeft, podsLeft] = await Promise.all([env.others.list(claimKind, at), env.others.list(podKind, at)]);
    return claimsLeft.items.length === size && podsLeft.items.length === size;
  });
  await untilSettled(env, operator);
}

async function inPeace(env: TestEnv, operator: TestOperator, story: Story): Promise<void> {
  await untilEnd(env, operator, story);
  await expectCompleteCluster(env, story.size);
  expect(operator.errors).toEqual([]);
}

const slowMachine = 60_000;

describe('stopped after each write', () => {
  test.each(stories)(
    '$title: another operator finishes',
    async (story) => {
      const whole = await begin(story);
      const { operator, left } = captureInterruptions(whole, 'after');
      await inPeace(whole, operator, story);
      for (const { env, at } of sampleOf(left)) {
        await untilEnd(env, new TestOperator(env), story);
        await expectCompleteCluster(env, story.size, `stopped after write ${at}`);
      }
    },
    slowMachine,
  );
});

describe('two operators at once', () => {
  test.each(stories)(
    '$title: the end is the same',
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
      await untilEnd(env, first, story);
      await expectCompleteCluster(env, story.size);
    },
    slowMachine,
  );

  test.each(stories)(
    '$title: one operator makes a whole pass before each write of the other',
    async (story) => {
      const begun = await begin(story);
      const whole = new TestEnv(begun);
      const operator = new TestOperator(whole);
      await inPeace(whole, operator, story);
      for (const index of sampleOf(operator.writes.keys())) {
        const n = index + 1;
        const env = new TestEnv(begun);
        const second = new TestOperator(env);
        const first: TestOperator = new TestOperator(env, async (_, go) => {
          if (first.writes.length === n) await second.pass();
          return go();
        });
        await untilEnd(env, first, story);
        await expectCompleteCluster(
          env,
          story.size,
          `interrupted before write ${String(n)}, ${first.writes[n - 1] ?? ''}`,
        );
      }
    },
    slowMachine,
  );
});
