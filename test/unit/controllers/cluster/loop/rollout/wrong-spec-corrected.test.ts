// A wrong spec, in each way that it can show: the rollout stalls with the advice to revert, and the revert arrives
// outside a maintenance window. No write is lost.
import { describe, expect, test } from '@jest/globals';
import { claimKind, podKind } from '../../../../../../src/kube/objects.ts';
import { injectsSidecar } from '../../../../../support/fakes/admission.ts';
import type { PodFault } from '../../../../../support/fakes/pod-faults.ts';
import { createCluster, editSpec, listAll } from '../../../../../support/loop/lifecycle.ts';
import { expectCompleteCluster, reconcileUntil, untilSettled } from '../../../../../support/loop/loop-end.ts';
import { at, TestEnv, TestOperator } from '../../../../../support/loop/loop.ts';

const wrong = { pod: { env: [{ name: 'WRONG', value: '1' }] } };
const closedWindow = { maintenance: { windows: [{ schedule: '0 12 * * *', duration: '1h' }] } };
const inMemory = { storage: { size: '1Gi', medium: 'Memory' } } as const;

const faults = {
  exits: { kind: 'exits' },
  hangs: { kind: 'hangs' },
  neverConnects: { kind: 'neverConnects' },
  cannotDial: { kind: 'cannotDial' },
  failsProbes: { kind: 'containerUnready', container: 'etcd' },
  meshUnready: { kind: 'containerUnready', container: 'mesh' },
  meshNotCreated: { kind: 'containerNotCreated', container: 'mesh' },
  noNode: { kind: 'noNode' },
} as const satisfies Record<string, PodFault>;
type FaultName = keyof typeof faults;

/** Surroundings in which each Pod with the wrong spec has this fault. */
function surroundings(name: FaultName) {
  const env = new TestEnv();
  if (name.startsWith('mesh')) env.policy = injectsSidecar('mesh', 'ordinary');
  env.kubelet.faultOf = ({ spec }) =>
    spec?.containers[0]?.env?.some((each) => each.name === 'WRONG') === true ? faults[name] : undefined;
  const operator = new TestOperator(env);
  const plan = async () => (await env.cluster()).status?.plan;
  return {
    env,
    operator,
    plan,
    untilStalled: async () => {
      const from = env.now;
      await reconcileUntil(env, operator, async () => (await plan())?.reason === 'RolloutStalled');
      return (env.now - from) / 1000;
    },
    runFor: async (seconds: number) => {
      const end = env.now + seconds * 1000;
      await reconcileUntil(env, operator, () => Promise.resolve(env.now >= end));
    },
    revert: () => editSpec(env, { pod: { env: null }, ...closedWindow }),
  };
}

async function afterWrongEdit(name: FaultName, spec: Parameters<typeof createCluster>[1]) {
  const world = surroundings(name);
  await createCluster(world.env, spec);
  await untilSettled(world.env, world.operator);
  await world.runFor(20);
  await editSpec(world.env, wrong);
  return world;
}

const uidsOf = (objects: readonly { metadata?: { uid?: string } }[]) => objects.map(({ metadata }) => metadata?.uid);
const restartsOnly = { rollout: { onlyMember: 'Restart' } } as const;

test.each<[FaultName, number, object]>([
  ['hangs', 3, {}],
  ['neverConnects', 3, {}],
  ['cannotDial', 3, {}],
  ['failsProbes', 3, {}],
  ['meshNotCreated', 3, {}],
  ['meshUnready', 5, {}],
  ['hangs', 1, restartsOnly],
  ['meshUnready', 1, restartsOnly],
  ['meshUnready', 1, {}],
  ['neverConnects', 1, {}],
  ['hangs', 3, inMemory],
  ['failsProbes', 3, inMemory],
])('%s, with %i members and %j: the rollout stalls, and the revert arrives', async (name, size, more) => {
  const { env, operator, plan, untilStalled, revert } = await afterWrongEdit(name, { size, ...more });
  const before = uidsOf(await listAll(env, podKind));
  expect(await untilStalled()).toBeLessThanOrEqual(120);
  const action = (await plan())?.action ?? '';
  expect(action).toContain('revert `spec.pod`');
  expect(action.includes('the tool that injects it')).toBe(name.startsWith('mesh'));
  const kept = uidsOf(await listAll(env, podKind)).filter((uid) => before.includes(uid));
  expect(kept.length).toBeGreaterThanOrEqual(size - 1);
  await revert();
  await untilSettled(env, operator);
  expect(uidsOf(await listAll(env, podKind))).toEqual(expect.arrayContaining(kept));
  await expectCompleteCluster(env, size);
});

describe('a cluster that is created with a wrong spec', () => {
  test.each<[FaultName, number]>([
    ['neverConnects', 3],
    ['hangs', 1],
    ['hangs', 5],
    ['meshUnready', 3],
    ['meshUnready', 1],
  ])('%s, with %i members: the correction arrives', async (name, size) => {
    const { env, operator, runFor, revert } = surroundings(name);
    await createCluster(env, { size, ...wrong });
    await runFor(70);
    const claims = uidsOf(await listAll(env, claimKind));
    await revert();
    await untilSettled(env, operator);
    // The only voter is replaced, because its open connections could still write.
    if (name !== 'meshUnready' || size > 1) expect(uidsOf(await listAll(env, claimKind))).toEqual(claims);
    await expectCompleteCluster(env, size);
  });

  test('in memory gets new Pods while no member has a ticket', async () => {
    const { env, operator, runFor, revert } = surroundings('noNode');
    await createCluster(env, { size: 3, ...wrong, ...inMemory });
    await runFor(10);
    await revert();
    await untilSettled(env, operator);
    await expectCompleteCluster(env, 3);
  });

  test('in memory keeps its Pods after that, until the user follows the advice', async () => {
    const { env, operator, plan, runFor, revert, untilStalled } = surroundings('meshUnready');
    await createCluster(env, { size: 3, ...wrong, ...inMemory });
    await runFor(70);
    await revert();
    for (let member = 0; member < 3; member += 1) {
      await untilStalled();
      const [, name = ''] = /delete pod ([\w-]+)/.exec((await plan())?.action ?? '') ?? [];
      const { metadata } = await env.others.get(podKind, { ...at, name });
      await env.others.delete(podKind, { ...at, name }, metadata?.uid ?? '');
      await runFor(6);
    }
    await untilSettled(env, operator);
    await expectCompleteCluster(env, 3);
  });
});
