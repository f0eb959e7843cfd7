// A change that members cannot start with, and then the user sets the spec back: the whole loop against fakes. Nobody
// has to do more than that.
import { expect, test } from '@jest/globals';
import { podKind, type Pod } from '../../../../../../src/kube/objects.ts';
import { listAll, editSpec, createSettled } from '../../../../../support/loop/lifecycle.ts';
import { expectCompleteCluster, untilSettled } from '../../../../../support/loop/loop-end.ts';
import { at, TestEnv, TestOperator } from '../../../../../support/loop/loop.ts';
import type { SpecChanges } from '../../desired/example.ts';

const containerOf = ({ spec }: Pod): string => JSON.stringify(spec?.containers[0]);
const isMember = ({ metadata }: Pod): boolean => metadata?.name?.endsWith('-image') === false;

/** Members whose container has these words end as soon as they start. */
class Sick {
  readonly names = new Set<string>();
  readonly #env: TestEnv;
  readonly #words: string;

  constructor(env: TestEnv, text: string) {
    this.#env = env;
    this.#words = text;
  }

  async look(): Promise<void> {
    for (const pod of (await listAll(this.#env, podKind)).filter(isMember)) {
      const name = pod.metadata?.name ?? '';
      const isSick = containerOf(pod).includes(this.#words);
      if (isSick && !this.names.has(name)) this.#env.kubelet.crash(name, { message: 'panic', exitCode: 2 });
      if (!isSick && this.names.has(name)) this.#env.kubelet.mend(name);
      this.names[isSick ? 'add' : 'delete'](name);
    }
  }
}

interface Mistake {
  readonly title: string;
  readonly spec: SpecChanges;
  readonly edit: object;
  /** What the container of a member that cannot start has. */
  readonly words: string;
  readonly back: object;
}

const flag = { etcd: { extraArgs: { 'bad-flag': '1' } } };
const noFlag = { etcd: { extraArgs: null } };
const up = { edit: { version: '3.6.16' }, words: 'v3.6.', back: { version: '3.5.35' } };
const down = { edit: { version: '3.6.16' }, words: 'v3.6.', back: { version: '3.7.3' } };

test.each<Mistake>([
  { title: 'three members and an upgrade', spec: { size: 3, version: '3.5.35' }, ...up },
  { title: 'three members and a downgrade', spec: { size: 3, version: '3.7.3' }, ...down },
  { title: 'one member and a downgrade', spec: { size: 1, version: '3.7.3' }, ...down },
  {
    title: 'one member that restarts in place, and an upgrade',
    spec: { size: 1, version: '3.5.35', rollout: { onlyMember: 'Restart' } },
    ...up,
  },
  {
    title: 'a learner with another version, while the size changes',
    spec: { size: 1, version: '3.6.16' },
    edit: { version: '3.7.3' },
    words: 'v3.7.',
    back: { version: '3.6.16', size: 3 },
  },
  {
    title: 'members in memory and another patch',
    spec: { size: 3, version: '3.6.15', storage: { medium: 'Memory' } },
    edit: { version: '3.6.16' },
    words: 'v3.6.16',
    back: { version: '3.6.15' },
  },
  {
    title: 'members in memory and a bad flag, of which only the flag is removed',
    spec: { size: 3, storage: { medium: 'Memory' } },
    edit: { ...flag, pod: { terminationGracePeriodSeconds: 40 } },
    words: 'bad-flag',
    back: noFlag,
  },
])('$title', async ({ spec, edit: change, words, back }) => {
  const env = new TestEnv();
  env.kubelet.nodes = 3;
  await createSettled(env, spec);
  env.etcd.tick(3);
  await editSpec(env, change);
  const operator = new TestOperator(env);
  const sick = new Sick(env, words);
  const both = { isStopped: false, pass: () => operator.pass().then(() => sick.look()) };
  for (let since = 0; since < 30; since += sick.names.size > 0 ? 1 : 0) {
    await both.pass();
    await env.moves();
  }
  await editSpec(env, back);
  for (let pass = 0; pass < 300; pass += 1) {
    await both.pass();
    await env.moves();
  }
  await untilSettled(env, both);
  await expectCompleteCluster(env, (await env.cluster()).spec.size);
});

test('a spec that nobody ran reaches only the first member that loses its Pod', async () => {
  const env = new TestEnv();
  env.kubelet.nodes = 3;
  await createSettled(env, { size: 3 });
  await editSpec(env, { ...flag, rollout: { paused: true } });
  const operator = new TestOperator(env);
  const sick = new Sick(env, 'bad-flag');
  for (const { metadata } of (await listAll(env, podKind)).slice(0, 2)) {
    await env.others.delete(podKind, { ...at, name: metadata?.name ?? '' }, metadata?.uid ?? '');
    for (let pass = 0; pass < 30; pass += 1) {
      await operator.pass();
      await sick.look();
      await env.moves();
    }
  }
  expect(sick.names.size).toBe(1);
  expect((await env.cluster()).status?.readyMembers).toBe(2);
});

test('the operator knows its own downgrade again after all Pods were lost', async () => {
  const env = new TestEnv();
  await createSettled(env, { size: 3, version: '3.6.16' });
  env.etcd.tick(3);
  await editSpec(env, { version: '3.5.35' });
  const operator = new TestOperator(env);
  while ((await env.cluster()).status?.plan?.reason !== 'EnablingDowngrade') {
    await operator.pass();
    await env.moves();
  }
  await env.deletePods();
  await operator.pass();
  await env.moves();
  await editSpec(env, { version: '3.6.16' });
  await untilSettled(env, operator);
  await expectCompleteCluster(env, 3);
});
