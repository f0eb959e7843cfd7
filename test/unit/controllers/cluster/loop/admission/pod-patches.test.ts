// Admission changes or refuses the patches of running Pods.
import { describe, expect, test } from '@jest/globals';
import { labels } from '../../../../../../src/crd/labels.ts';
import { KubeError } from '../../../../../../src/errors.ts';
import { podKind } from '../../../../../../src/kube/objects.ts';
import {
  admitsAll,
  allOf,
  injectsVariable,
  mirror,
  mutating,
  refusing,
  rewritesImages,
  type AdmissionPolicy,
} from '../../../../../support/fakes/admission.ts';
import { editSpec, identityOf, listAll } from '../../../../../support/loop/lifecycle.ts';
import { expectCompleteCluster, reconcileUntil } from '../../../../../support/loop/loop-end.ts';
import { at, TestOperator } from '../../../../../support/loop/loop.ts';
import { UnderPolicy } from '../../../../../support/loop/under-policy.ts';

const newLabel = { pod: { labels: { team: 'a' } } };
const inMemory = { storage: { medium: 'Memory' } } as const;
const refusesUpdates = refusing(podKind, ({ old }) => old !== undefined);
/** Never gives the same image twice, as if each lookup of the tag found another digest. */
const changesEachImage = mutating(podKind, ({ spec }, { old }) => {
  for (const container of old === undefined ? [] : (spec?.containers ?? [])) container.image = `m/${container.image}`;
});
const setsDeadline = mutating(podKind, ({ spec }, { old }) => {
  if (old !== undefined) Object.assign(spec ?? {}, { activeDeadlineSeconds: 60 });
});
const never = { maintenance: { windows: [{ schedule: '0 3 1 7 *', duration: '1h' }] } };

const policies: readonly (readonly [string, AdmissionPolicy])[] = [
  ['rewrites images', rewritesImages],
  ['injects a variable', injectsVariable],
];
const hostile = [...policies, ['refuses updates', refusesUpdates], ['changes each image', changesEachImage]] as const;

describe.each(hostile)('a policy that %s', (_, policy) => {
  test('lets a new label reach the members one at a time', async () => {
    const run = await UnderPolicy.create(policy);
    await editSpec(run.env, newLabel);
    await run.untilSettled();
    expect((await run.pods()).map((pod) => pod.labels['team'])).toEqual(['a', 'a', 'a']);
    expect(run.mostRestarting).toBe(1);
    expect(run.operator.errors).toEqual([]);
    await expectCompleteCluster(run.env, 3);
  });

  test.each([5, 1])('lets the cluster scale to %d, and each member gets clients, without a window', async (size) => {
    const run = await UnderPolicy.create(policy);
    await editSpec(run.env, never);
    await run.env.resize(size);
    await run.untilSettled();
    await run.passes(2);
    expect((await run.pods()).map(({ isReady }) => isReady)).toEqual(Array.from({ length: size }, () => true));
    expect(run.fewestServing).toBeGreaterThanOrEqual(Math.min(size, 3));
    await expectCompleteCluster(run.env, size);
  });
});

describe.each(policies)('a policy that %s', (_, policy) => {
  test.each([
    ['in memory', { ...inMemory, size: 3 }],
    ['the only one', { size: 1 }],
  ] as const)('replaces a member that cannot restart for a label: %s', async (__, spec) => {
    const run = await UnderPolicy.create(policy, spec);
    const before = (await run.pods()).map(({ name }) => name);
    await editSpec(run.env, newLabel);
    await run.untilSettled();
    expect((await run.pods()).filter((pod) => before.includes(pod.name) || pod.labels['team'] !== 'a')).toEqual([]);
    expect(run.fewestServing).toBeGreaterThanOrEqual(1);
    await expectCompleteCluster(run.env, spec.size);
  });

  test.each([never, { rollout: { paused: true } }])('restarts nobody for a label with %j', async (brake) => {
    const run = await UnderPolicy.create(policy);
    const before = await run.pods();
    await editSpec(run.env, { ...brake, ...newLabel });
    await run.passes(10);
    expect(await run.pods()).toEqual(before);
    const message = expect.stringMatching(/metadata\.labels\.team/);
    expect((await run.status())?.plan?.also).toContainEqual(expect.objectContaining({ message }));
    run.env.policy = admitsAll;
    await run.untilSettled();
    expect((await run.pods()).map(({ uid, labels: own }) => [uid, own['team']])).toEqual(
      before.map(({ uid }) => [uid, 'a']),
    );
  });

  test.each([
    ['an upgrade', { version: '3.6.16' }, {}],
    ['an upgrade in memory', { version: '3.6.16' }, inMemory],
    ['a resize', { resources: { requests: { cpu: '300m' } } }, {}],
    ['a load balancer', { service: { type: 'LoadBalancer', propagationDelay: '0s' } }, {}],
  ])('lets %s end', async (__, edit, spec) => {
    const run = await UnderPolicy.create(policy, { version: '3.6.15', ...spec });
    await editSpec(run.env, edit);
    await run.untilSettled();
    expect((await run.status())?.conditions).toContainEqual(
      expect.objectContaining({ type: 'UpToDate', status: 'True' }),
    );
    expect(run.mostRestarting).toBeLessThanOrEqual(1);
    await expectCompleteCluster(run.env, 3);
  });
});

