// Members leave and join: the whole loop against fakes, stopped after each write and finished by another operator.
// The end is always the same: as many voters as wanted, no other member, Pod or PVC, and every acknowledged write on every member.
import { describe, expect, test } from '@jest/globals';
import { claimKind, podKind, type KubeObject, type Kind } from '../../../../../src/kube/objects.ts';
import { expectCompleteCluster, untilSettled, reconcileUntil } from '../../../../support/loop/loop-end.ts';
import { editSpec } from '../../../../support/loop/lifecycle.ts';
import { captureInterruptions } from '../../../../support/loop/interruptions.ts';
import { at, TestEnv, TestOperator } from '../../../../support/loop/loop.ts';
import { sampleOf } from '../../../../support/sampling.ts';

const changedEtcd = { etcd: { snapshotCount: 20_000 } };

interface Story {
  readonly title: string;
  readonly before: number;
  readonly change: (ground: TestEnv) => Promise<void>;
  readonly size: number;
}

const stories: readonly Story[] = [
  { title: 'three voters become one', before: 3, change: (ground) => ground.resize(1), size: 1 },
  { title: 'five voters become three', before: 5, change: (ground) => ground.resize(3), size: 3 },
  {
    title: 'three voters become five, and each new one misses its own announcement',
    before: 3,
    change: (ground) => {
      ground.etcd.missAnnouncements(4);
      return ground.resize(5);
    },
    size: 5,
  },
  { title: 'a follower loses its volume', before: 3, change: (ground) => loseVolume(ground, 'follower'), size: 3 },
  { title: 'the leader loses its volume', before: 3, change: (ground) => loseVolume(ground, 'leader'), size: 3 },
  {
    title: 'the PVC of a follower is deleted under its Pod',
    before: 3,
    change: (ground) => deleteClaim(ground, 'follower'),
    size: 3,
  },
  { title: 'the spec changes', before: 3, change: (ground) => editSpec(ground, changedEtcd), size: 3 },
  {
    title: 'the spec of the only voter changes',
    before: 1,
    change: (ground) => editSpec(ground, changedEtcd),
    size: 1,
  },
  {
    title: 'the PVC of the only voter is deleted',
    before: 1,
    change: (ground) => deleteClaim(ground, 'leader'),
    size: 1,
  },
];

async function nameOf(ground: TestEnv, which: 'leader' | 'follower'): Promise<string> {
  const { status } = await ground.cluster();
  const member = status?.members?.find((m) => (m.leader === true) === (which === 'leader'));
  return member?.name ?? '';
}

async function remove<T extends KubeObject>(ground: TestEnv, kind: Kind<T>, name: string): Promise<void> {
  const { metadata } = await ground.others.get(kind, { ...at, name });
  await ground.others.delete(kind, { ...at, name }, metadata?.uid ?? '');
}

async function deleteClaim(ground: TestEnv, which: 'leader' | 'follower'): Promise<void> {
  await remove(ground, claimKind, await nameOf(ground, which));
}

async function loseVolume(ground: TestEnv, which: 'leader' | 'follower'): Promise<void> {
  const name = await nameOf(ground, which);
  await remove(ground, claimKind, name);
  await remove(ground, podKind, name);
}

async function begin({ before, change }: Story): Promise<TestEnv> {
  const ground = new TestEnv();
  await ground.create(before);
  await untilSettled(ground, new TestOperator(ground));
  await change(ground);
  return ground;
}

/** Settled, and nothing is left of removed members. */
async function untilEnd(ground: TestEnv, operator: TestOperator, { size }: Story): Promise<void> {
  await untilSettled(ground, operator);
  if (operator.isStopped) return;
  await reconcileUntil(ground, operator, async () => {
    const [claimsLeft, podsLeft] = await Promise.all([
      ground.others.list(claimKind, at),
      ground.others.list(podKind, at),
    ]);
    return claimsLeft.items.length === size && podsLeft.items.length === size;
  });
  await untilSettled(ground, operator);
}

async function inPeace(ground: TestEnv, operator: TestOperator, story: Story): Promise<void> {
  await untilEnd(ground, operator, story);
  await expectCompleteCluster(ground, story.size);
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
      for (const { ground, at } of sampleOf(left)) {
        await untilEnd(ground, new TestOperator(ground), story);
        await expectCompleteCluster(ground, story.size, `stopped after write ${at}`);
      }
    },
    slowMachine,
  );
});

describe('two operators at once', () => {
  test.each(stories)(
    '$title: the end is the same',
    async (story) => {
      const ground = await begin(story);
      const first = new TestOperator(ground);
      const second = new TestOperator(ground);
      const both = { pass: async () => void (await Promise.all([first.pass(), second.pass()])), isStopped: false };
      await untilSettled(ground, both);
      await untilEnd(ground, first, story);
      await expectCompleteCluster(ground, story.size);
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
        const ground = new TestEnv(begun);
        const second = new TestOperator(ground);
        const first: TestOperator = new TestOperator(ground, async (_, go) => {
          if (first.writes.length === n) await second.pass();
          return go();
        });
        await untilEnd(ground, first, story);
        await expectCompleteCluster(
          ground,
          story.size,
          `interrupted before write ${String(n)}, ${first.writes[n - 1] ?? ''}`,
        );
      }
    },
    slowMachine,
  );
});
