// A whole cluster is deleted, made again, put to sleep and woken: the loop against fakes, stopped after every single
// write and finished by another operator that had looked before. Always the same end, and no member, Pod or claim too
// many or too few.
import { expect, test } from '@jest/globals';
import { claimKind, podKind } from '../../../../../../src/kube/objects.ts';
import {
  listAll,
  createCluster,
  clusterOf,
  editSpec,
  expectGone,
  expectAdopted,
  runLifecycleCase,
  identityOf,
  isGone,
  isSettled,
  deleteCluster,
  createSettled,
  nextTick,
  uidsOf,
  whenDeleted,
  type LifecycleScript,
  type ClusterIdentity,
  type LifecycleCase,
} from '../../../../../support/loop/lifecycle.ts';
import { expectCompleteCluster } from '../../../../../support/loop/loop-end.ts';
import { staleOperator, captureInterruptions } from '../../../../../support/loop/interruptions.ts';
import { TestEnv } from '../../../../../support/loop/loop.ts';
import { sampleOf } from '../../../../../support/sampling.ts';

const adopt = { bootstrap: { retainedClaims: 'Adopt' } } as const;
const ignore = { bootstrap: { retainedClaims: 'Ignore' } } as const;

/** Taken over by a new object. With its Pods, where they were left running. */
const taken = (before: ClusterIdentity): LifecycleScript => ({
  isOver: (env) => isSettled(env),
  check: (env, when) => expectAdopted(env, before, when),
});

async function deletedAndApplied(env: TestEnv, changes: Parameters<typeof createCluster>[1]): Promise<ClusterIdentity> {
  await createSettled(env, {});
  const before = await identityOf(env);
  await deleteCluster(env, 'Background');
  await createCluster(env, changes);
  return before;
}

const adoptions: readonly LifecycleCase[] = [
  {
    title: 'Retain, and a new object that adopts',
    begin: async (env) => taken(await deletedAndApplied(env, adopt)),
  },
  {
    title: 'Retain, and a new object that is told to adopt when it has asked',
    async begin(env) {
      const before = await deletedAndApplied(env, {});
      return {
        ...taken(before),
        async meanwhile(env) {
          const { status, spec } = await env.cluster();
          if (status?.plan?.reason !== 'RetainedPVCs' || spec.bootstrap !== undefined) return;
          expect([await listAll(env, podKind), await uidsOf(env, claimKind)]).toEqual([[], before.claims]);
          await editSpec(env, adopt);
        },
      };
    },
  },
  {
    title: 'Retain, and a new object of size 1 that adopts all three first',
    async begin(env) {
      const before = await deletedAndApplied(env, { ...adopt, size: 1 });
      return {
        isOver: async (env) => (await isSettled(env)) && (await listAll(env, claimKind)).length === 1,
        async check(env, when) {
          await expectCompleteCluster(env, 1, when);
          const { clusterID, claims: left } = await identityOf(env);
          expect({ when, clusterID }).toEqual({ when, clusterID: before.clusterID });
          expect(before.claims).toEqual(expect.arrayContaining([...left]));
        },
      };
    },
  },
];

const allGone: LifecycleScript = {
  isOver: async (env) => (await isGone(env)) && (await listAll(env, claimKind)).length === 0,
  check: (env, when) => expectGone(env, [], when),
};

const goneBut = (kept: readonly string[]): LifecycleScript => ({
  isOver: isGone,
  check: (env, when) => expectGone(env, kept, when),
});

const others: readonly LifecycleCase[] = [
  {
    title: 'Retain, and a new object that ignores',
    async begin(env) {
      const before = await deletedAndApplied(env, ignore);
      return {
        isOver: (env) => isSettled(env),
        async check(env, when) {
          const now = await identityOf(env);
          expect({ when, count: now.claims.length, pods: now.pods.length }).toEqual({ when, count: 6, pods: 3 });
          expect(now.claims).toEqual(expect.arrayContaining([...before.claims]));
          expect(now.clusterID).not.toBe(before.clusterID);
          const names = (await listAll(env, podKind)).map(({ metadata }) => metadata?.name);
          expect(new Set(names).size).toBe(3);
          expect({ when, violations: env.etcd.violations }).toEqual({ when, violations: [] });
        },
      };
    },
  },
  ...(['Background', 'Foreground'] as const).map((propagation) => ({
    title: `Delete, ${propagation}`,
    async begin(env: TestEnv): Promise<LifecycleScript> {
      await createSettled(env, whenDeleted('Delete'));
      await deleteCluster(env, propagation);
      return allGone;
    },
  })),
  {
    title: 'Delete, and Retain said before the first claim went',
    async begin(env) {
      await createSettled(env, whenDeleted('Delete'));
      const before = await identityOf(env);
      await deleteCluster(env, 'Background');
      await editSpec(env, whenDeleted('Retain'));
      return goneBut(before.claims);
    },
  },
  {
    title: 'Retain, though Delete is said once it is being deleted in the foreground',
    async begin(env) {
      await createSettled(env, {});
      const before = await identityOf(env);
      await deleteCluster(env, 'Foreground');
      await editSpec(env, whenDeleted('Delete'));
      return goneBut(before.claims);
    },
  },
  {
    title: 'a birth that is to end with its claims, deleted in the middle',
    async begin(env) {
      await createCluster(env, whenDeleted('Delete'));
      return {
        ...allGone,
        async meanwhile(env) {
          const found = await clusterOf(env);
          if (found?.metadata?.deletionTimestamp === undefined && (await listAll(env, claimKind)).length > 1)
            if (found !== undefined) await deleteCluster(env, 'Background');
        },
      };
    },
  },
];

