// A whole cluster is deleted, made again, put to sleep and woken: the loop against fakes, stopped after every single write and finished by
// another operator that had looked before. Always the same end, and no member, Pod or claim too many or too few.
import { expect, test } from '@jest/globals';
import { claimKind, podKind } from '../../../../../src/kube/objects.ts';
import {
  listAll,
  createCluster,
  clusterOf,
  editSpec,
  expectGone,
  expectAdopted,
  runStory,
  identityOf,
  isGone,
  isSettled,
  deleteCluster,
  createSettled,
  nextTick,
  uidsOf,
  whenDeleted,
  type StoryScript,
  type ClusterIdentity,
  type LifecycleStory,
} from '../../../../support/loop/lifecycle.ts';
import { expectCompleteCluster } from '../../../../support/loop/loop-end.ts';
import { staleOperator, captureInterruptions } from '../../../../support/loop/interruptions.ts';
import { TestEnv } from '../../../../support/loop/loop.ts';
import { sampleOf } from '../../../../support/sampling.ts';

const adopt = { bootstrap: { retainedClaims: 'Adopt' } } as const;
const ignore = { bootstrap: { retainedClaims: 'Ignore' } } as const;

/** Taken over by a new object. With its Pods, where they were left running. */
const taken = (before: ClusterIdentity): StoryScript => ({
  isOver: (ground) => isSettled(ground),
  check: (ground, when) => expectAdopted(ground, before, when),
});

async function deletedAndApplied(
  ground: TestEnv,
  changes: Parameters<typeof createCluster>[1],
): Promise<ClusterIdentity> {
  await createSettled(ground, {});
  const before = await identityOf(ground);
  await deleteCluster(ground, 'Background');
  await createCluster(ground, changes);
  return before;
}

const adoptions: readonly LifecycleStory[] = [
  {
    title: 'Retain, and a new object that adopts',
    begin: async (ground) => taken(await deletedAndApplied(ground, adopt)),
  },
  {
    title: 'Retain, and a new object that is told to adopt when it has asked',
    async begin(ground) {
      const before = await deletedAndApplied(ground, {});
      return {
        ...taken(before),
        async meanwhile(ground) {
          const { status, spec } = await ground.cluster();
          if (status?.plan?.reason !== 'RetainedPVCs' || spec.bootstrap !== undefined) return;
          expect([await listAll(ground, podKind), await uidsOf(ground, claimKind)]).toEqual([[], before.claims]);
          await editSpec(ground, adopt);
        },
      };
    },
  },
  {
    title: 'Retain, and a new object of size 1 that adopts all three first',
    async begin(ground) {
      const before = await deletedAndApplied(ground, { ...adopt, size: 1 });
      return {
        isOver: async (ground) => (await isSettled(ground)) && (await listAll(ground, claimKind)).length === 1,
        async check(ground, when) {
          await expectCompleteCluster(ground, 1, when);
          const { clusterID, claims: left } = await identityOf(ground);
          expect({ when, clusterID }).toEqual({ when, clusterID: before.clusterID });
          expect(before.claims).toEqual(expect.arrayContaining([...left]));
        },
      };
    },
  },
];

const allGone: StoryScript = {
  isOver: async (ground) => (await isGone(ground)) && (await listAll(ground, claimKind)).length === 0,
  check: (ground, when) => expectGone(ground, [], when),
};

const goneBut = (kept: readonly string[]): StoryScript => ({
  isOver: isGone,
  check: (ground, when) => expectGone(ground, kept, when),
});

const others: readonly LifecycleStory[] = [
  {
    title: 'Retain, and a new object that ignores',
    async begin(ground) {
      const before = await deletedAndApplied(ground, ignore);
      return {
        isOver: (ground) => isSettled(ground),
        async check(ground, when) {
          const now = await identityOf(ground);
          expect({ when, count: now.claims.length, pods: now.pods.length }).toEqual({ when, count: 6, pods: 3 });
          expect(now.claims).toEqual(expect.arrayContaining([...before.claims]));
          expect(now.clusterID).not.toBe(before.clusterID);
          const names = (await listAll(ground, podKind)).map(({ metadata }) => metadata?.name);
          expect(new Set(names).size).toBe(3);
          expect({ when, violations: ground.etcd.violations }).toEqual({ when, violations: [] });
        },
      };
    },
  },
  ...(['Background', 'Foreground'] as const).map((propagation) => ({
    title: `Delete, ${propagation}`,
    async begin(ground: TestEnv): Promise<StoryScript> {
      await createSettled(ground, whenDeleted('Delete'));
      await deleteCluster(ground, propagation);
      return allGone;
    },
  })),
  {
    title: 'Delete, and Retain said before the first claim went',
    async begin(ground) {
      await createSettled(ground, whenDeleted('Delete'));
      const before = await identityOf(ground);
      await deleteCluster(ground, 'Background');
      await editSpec(ground, whenDeleted('Retain'));
      return goneBut(before.claims);
    },
  },
  {
    title: 'Retain, though Delete is said once it is being deleted in the foreground',
    async begin(ground) {
      await createSettled(ground, {});
      const before = await identityOf(ground);
      await deleteCluster(ground, 'Foreground');
      await editSpec(ground, whenDeleted('Delete'));
      return goneBut(before.claims);
    },
  },
  {
    title: 'a birth that is to end with its claims, deleted in the middle',
    async begin(ground) {
      await createCluster(ground, whenDeleted('Delete'));
      return {
        ...allGone,
        async meanwhile(ground) {
          const found = await clusterOf(ground);
          if (found?.metadata?.deletionTimestamp === undefined && (await listAll(ground, claimKind)).length > 1)
            if (found !== undefined) await deleteCluster(ground, 'Background');
        },
      };
    },
  },
];