describe.each(hostile)('behind a load balancer, a policy that %s', (_, policy) => {
  test('lets a rollout withdraw and restart one member at a time', async () => {
    const run = await UnderPolicy.create(policy, { service: { type: 'LoadBalancer', propagationDelay: '0s' } });
    await editSpec(run.env, { pod: { priorityClassName: 'high' } });
    await run.passes(60);
    expect(run.mostRestarting).toBe(1);
    const served = (await run.pods()).filter((pod) => pod.isReady && pod.labels[labels.serving] === 'true');
    expect(served.length).toBeGreaterThanOrEqual(policies.some(([, each]) => each === policy) ? 3 : 2);
  });
});

describe('in memory, where notes are on the Pod', () => {
  /** The policy begins when the cluster has the Pods of two more members. */
  async function growingUnder(policy: AdmissionPolicy): Promise<UnderPolicy> {
    const run = await UnderPolicy.create(admitsAll, inMemory);
    await run.env.resize(5);
    await reconcileUntil(run.env, run.operator, async () => (await run.pods()).length === 5);
    run.env.policy = policy;
    return run;
  }

  test('a learner whose Pod is older than the policy gives way to another one', async () => {
    const run = await growingUnder(injectsVariable);
    await run.untilSettled();
    await expectCompleteCluster(run.env, 5);
  });

  test('only the two older Pods do so if the policy refuses each update', async () => {
    const run = await growingUnder(refusesUpdates);
    await run.passes(30);
    expect(run.operator.writes.filter((write) => write === 'removeMember')).toHaveLength(2);
  });

  test('a comparison that cannot be noted holds back no replacement', async () => {
    const run = await UnderPolicy.create(injectsVariable, inMemory);
    const before = (await run.pods()).map(({ name }) => name);
    run.env.kubelet.kill(before[0] ?? '');
    await run.passes(10);
    await editSpec(run.env, newLabel);
    await run.untilSettled();
    expect((await run.pods()).filter(({ name }) => before.includes(name))).toEqual([]);
    await expectCompleteCluster(run.env, 3);
  });
});

test('the pause between two restarts for a patch outlasts a restart of the operator', async () => {
  const run = await UnderPolicy.create(admitsAll, { size: 5 });
  for (const { name } of (await run.pods()).slice(0, 2))
    await run.env.others.patch(podKind, { ...at, name }, { metadata: { labels: { [labels.role]: null } } });
  run.env.policy = rewritesImages;

  const restartTimes = new Map<string, number>();
  for (let i = 0; i < 30 && restartTimes.size < 2; i += 1) {
    const operator = new TestOperator(run.env);
    for (let pass = 0; pass < 3; pass += 1) await operator.pass();
    for (const { name, image } of await run.pods())
      if (image.startsWith(mirror)) restartTimes.getOrInsert(name, run.env.now);
    await run.env.moves();
  }
  const [first = NaN, second = NaN] = restartTimes.values();
  expect(second - first).toBeGreaterThanOrEqual(30_000);
});

test('a growth from one member restarts no voter while there are two', async () => {
  const run = await UnderPolicy.create(changesEachImage, { size: 1 });
  await run.env.resize(3);
  for (let i = 0; i < 60 && (await run.status())?.size !== 3; i += 1) {
    expect(run.operator.events.map(({ reason }) => reason)).not.toContain('RestartingMember');
    await run.passes(1);
  }
  await run.untilSettled();
  await expectCompleteCluster(run.env, 3);
});

