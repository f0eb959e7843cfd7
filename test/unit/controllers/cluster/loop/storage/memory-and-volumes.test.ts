// Members that move from volumes into memory and back: the loop against fakes. After each write the operator stops and
// another one continues, or a Pod or a volume is lost. The end is always the same. No member starts on another medium
// than its data, and no write is lost.
import { expect, test } from '@jest/globals';
import { claimKind, podKind, type Kind, type KubeObject, type Pod } from '../../../../../../src/kube/objects.ts';
import { listAll, editSpec, isSettled, createSettled, uidsOf } from '../../../../../support/loop/lifecycle.ts';
import { expectCompleteCluster, reconcileUntil } from '../../../../../support/loop/loop-end.ts';
import { expectAnotherFinishes } from '../../../../../support/loop/interruptions.ts';
import { at, TestEnv, TestOperator, type WriteInterceptor } from '../../../../../support/loop/loop.ts';
import { runsAllCases } from '../../../../../support/sampling.ts';

type Medium = 'Disk' | 'Memory';

interface Move {
  readonly title: string;
  readonly size: number;
  readonly from: Medium;
  /** The spec is set back when the plan has this reason, or at the end. */
  readonly turnAt?: string;
}

const other = (medium: Medium): Medium => (medium === 'Disk' ? 'Memory' : 'Disk');

const moves: readonly Move[] = [
  { title: 'into memory', size: 3, from: 'Disk' },
  { title: 'onto volumes', size: 3, from: 'Memory' },
  { title: 'the only voter into memory', size: 1, from: 'Disk' },
  { title: 'the only voter onto a volume', size: 1, from: 'Memory' },
  ...(['Disk', 'Memory'] as const).flatMap((from) =>
    [3, 1].flatMap((size) =>
      ['CreatingMembers', 'AddingLearner', 'PromotingLearner', 'RemovingVoter'].map((turnAt) => ({
        title: `from ${from} of ${String(size)}, and back at ${turnAt}`,
        size,
        from,
        turnAt,
      })),
    ),
  ),
];

const to = ({ from, turnAt }: Move): Medium => (turnAt === undefined ? other(from) : from);

async function begun({ size, from }: Move): Promise<TestEnv> {
  const env = new TestEnv();
  await createSettled(env, { size, storage: { size: '1Gi', medium: from, updatePolicy: 'Replace' } });
  env.etcd.tick(3);
  await editSpec(env, { storage: { medium: other(from) } });
  return env;
}

const mediumOf = ({ spec }: Pod): Medium =>
  spec?.volumes?.some(({ emptyDir }) => emptyDir !== undefined) === true ? 'Memory' : 'Disk';

/** Each member keeps the medium of its first Pod. */
async function expectSameMedium(env: TestEnv, known: Map<string, Medium>): Promise<void> {
  for (const pod of await listAll(env, podKind)) {
    const name = pod.metadata?.name ?? '';
    expect({ name, medium: mediumOf(pod) }).toEqual({ name, medium: known.get(name) ?? mediumOf(pod) });
    known.set(name, mediumOf(pod));
  }
}

async function moved(env: TestEnv, operator: TestOperator, move: Move): Promise<void> {
  const known = new Map<string, Medium>();
  let hasTurned = move.turnAt === undefined || (await env.cluster()).spec.storage.medium === move.from;
  await reconcileUntil(env, operator, async () => {
    await expectSameMedium(env, known);
    const { status } = await env.cluster();
    if (!hasTurned && (status?.plan?.reason === move.turnAt || (await isSettled(env)))) {
      await editSpec(env, { storage: { medium: move.from } });
      hasTurned = true;
    }
    return hasTurned && (await isSettled(env));
  });
}

async function checked(env: TestEnv, move: Move, when: string): Promise<void> {
  await expectCompleteCluster(env, move.size, when);
  const media = (await listAll(env, podKind)).map(mediumOf);
  expect({ when, media: [...new Set(media)] }).toEqual({ when, media: [to(move)] });
}

test.each(moves)('$title, without interruption', async (move) => {
  const env = await begun(move);
  const operator = new TestOperator(env);
  await moved(env, operator, move);
  await checked(env, move, 'without interruption');
  expect(operator.errors).toEqual([]);
});

test.each<[string, Medium, string]>([
  ['upgrade', 'Disk', '3.7.3'],
  ['upgrade', 'Memory', '3.7.3'],
  ['downgrade', 'Disk', '3.5.35'],
  ['downgrade', 'Memory', '3.5.35'],
])('together with a change of version: %s, from %s', async (_, from, version) => {
  const env = await begun({ title: '', size: 3, from });
  await editSpec(env, { version });
  const operator = new TestOperator(env);
  await reconcileUntil(env, operator, () => isSettled(env));
  await checked(env, { title: '', size: 3, from }, version);
  expect((await env.cluster()).status?.version).toBe(version);
  expect(operator.errors).toEqual([]);
});

