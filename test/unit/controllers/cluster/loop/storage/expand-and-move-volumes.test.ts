// Volumes that grow, and members that move to new volumes: the loop against fakes. After each write the operator stops,
// and another one continues with an older observation. The end is always the same. No quota is larger than its volume
// allows, and no write is lost.
import { expect, test } from '@jest/globals';
import { storageClassKind } from '../../../../../../src/kube/objects.ts';
import { quotaForVolume } from '../../../../../../src/etcd/arguments.ts';
import { wholeQuantity } from '../../../../../../src/values/quantity.ts';
import type { ExpansionBehavior } from '../../../../../support/fakes/driver.ts';
import {
  editSpec,
  identityOf,
  isSettled,
  createSettled,
  type ClusterIdentity,
} from '../../../../../support/loop/lifecycle.ts';
import { expectCompleteCluster, untilSettled, reconcileUntil } from '../../../../../support/loop/loop-end.ts';
import { expectAnotherFinishes } from '../../../../../support/loop/interruptions.ts';
import { TestEnv, TestOperator } from '../../../../../support/loop/loop.ts';
import { quotasOf, volumesOf } from '../../../../../support/loop/volumes-of.ts';
import { jsonEquals as isSame } from '../../../../../support/fakes/fields.ts';
import { runsAllCases } from '../../../../../support/sampling.ts';
import type { SpecChanges } from '../../desired/example.ts';

type Storage = NonNullable<SpecChanges['storage']>;

interface Move {
  readonly title: string;
  readonly size: number;
  readonly from: Storage;
  readonly to: Storage;
  readonly etcd?: typeof given;
  /** The spec changes again when the plan has this reason. */
  readonly turn?: { readonly at: string; readonly to: Storage };
  readonly driver?: ExpansionBehavior;
  /** What stays the same. If the spec changes again, this holds only without interruption. */
  readonly keeps: readonly ('claims' | 'pods')[];
}

const grows: Storage = { storageClassName: 'grows', size: '8Gi' };
const fixed: Storage = { storageClassName: 'fixed', size: '8Gi' };
const sixteen: Storage = { size: '16Gi' };
const given = { backendQuota: '2Gi' };
const quick = { size: '8Gi', storageClassName: 'fixed', updatePolicy: 'Replace' } as const;

const moves: readonly Move[] = [
  { title: 'growth', size: 3, from: grows, to: sixteen, keeps: ['claims'] },
  { title: 'growth with a given quota', size: 3, from: grows, to: sixteen, etcd: given, keeps: ['claims', 'pods'] },
  { title: 'growth under new Pods', size: 3, from: grows, to: sixteen, driver: 'NewPod', keeps: ['claims'] },
  {
    title: 'growth under new Pods, with a given quota',
    size: 3,
    from: grows,
    to: sixteen,
    etcd: given,
    driver: 'NewPod',
    keeps: ['claims'],
  },
  { title: 'growth of the only volume', size: 1, from: grows, to: sixteen, keeps: [] },
  {
    title: 'growth of the only volume, with a given quota',
    size: 1,
    from: grows,
    to: sixteen,
    etcd: given,
    keeps: ['claims', 'pods'],
  },
  {
    title: 'growth of the only volume under a new Pod',
    size: 1,
    from: grows,
    to: sixteen,
    etcd: given,
    driver: 'NewPod',
    keeps: [],
  },
  {
    title: 'growth, and more of it in the middle',
    size: 3,
    from: grows,
    to: sixteen,
    turn: { at: 'GrowingVolume', to: { size: '32Gi' } },
    keeps: ['claims'],
  },
  {
    title: 'growth, and more of it during the restarts',
    size: 3,
    from: grows,
    to: sixteen,
    turn: { at: 'RestartingMember', to: { size: '32Gi' } },
    keeps: ['claims'],
  },
  { title: 'another class', size: 3, from: grows, to: quick, keeps: [] },
  { title: 'another class of the only voter', size: 1, from: grows, to: quick, keeps: [] },
  {
    title: 'larger volumes where they can not grow',
    size: 3,
    from: fixed,
    to: { ...sixteen, updatePolicy: 'Replace' },
    keeps: [],
  },
  {
    title: 'another class, and back in the middle',
    size: 3,
    from: grows,
    to: quick,
    turn: { at: 'RemovingVoter', to: { storageClassName: 'grows' } },
    keeps: [],
  },
  {
    title: 'another class, and back before anybody has joined',
    size: 3,
    from: grows,
    to: quick,
    turn: { at: 'CreatingMembers', to: { storageClassName: 'grows' } },
    keeps: ['claims', 'pods'],
  },
  {
    title: 'volumes that can not grow, and the size set back',
    size: 3,
    from: fixed,
    to: sixteen,
    turn: { at: 'VolumesCannotChange', to: { size: '8Gi' } },
    keeps: ['claims', 'pods'],
  },
  {
    title: 'volumes that can not grow, and then may be replaced',
    size: 3,
    from: fixed,
    to: sixteen,
    turn: { at: 'VolumesCannotChange', to: { updatePolicy: 'Replace' } },
    keeps: [],
  },
];

const classesOf = async (env: TestEnv): Promise<void> => {
  for (const [name, allowVolumeExpansion] of [
    ['grows', true],
    ['fixed', false],
  ] as const)
    await env.others.create(storageClassKind, { metadata: { name }, provisioner: 'test', allowVolumeExpansion });
};