test('the only member stays while its successor cannot get the role label', async () => {
  const keepsRole = refusing(podKind, ({ object }) => object.metadata.labels?.[labels.role] === 'voter');
  const run = await UnderPolicy.create(keepsRole, { size: 1 });
  await editSpec(run.env, { pod: { priorityClassName: 'high' } });
  await run.passes(70);
  expect(run.fewestServing).toBe(1);
  expect(await run.status()).toMatchObject({ phase: 'ActionNeeded', plan: { reason: 'UpdatingPods' } });
});

test('no member stops for a label that a webhook also denies in a new Pod', async () => {
  const run = await UnderPolicy.create(({ object }) => {
    if (object.kind !== 'Pod' || object.metadata.labels?.['team'] === undefined) return object;
    throw new KubeError('Invalid', 'admission webhook "labels" denied the request: unknown team');
  });
  const before = await identityOf(run.env);
  await editSpec(run.env, newLabel);
  await run.passes(40);
  expect(await identityOf(run.env)).toEqual(before);
  expect(await run.status()).toMatchObject({ phase: 'ActionNeeded', readyMembers: 3 });
});

test('each member gets only one new Pod for a label that admission removes from new Pods', async () => {
  const strips = mutating(podKind, ({ metadata }, { old }) => {
    if (old === undefined) delete metadata?.labels?.['team'];
  });
  const run = await UnderPolicy.create(allOf(strips, refusesUpdates));
  await editSpec(run.env, newLabel);
  await run.passes(60);
  expect(run.operator.writes.filter((write) => write === 'create Pod')).toHaveLength(3);
  const { kind, also } = (await run.status())?.plan ?? {};
  expect([kind, also?.[0]?.reason]).toEqual(['Settled', 'FieldOverridden']);
});

test('without a policy, a new label costs two requests for each Pod, and no restart', async () => {
  const run = await UnderPolicy.create(admitsAll);
  const written = run.env.kube.writes.length;
  await editSpec(run.env, newLabel);
  await run.untilSettled();
  expect(run.env.kube.writes.slice(written).filter(({ kind }) => kind === 'Pod')).toHaveLength(6);
  expect(run.mostRestarting).toBe(0);
});

test('a webhook that does not answer for a minute stalls a rollout', async () => {
  const run = await UnderPolicy.create(({ object }) => {
    if (object.kind === 'Pod') throw new KubeError('Timeout', 'no answer within 4000 ms');
    return object;
  });
  await editSpec(run.env, { pod: { priorityClassName: 'high' } });
  await run.passes(25);
  expect((await run.status())?.phase).toBe('Updating');
  await run.passes(10);
  const action = expect.stringContaining('webhooks');
  expect(await run.status()).toMatchObject({ phase: 'ActionNeeded', plan: { action } });
  run.env.policy = admitsAll;
  await run.untilSettled();
});

test('no running member gets a deadline from the patch of a label', async () => {
  const run = await UnderPolicy.create(setsDeadline);
  await editSpec(run.env, newLabel);
  await run.untilSettled();
  const pods = await listAll(run.env, podKind);
  expect(pods.map(({ spec }) => spec?.activeDeadlineSeconds)).toEqual([undefined, undefined, undefined]);
  expect((await run.pods()).map((pod) => pod.labels['team'])).toEqual(['a', 'a', 'a']);
  expect(run.mostRestarting).toBe(1);
});

test('a finalizer that keeps the old Pod of a canary member is named, and is no fault of the spec', async () => {
  const run = await UnderPolicy.create(admitsAll);
  for (const { name } of await run.pods())
    await run.env.others.patch(podKind, { ...at, name }, { metadata: { finalizers: ['example.com/scan'] } });
  await editSpec(run.env, { pod: { priorityClassName: 'high' } });

  const seen = new Set<string>();
  for (let i = 0; i < 60; i += 1) {
    await run.passes(1);
    run.env.now += 20_000;
    seen.add(JSON.stringify((await run.status())?.plan));
  }
  expect([...seen].filter((plan) => plan.includes('example.com/scan'))).not.toEqual([]);
  expect([...seen].filter((plan) => /revert/i.test(plan))).toEqual([]);
  expect(run.fewestServing).toBe(2);
});
