// Changes that cause or cure the alarm NOSPACE: the whole loop against fakes.
import { describe, expect, test } from '@jest/globals';
import { podKind } from '../../../../../../src/kube/objects.ts';
import { createSettled, editSpec, listAll, uidsOf } from '../../../../../support/loop/lifecycle.ts';
import { reconcileUntil, untilSettled } from '../../../../../support/loop/loop-end.ts';
import { TestEnv, TestOperator } from '../../../../../support/loop/loop.ts';
import { quotasOf } from '../../../../../support/loop/volumes-of.ts';
import { lintMessages } from '../../../../../support/wording.ts';
import { loopSpec, type SpecChanges } from '../../desired/example.ts';

const MiB = 2 ** 20;

async function begin(liveMiB: number, spec: SpecChanges = {}): Promise<TestEnv> {
  const env = new TestEnv();
  await createSettled(env, { size: 3, etcd: { ...loopSpec().etcd, backendQuota: '32Mi' }, ...spec });
  await fill(env, liveMiB);
  return env;
}

async function fill(env: TestEnv, liveMiB: number): Promise<void> {
  const hosts = (await listAll(env, podKind)).map(({ status }) => status?.podIP ?? '');
  env.etcd.fill(hosts.find((host) => env.etcd.leaderAt(host)) ?? '', { live: liveMiB * MiB, old: 0 });
}

/** Reconciles for long enough to restart or replace three members. */
async function goOn(env: TestEnv, turns = 50, meanwhile?: () => Promise<void>): Promise<void> {
  const operator = new TestOperator(env);
  for (let turn = 0; turn < turns; turn += 1) {
    await operator.pass();
    await env.moves();
    await meanwhile?.();
  }
}

const statusOf = async (env: TestEnv) => ({ ...(await env.cluster()).status });
const quotasInMiB = async (env: TestEnv) =>
  [...(await quotasOf(env)).values()].map((q) => q / MiB).toSorted((a, b) => a - b);
const setQuota = (env: TestEnv, backendQuota: string) => editSpec(env, { etcd: { backendQuota } });

describe('a quota below the data', () => {
  test('restarts no member, and its revert neither', async () => {
    const env = await begin(20);
    const before = await uidsOf(env, podKind);
    await setQuota(env, '16Mi');
    await goOn(env, 15);
    expect(await uidsOf(env, podKind)).toEqual(before);
    const { plan, conditions } = await statusOf(env);
    expect(plan).toMatchObject({
      kind: 'Stalled',
      action: expect.stringContaining('`spec.etcd.backendQuota` to 32Mi'),
    });
    expect(lintMessages(plan)).toEqual([]);
    expect(conditions).toContainEqual(expect.objectContaining({ type: 'UpToDate', status: 'False' }));
    await setQuota(env, '32Mi');
    await untilSettled(env, new TestOperator(env));
    expect(await uidsOf(env, podKind)).toEqual(before);
  });

  test.each<[string, (env: TestEnv) => Promise<void>]>([
    ['another change', (env) => editSpec(env, { etcd: { logLevel: 'Warn' } })],
    ['new members', (env) => env.resize(5)],
    ['the loss of all Pods', (env) => env.deletePods()],
  ])('reaches no Pod through %s', async (_, disturb) => {
    const env = await begin(20);
    const before = await uidsOf(env, podKind);
    await setQuota(env, '16Mi');
    await goOn(env, 2);
    await disturb(env);
    await goOn(env);
    expect(await uidsOf(env, podKind)).not.toEqual(before);
    expect(new Set(await quotasInMiB(env))).toEqual(new Set([32]));
    expect((await statusOf(env)).plan?.reason).toBe('RolloutStalled');
  });

  test('reaches no further member once the data has outgrown it, and the status blames the edit', async () => {
    const env = await begin(1);
    await setQuota(env, '16Mi');
    await reconcileUntil(env, new TestOperator(env), async () => (await quotasInMiB(env)).includes(16));
    await fill(env, 20);
    await goOn(env);
    expect(await quotasInMiB(env)).toEqual([16, 32, 32]);
    expect(await statusOf(env)).toMatchObject({ alarms: [expect.anything()], plan: { reason: 'RolloutStalled' } });
  });
});

const closedWindow = { maintenance: { windows: [{ schedule: '0 12 * * *', duration: '1h' }] } };

const podsWithFlag = async (env: TestEnv, flag: string): Promise<number> =>
  (await listAll(env, podKind)).filter(({ spec }) => spec?.containers[0]?.args?.includes(flag)).length;

describe('a full database outside of maintenance windows', () => {
  test.each([1, 3])('gets a larger quota on %d members, and no new version', async (size) => {
    const env = await begin(32, { size, ...closedWindow });
    await goOn(env, 5);
    await editSpec(env, { version: '3.6.17', etcd: { backendQuota: '64Mi' } });
    await goOn(env);
    expect(new Set(await quotasInMiB(env))).toEqual(new Set([64]));
    const { alarms, members = [], plan } = await statusOf(env);
    expect([alarms, plan?.reason]).toEqual([undefined, 'WaitingForWindow']);
    expect(new Set(members.map(({ version }) => version))).toEqual(new Set(['3.6.16']));
  });

  test('restarts no member for another change', async () => {
    const env = await begin(32, closedWindow);
    const before = await uidsOf(env, podKind);
    await editSpec(env, { etcd: { logLevel: 'Warn' } });
    await goOn(env, 15);
    expect(await uidsOf(env, podKind)).toEqual(before);
  });

  test('stalls if a pause holds the larger quota back', async () => {
    const env = await begin(32, { ...closedWindow, rollout: { paused: true } });
    await setQuota(env, '64Mi');
    await goOn(env, 8);
    expect((await statusOf(env)).plan).toMatchObject({ kind: 'Stalled', action: expect.stringContaining('paused') });
  });
});