const orphan = (is: 'Retain' | 'Delete', collector: 'is quick' | 'is behind'): LifecycleCase => ({
  title: `cascade=orphan with whenDeleted ${is}, applied again, where the garbage collector ${collector}`,
  async begin(env) {
    await createSettled(env, whenDeleted(is));
    const before = await identityOf(env);
    if (collector === 'is behind') env.kube.holdCollector();
    await deleteCluster(env, 'Orphan');
    const course = taken(before);
    const threeLooksOn = env.now + 3 * TestEnv.moveMs;
    return {
      ...course,
      /** As soon as it is gone, a user applies it again. */
      async meanwhile(env) {
        if (env.now === threeLooksOn) env.kube.letCollectorGo();
        await nextTick();
        if ((await clusterOf(env)) === undefined) await createCluster(env, whenDeleted(is));
      },
      async check(env, when) {
        await course.check(env, when);
        expect({ when, pods: await uidsOf(env, podKind) }).toEqual({ when, pods: before.pods });
      },
    };
  },
});

const orphans = [orphan('Retain', 'is quick'), orphan('Delete', 'is quick'), orphan('Delete', 'is behind')];

async function asleep(env: TestEnv): Promise<ClusterIdentity> {
  await createSettled(env, {});
  const before = await identityOf(env);
  await editSpec(env, { size: 0 });
  return before;
}

const sleeps: readonly LifecycleCase[] = [
  {
    title: 'a cluster that is put to sleep while it is being born, and woken',
    async begin(env) {
      await createCluster(env, { size: 3 });
      return {
        async meanwhile(env) {
          const isAsApplied = (await env.cluster()).metadata?.generation === 1;
          if (isAsApplied && (await listAll(env, podKind)).length > 1) await editSpec(env, { size: 0 });
          if (!(await isSettled(env, 'Hibernated'))) return;
          expect(await listAll(env, podKind)).toEqual([]);
          await editSpec(env, { size: 3 });
        },
        isOver: (env) => isSettled(env),
        check: (env, when) => expectCompleteCluster(env, 3, when),
      };
    },
  },
  ...[1, 3, 5].map((size) => ({
    title: `a cluster of three that is put to sleep and woken as ${size}`,
    async begin(env: TestEnv): Promise<LifecycleScript> {
      const before = await asleep(env);
      return {
        async meanwhile(env) {
          if (!(await isSettled(env, 'Hibernated'))) return;
          expect(await identityOf(env)).toEqual({ ...before, pods: [] });
          await editSpec(env, { size });
        },
        isOver: async (env) => (await isSettled(env)) && (await listAll(env, claimKind)).length === size,
        async check(env, when) {
          await expectCompleteCluster(env, size, when);
          expect((await identityOf(env)).clusterID).toBe(before.clusterID);
        },
      };
    },
  })),
  {
    title: 'a cluster that is born asleep, and woken',
    async begin(env) {
      await createCluster(env, { size: 0 });
      return {
        async meanwhile(env) {
          if (!(await isSettled(env, 'Hibernated'))) return;
          expect([await listAll(env, podKind), await listAll(env, claimKind)]).toEqual([[], []]);
          await editSpec(env, { size: 3 });
        },
        isOver: (env) => isSettled(env),
        check: (env, when) => expectCompleteCluster(env, 3, when),
      };
    },
  },
];

const slowMachine = 120_000;

/**
 * From where etcd is told of more members, or of fewer, it is growth, and has stories of its own
 * (interrupted-creation-and-scaling.test.ts, ../membership/join-and-leave.test.ts).
 */
test.each([...adoptions, ...others, ...orphans, ...sleeps])(
  '$title: stopped after each write, it is finished by one that had looked two writes before',
  async (story) => {
    const whole = new TestEnv();
    const course = await story.begin(whole);
    const { operator, left } = captureInterruptions(whole, 'after');
    await runLifecycleCase(whole, operator, course);
    await course.check(whole, 'in peace');
    expect(operator.errors).toEqual([]);
    const change = operator.writes.findIndex((write) => write === 'addLearner' || write === 'removeMember');
    for (const { env, looked, at } of sampleOf(left.slice(0, change < 0 ? undefined : change))) {
      await runLifecycleCase(env, await staleOperator(looked, env), course);
      await course.check(env, `stopped after write ${at}`);
    }
  },
  slowMachine,
);