/**
 * Stopping after each write takes minutes, so only WORLDS=all does that. Otherwise the writes are a fixed selection.
 */
const stride = ({ turnAt }: Move): number => (runsAllCases ? 1 : turnAt === undefined ? 13 : 41);

async function writesOf(start: TestEnv, move: Move): Promise<number> {
  const env = new TestEnv(start);
  const operator = new TestOperator(env);
  await moved(env, operator, move);
  return operator.writes.length;
}

const slowMachine = 300_000;

test.each(moves)(
  '$title, with a new operator after each write',
  async (move) => {
    const start = await begun(move);
    await expectAnotherFinishes(start, stride(move), {
      go: (env, operator) => moved(env, operator, move),
      check: (env, when) => checked(env, move, when),
    });
  },
  slowMachine,
);

async function remove<T extends KubeObject>(env: TestEnv, kind: Kind<T>, name: string): Promise<void> {
  const found = (await listAll(env, kind)).find(({ metadata }) => metadata?.name === name);
  if (found !== undefined) await env.others.delete(kind, { ...at, name }, found.metadata?.uid ?? '');
}

test.each([
  ['etcdoperator.dev/cluster'],
  ['etcdoperator.dev/cluster', 'etcdoperator.dev/cluster-uid', 'etcdoperator.dev/member'],
])('a Pod in memory without the label %s is not a lost member', async (...taken) => {
  const env = new TestEnv();
  await createSettled(env, { size: 3, storage: { size: '1Gi', medium: 'Memory' } });
  env.etcd.tick(3);
  const uids = await uidsOf(env, podKind);
  const name = (await listAll(env, podKind))[0]?.metadata?.name ?? '';
  const labels = Object.fromEntries(taken.map((label) => [label, null]));
  await env.others.patch(podKind, { ...at, name }, { metadata: { labels } });
  const operator = new TestOperator(env);
  await operator.pass();
  await reconcileUntil(env, operator, () => isSettled(env));
  await expectCompleteCluster(env, 3);
  expect(await uidsOf(env, podKind)).toEqual(uids);
  expect(operator.errors).toEqual([]);
});

type Which = 'leader' | 'moved' | 'waiting';

/** The leader, a voter that has moved, or a voter that still has to move. */
async function nameOf(env: TestEnv, which: Which, { from }: Move): Promise<string> {
  const { status } = await env.cluster();
  const names = (status?.members ?? []).filter(({ role }) => role === 'voter').map(({ name }) => name);
  const leader = status?.leader ?? '';
  if (which === 'leader') return leader;
  const voters = (await listAll(env, podKind)).filter(({ metadata }) => names.includes(metadata?.name ?? ''));
  const found = voters.find((pod) => (mediumOf(pod) === from) === (which === 'waiting'));
  return found?.metadata?.name ?? leader;
}

function interrupted(env: TestEnv, n: number, happens: () => Promise<void>): TestOperator {
  const around: WriteInterceptor = async (_, go) => {
    const isNow = operator.writes.length === n;
    const result = await go();
    if (isNow) await happens();
    return result;
  };
  const operator: TestOperator = new TestOperator(env, around);
  return operator;
}

/** Not with one voter: no other member has its data. */
test.each(moves.filter(({ size, turnAt }) => size === 3 && turnAt === undefined))(
  '$title, with the loss of a Pod or volume after each write',
  async (move) => {
    const start = await begun(move);
    const count = await writesOf(start, move);
    const cases = (['leader', 'moved', 'waiting'] as const).flatMap((which) =>
      [true, false].map((withVolume) => ({ which, withVolume })),
    );
    for (let n = 1; n <= count; n += 1) {
      for (const [index, { which, withVolume }] of cases.entries()) {
        if (!runsAllCases && (n * cases.length + index) % 61 !== 0) continue;
        const env = new TestEnv(start);
        const operator = interrupted(env, n, async () => {
          const name = await nameOf(env, which, move);
          if (withVolume) await remove(env, claimKind, name);
          await remove(env, podKind, name);
        });
        await moved(env, operator, move);
        await moved(env, operator, move);
        await checked(env, move, `${withVolume ? 'volume' : 'Pod'} of the ${which} after write ${String(n)}`);
      }
    }
  },
  slowMachine,
);