const orphan = (is: 'Retain' | 'Delete', collector: 'is quick' | 'is behind'): LifecycleStory => ({
  title: `cascade=orphan with whenDeleted ${is}, applied again, where the garbage collector ${collector}`,
  async begin(ground) {
    await createSettled(ground, whenDeleted(is));
    const before = await identityOf(ground);
    if (collector === 'is behind') ground.kube.holdCollector();
    await deleteCluster(ground, 'Orphan');
    const course = taken(before);
    const threeLooksOn = ground.now + 3 * TestEnv.moveMs;
    return {
      ...course,
      /** As soon as it is gone, a user applies it again. */
      async meanwhile(ground) {
        if (ground.now === threeLooksOn) ground.kube.letCollectorGo();
        await nextTick();
        if ((await clusterOf(ground)) === undefined) await createCluster(ground, whenDeleted(is));
      },
      async check(ground, when) {
        await course.check(ground, when);
        expect({ when, pods: await uidsOf(ground, podKind) }).toEqual({ when, pods: before.pods });
      },
    };
  },
});

const orphans = [orphan('Retain', 'is quick'), orphan('Delete', 'is quick'), orphan('Delete', 'is behind')];

async function asleep(ground: TestEnv): Promise<ClusterIdentity> {
  await createSettled(ground, {});
  const before = await identityOf(ground);
  await editSpec(ground, { size: 0 });
  return before;
}

const sleeps: readonly LifecycleStory[] = [
  {
    title: 'a cluster that is put to sleep while it is being born, and woken',
    async begin(ground) {
      await createCluster(ground, { size: 3 });
      return {
        async meanwhile(ground) {
          const isAsApplied = (await ground.cluster()).metadata?.generation === 1;
          if (isAsApplied && (await listAll(ground, podKind)).length > 1) await editSpec(ground, { size: 0 });
          if (!(await isSettled(ground, 'Hibernated'))) return;
          expect(await listAll(ground, podKind)).toEqual([]);
          await editSpec(ground, { size: 3 });
        },
        isOver: (ground) => isSettled(ground),
        check: (ground, when) => expectCompleteCluster(ground, 3, when),
      };
    },
  },
  ...[1, 3, 5].map((size) => ({
    title: `a cluster of three that is put to sleep and woken as ${size}`,
    async begin(ground: TestEnv): Promise<StoryScript> {
      const before = await asleep(ground);
      return {
        async meanwhile(ground) {
          if (!(await isSettled(ground, 'Hibernated'))) return;
          expect(await identityOf(ground)).toEqual({ ...before, pods: [] });
          await editSpec(ground, { size });
        },
        isOver: async (ground) => (await isSettled(ground)) && (await listAll(ground, claimKind)).length === size,
        async check(ground, when) {
          await expectCompleteCluster(ground, size, when);
          expect((await identityOf(ground)).clusterID).toBe(before.clusterID);
        },
      };
    },
  })),
  {
    title: 'a cluster that is born asleep, and woken',
    async begin(ground) {
      await createCluster(ground, { size: 0 });
      return {
        async meanwhile(ground) {
          if (!(await isSettled(ground, 'Hibernated'))) return;
          expect([await listAll(ground, podKind), await listAll(ground, claimKind)]).toEqual([[], []]);
          await editSpec(ground, { size: 3 });
        },
        isOver: (ground) => isSettled(ground),
        check: (ground, when) => expectCompleteCluster(ground, 3, when),
      };
    },
  },
];

const slowMachine = 120_000;

/**
 * From where etcd is told of more members, or of fewer, it is growth, and has stories of its own (loop.test.ts, loop-members.test.ts).
 */
test.each([...adoptions, ...others, ...orphans, ...sleeps])(
  '$title: stopped after each write, it is finished by one that had looked two writes before',
  async (story) => {
    const whole = new TestEnv();
    const course = await story.begin(whole);
    const { operator, left } = captureInterruptions(whole, 'after');
    await runStory(whole, operator, course);
    await course.check(whole, 'in peace');
    expect(operator.errors).toEqual([]);
    const change = operator.writes.findIndex((write) => write === 'addLearner' || write === 'removeMember');
    for (const { ground, looked, at } of sampleOf(left.slice(0, change < 0 ? undefined : change))) {
      await runStory(ground, await staleOperator(looked, ground), course);
      await course.check(ground, `stopped after write ${at}`);
    }
  },
  slowMachine,
);