describe('a rollout under an alarm', () => {
  const edit = { etcd: { logLevel: 'Warn' } };
  const updated = (env: TestEnv) => podsWithFlag(env, '--log-level=warn');

  test('stops if the alarm began after its canary, and the revert waits for no window', async () => {
    const env = await begin(1);
    await editSpec(env, edit);
    await reconcileUntil(env, new TestOperator(env), async () => (await updated(env)) > 0);
    await fill(env, 32);
    await goOn(env);
    expect(await updated(env)).toBe(1);
    const stop = (await statusOf(env)).plan?.also?.find(({ reason }) => reason === 'RolloutStalled');
    expect([stop?.action, lintMessages(stop)]).toEqual([expect.stringContaining('revert `spec.etcd`'), []]);
    await editSpec(env, { etcd: { logLevel: null }, ...closedWindow });
    await goOn(env, 20);
    expect(await updated(env)).toBe(0);
  });

  test('reverts without a window if the canary was the only member', async () => {
    const env = await begin(1, { size: 1, rollout: { onlyMember: 'Restart' } });
    await editSpec(env, edit);
    await reconcileUntil(env, new TestOperator(env), async () => (await updated(env)) > 0);
    for (let moves = 0; moves < 4; moves += 1) await env.moves();
    await fill(env, 32);
    await goOn(env, 10);
    expect([await updated(env), (await statusOf(env)).alarms?.length]).toEqual([1, 1]);
    await editSpec(env, { etcd: { logLevel: null }, ...closedWindow });
    await goOn(env, 20);
    expect(await updated(env)).toBe(0);
  });

  test('goes on if the alarm is older', async () => {
    const env = await begin(32);
    await goOn(env, 5);
    await editSpec(env, edit);
    await goOn(env);
    expect(await updated(env)).toBe(3);
  });
});

describe('a learner that fills its smaller quota', () => {
  const shrink = { storage: { size: '300Mi', updatePolicy: 'Replace' }, etcd: { backendQuota: '16Mi' } };

  /** Fills the file of each running member that has the small quota, and collects their names. */
  const fillsLearners = (env: TestEnv, names: Set<string>) => async () => {
    const quotas = await quotasOf(env);
    for (const { metadata: { name = '' } = {}, status: { podIP = '' } = {} } of await listAll(env, podKind)) {
      if (quotas.get(name) !== 16 * MiB || !env.etcd.isRunning(podIP)) continue;
      env.etcd.bloat(podIP);
      names.add(name);
    }
  };

  test('is removed and named before the alarm ends', async () => {
    const env = await begin(1, { size: 1 });
    await editSpec(env, shrink);
    const names = new Set<string>();
    await goOn(env, 14, fillsLearners(env, names));
    const plans = ((await statusOf(env)).history ?? []).toReversed();
    const first = plans.find(({ reason }) => reason === 'RemovingLearner' || reason === 'FreeingSpace');
    expect(first?.message).toMatch(new RegExp(`learner ${[...names][0] ?? ''}.* quota`));
  });

  test('is replaced with back-off, also by a new operator, until the status asks for a quota that works', async () => {
    const env = await begin(1, { size: 1 });
    await editSpec(env, shrink);
    const names = new Set<string>();
    await goOn(env, 35, fillsLearners(env, names));
    expect(names.size).toBe(2);
    for (const pauseMs of [60_000, 3_600_000]) {
      env.now += pauseMs;
      await goOn(env, 20, fillsLearners(env, names));
      expect(names.size).toBe(3);
    }
    const { plan, alarms } = await statusOf(env);
    expect([plan?.kind, plan?.reason, alarms, lintMessages(plan)]).toEqual([
      'Stalled',
      'NewMemberStuck',
      undefined,
      [],
    ]);
    expect(plan?.action).toContain('Set `spec.etcd.backendQuota` to 64Mi,');
    await setQuota(env, '64Mi');
    await untilSettled(env, new TestOperator(env));
    expect([await quotasInMiB(env), (await statusOf(env)).failedJoins]).toEqual([[64], undefined]);
  });
});

test('learners that reach no voter stall the cluster, and one joins when the network works again', async () => {
  const env = await begin(1);
  const old = await uidsOf(env, podKind);
  env.kubelet.faultOf = ({ metadata }) => (old.includes(metadata?.uid ?? '') ? undefined : { kind: 'hangs' });
  await editSpec(env, { size: 5, recovery: { replaceAfter: '1m' } });
  const operator = new TestOperator(env);
  const until = (isSo: (status: Awaited<ReturnType<typeof statusOf>>) => boolean) =>
    reconcileUntil(env, operator, async () => {
      env.now += 8_000;
      return isSo(await statusOf(env));
    });
  await until(({ plan, failedJoins }) => plan?.reason === 'NewMemberStuck' && failedJoins?.count === 3);
  expect(lintMessages((await statusOf(env)).plan)).toEqual([]);
  env.kubelet.faultOf = () => undefined;
  await until(({ readyMembers }) => readyMembers === 5);
  expect(await statusOf(env)).not.toHaveProperty('failedJoins');
});