async function begun({ size, from, to, etcd, driver = 'Online' }: Move): Promise<TestEnv> {
  const env = new TestEnv();
  await classesOf(env);
  const autoCompaction = { mode: 'Periodic', period: '5m' } as const;
  await createSettled(env, { size, storage: from, etcd: { autoCompaction, ...etcd } });
  env.etcd.tick(3);
  env.driver.manner = driver;
  await editSpec(env, { storage: to });
  return env;
}

/** The last edit counts. */
const wanted = ({ from, to, turn }: Move): Storage => ({ ...from, ...to, ...turn?.to });

async function moved(env: TestEnv, operator: TestOperator, move: Move): Promise<void> {
  await reconcileUntil(env, operator, async () => {
    await expectFittingQuotas(env);
    await expectOneToGrow(env, move);
    const { status, spec } = await env.cluster();
    const reason = status?.plan?.reason;
    // Minutes pass while nothing else happens.
    if (reason === 'WaitingForVolume') env.now += 28_000;
    const isEdited = isSame({ ...spec.storage, ...wanted(move) }, spec.storage);
    if (!isEdited && reason === move.turn?.at) await editSpec(env, { storage: move.turn?.to });
    return isEdited && (await isSettled(env));
  });
}

const undisturbed = 'without interruption';

/** A quota never grows before its volume. */
async function expectFittingQuotas(env: TestEnv): Promise<void> {
  const quotas = await quotasOf(env);
  for (const { member, bytes } of await volumesOf(env))
    expect(quotas.get(member) ?? 0).toBeLessThanOrEqual(quotaForVolume(bytes));
}

/** One volume at a time, with its file system. Exception: a file system that needs a new Pod, which comes later. */
async function expectOneToGrow(env: TestEnv, { etcd, driver }: Move): Promise<void> {
  if (etcd !== undefined && driver === 'NewPod') return;
  const growing = (await volumesOf(env)).filter(({ requested, capacity }) => requested !== capacity);
  expect(growing.length).toBeLessThanOrEqual(1);
}

async function checked(env: TestEnv, move: Move, before: ClusterIdentity, when: string): Promise<void> {
  await expectCompleteCluster(env, move.size, when);
  const { size = '', storageClassName: className } = wanted(move);
  const now = await identityOf(env);
  const keeps = move.turn === undefined || when === undisturbed ? move.keeps : [];
  for (const part of keeps) expect({ when, [part]: now[part] }).toEqual({ when, [part]: before[part] });
  for (const volume of await volumesOf(env))
    expect({ when, ...volume }).toMatchObject({ when, requested: size, capacity: size, className });
  const quota = move.etcd === undefined ? quotaForVolume(wholeQuantity(size) ?? 0) : wholeQuantity(given.backendQuota);
  expect({ when, quotas: [...new Set((await quotasOf(env)).values())] }).toEqual({ when, quotas: [quota] });
}

test.each(moves)('$title, without interruption', async (move) => {
  const env = await begun(move);
  const before = await identityOf(env);
  const operator = new TestOperator(env);
  await moved(env, operator, move);
  await checked(env, move, before, undisturbed);
  expect(operator.errors).toEqual([]);
});

/**
 * Stopping after each write takes minutes, so only WORLDS=all does that. Otherwise the writes are a fixed selection.
 */
const stride = ({ title }: Move): number =>
  runsAllCases || title === 'growth' || title === 'another class of the only voter' ? 1 : 13;

test.each(moves)(
  '$title, with a new operator after each write',
  async (move) => {
    const start = await begun(move);
    const before = await identityOf(start);
    await expectAnotherFinishes(start, stride(move), {
      go: (env, operator) => moved(env, operator, move),
      check: (env, when) => checked(env, move, before, when),
    });
  },
  300_000,
);

test('the volume of the only voter does not grow if the voter is replaced for its quota', async () => {
  const env = await begun({ title: '', size: 1, from: grows, to: sixteen, keeps: [] });
  const operator = new TestOperator(env);
  await untilSettled(env, operator);
  const { status } = await env.cluster();
  const reasons = (status?.history ?? []).map(({ reason }) => reason);
  expect(reasons).toContain('RemovingVoter');
  expect(reasons).not.toContain('GrowingVolume');
});

test('members whose volumes are bound to a wrong zone are replaced', async () => {
  const env = new TestEnv();
  env.kubelet.nodes = 3;
  env.kubelet.zones = { 'node-1': 'z1', 'node-2': 'z2', 'node-3': 'z2' };
  await createSettled(env, { size: 3, storage: { updatePolicy: 'Replace' } });
  const before = (await volumesOf(env)).map(({ member }) => member);
  await editSpec(env, { pod: { nodeSelector: { zone: 'z2' } } });
  const operator = new TestOperator(env);
  await untilSettled(env, operator);
  await expectCompleteCluster(env, 3);
  const now = (await volumesOf(env)).map(({ member }) => member);
  expect(now.map((member) => env.kubelet.nodeOf(member)).filter((node) => node === 'node-1')).toEqual([]);
  // The other members only restart.
  expect(now.filter((member) => before.includes(member))).toHaveLength(2);
  expect(operator.errors).toEqual([]);
});
