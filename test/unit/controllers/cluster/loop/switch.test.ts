// The EtcdOperation Switch: the whole loop against fakes, with an operator that is stopped at any write.
import { describe, expect, test } from '@jest/globals';
import { etcdClusters, etcdOperations } from '../../../../../src/crd/kinds.ts';
import { annotations, inQuorumGate, labels } from '../../../../../src/crd/labels.ts';
import { podKind, secretKind, serviceKind } from '../../../../../src/kube/objects.ts';
import { isFeederPod } from '../../../../support/fakes/feeder-pod.ts';
import { allIn, deleteNamed, memberPods, namesIn, statusIn, untilReason } from '../../../../support/loop/standbys.ts';
import { sourceLabels } from '../../../../support/fakes/switch.ts';
import { staleOperator, captureInterruptions } from '../../../../support/loop/interruptions.ts';
import { clusterOf, createCluster, editSpec, deleteCluster } from '../../../../support/loop/lifecycle.ts';
import { expectCompleteCluster, untilSettled, reconcileUntil } from '../../../../support/loop/loop-end.ts';
import { at, TestEnv, TestOperator } from '../../../../support/loop/loop.ts';
import { withOperations, operationOf, OperationControllerHarness } from '../../../../support/loop/operations.ts';
import { requestSwitch, sourceRef, readyStandbyTestEnv } from '../../../../support/loop/ready-standby.ts';
import { sampleOf } from '../../../../support/sampling.ts';
import { exampleSpec } from '../desired/example.ts';

const resultOf = async (ground: TestEnv, name = 'go') => (await operationOf(ground, name))?.status;
const phaseOf = async (ground: TestEnv) => (await statusIn(ground)).standby?.phase;
const selectorOf = async (ground: TestEnv) => (await ground.others.get(serviceKind, sourceRef)).spec?.selector;
const isEarly = async (ground: TestEnv) =>
  (await ground.others.get(serviceKind, sourceRef)).spec?.publishNotReadyAddresses;
const oldPods = async (ground: TestEnv) => (await ground.others.list(podKind, { labels: sourceLabels })).items;

const openGates = async (ground: TestEnv) =>
  (await memberPods(ground)).filter(({ status }) =>
    status?.conditions?.some((c) => c.type === inQuorumGate && c.status === 'True'),
  );

async function untilOver(ground: TestEnv, operator = new TestOperator(ground), name = 'go'): Promise<void> {
  const isOver = async () => (await resultOf(ground, name))?.result !== undefined;
  await reconcileUntil(ground, withOperations(operator, new OperationControllerHarness(ground)), isOver);
  await untilSettled(ground, operator);
}

/** No time passes. */
async function passUntil(ground: TestEnv, phase: string, operator = new TestOperator(ground)): Promise<void> {
  for (let count = 0; count < 5 && (await phaseOf(ground)) !== phase; count += 1) await operator.pass();
  expect(await phaseOf(ground)).toBe(phase);
}

async function endOf(ground: TestEnv, when: string) {
  const { isFenced, isPromoted, violations } = ground.feeders.switch;
  const { metadata, status } = await ground.cluster();
  return {
    when,
    phase: status?.standby?.phase,
    isFenced,
    isPromoted,
    violations,
    finalizers: metadata?.finalizers ?? [],
    selector: await selectorOf(ground),
    gates: (await openGates(ground)).length,
    oldPods: (await oldPods(ground)).length,
  };
}

async function expectTakenOver(ground: TestEnv, when = ''): Promise<void> {
  const selector = { [labels.name]: 'etcd', [labels.cluster]: 'shop', [labels.role]: 'voter' };
  const end = { isFenced: true, isPromoted: true, violations: [], finalizers: [], gates: 3, oldPods: 0 };
  expect(await endOf(ground, when)).toEqual({ ...end, when, phase: 'TakenOver', selector });
  const names = [...(await namesIn(ground, serviceKind)), ...(await namesIn(ground, secretKind))];
  expect(names.filter((name) => name.includes('feeder'))).toEqual([]);
  expect(await isEarly(ground)).toBeUndefined();
  await expectCompleteCluster(ground, 3, when);
}

async function expectTakenBack(ground: TestEnv, when = ''): Promise<void> {
  const end = { isFenced: false, isPromoted: false, violations: [], finalizers: [], gates: 0, oldPods: 2 };
  expect(await endOf(ground, when)).toEqual({ ...end, when, phase: 'Following', selector: sourceLabels });
}

test('one pass after the fence brings the clients to the members, and no pass waits', async () => {
  const ground = await readyStandbyTestEnv();
  expect((await statusIn(ground)).conditions).toContainEqual(
    expect.objectContaining({ type: 'ReadyToSwitch', status: 'True' }),
  );
  await requestSwitch(ground);
  const operator = new TestOperator(ground);
  await passUntil(ground, 'Fencing', operator);
  expect([ground.feeders.switch.isFenced, operator.nextMs]).toEqual([true, 0]);
  await operator.pass();
  expect(await selectorOf(ground)).toMatchObject({ [labels.cluster]: 'shop' });
  expect(await isEarly(ground)).toBe(true);
  expect(await openGates(ground)).toHaveLength(3);
  expect((await oldPods(ground)).map(({ metadata }) => metadata?.deletionGracePeriodSeconds)).toEqual([1, 1]);
  const { length } = operator.writes;
  await untilOver(ground, operator);
  await expectTakenOver(ground);
  expect(operator.writes.slice(length)).not.toContain('apply Pod/status');
  expect([await resultOf(ground), operator.errors]).toMatchObject([{ result: 'Succeeded' }, []]);
});

describe.each(['before', 'after'] as const)(
  'the operator is stopped %s any write, and another one continues',
  (when) => {
    test('the members take over', async () => {
      const whole = await readyStandbyTestEnv();
      await requestSwitch(whole);
      const { operator, left } = captureInterruptions(whole, when);
      await untilOver(whole, operator);
      for (const { ground, at: write } of sampleOf(left)) {
        await untilOver(ground);
        await expectTakenOver(ground, write);
      }
    }, 120_000);

    test('a switch that fails is taken back', async () => {
      const whole = await readyStandbyTestEnv();
      whole.feeders.switch.outcome = 'Failed';
      await requestSwitch(whole);
      const { operator, left } = captureInterruptions(whole, when);
      await untilOver(whole, operator);
      for (const { ground, at: write } of sampleOf(left)) {
        await untilOver(ground);
        await expectTakenBack(ground, write);
        expect(await resultOf(ground)).toMatchObject({
          result: 'Refused',
          message: expect.stringContaining('hashes differ'),
        });
      }
    }, 120_000);
  },
);

test('the feeder ends at any write, and the switch ends in one of its two ways', async () => {
  const whole = await readyStandbyTestEnv();
  await requestSwitch(whole);
  const { operator, left } = captureInterruptions(whole, 'before');
  await untilOver(whole, operator);
  for (const { ground, at: write } of sampleOf(left)) {
    for (const { metadata } of (await allIn(ground, podKind)).filter(isFeederPod))
      await deleteNamed(ground, podKind, metadata?.name ?? '');
    await untilOver(ground);
    await ((await resultOf(ground))?.result === 'Succeeded' ? expectTakenOver : expectTakenBack)(ground, write);
  }
}, 120_000);

async function fenced(outcome: 'Equal' | 'Fencing' = 'Equal'): Promise<TestEnv> {
  const ground = await readyStandbyTestEnv();
  ground.feeders.switch.outcome = outcome;
  await requestSwitch(ground);
  await passUntil(ground, 'Fencing');
  return ground;
}

test('a switch is taken back after 10 s, and another operation can try again', async () => {
  const ground = await fenced('Fencing');
  await untilOver(ground);
  await expectTakenBack(ground);
  expect((await resultOf(ground))?.message).toContain('within 10 s');
  ground.feeders.switch.outcome = 'Equal';
  await deleteNamed(ground, etcdOperations, 'go');
  await requestSwitch(ground);
  await untilOver(ground);
  await expectTakenOver(ground);
});

test('an operator with an old view does not promote what another one has taken back', async () => {
  const ground = await fenced();
  const looked = new TestEnv(ground);
  ground.now += 10_000;
  await passUntil(ground, 'TakingBack');
  await staleOperator(looked, ground);
  await untilOver(ground);
  await expectTakenBack(ground);
});

test('an old Pod that gets an owner during the fence is not deleted', async () => {
  const ground = await readyStandbyTestEnv();
  await requestSwitch(ground);
  const operator = new TestOperator(ground);
  await passUntil(ground, 'Fencing', operator);
  const { metadata } = await ground.others.get(serviceKind, sourceRef);
  const ownerReferences = [{ apiVersion: 'v1', kind: 'Service', name: 'old', uid: metadata?.uid ?? '' }];
  await ground.others.patch(podKind, { ...at, name: 'old-1' }, { metadata: { ownerReferences } });
  await passUntil(ground, 'TakingOver', operator);
  expect((await oldPods(ground)).map((pod) => pod.metadata?.deletionTimestamp !== undefined)).toEqual([true, false]);
});

test('size 0 stops no member while the takeover waits for them', async () => {
  const ground = await fenced();
  ground.feeders.switch.isSlow = true;
  await passUntil(ground, 'TakingOver');
  await editSpec(ground, { size: 0 });
  const operator = new TestOperator(ground);
  for (let count = 0; count < 3; count += 1) await operator.pass();
  expect(operator.writes).not.toContain('delete Pod');
});

test('no client is let in before the members have taken over', async () => {
  const ground = await fenced();
  ground.feeders.switch.isSlow = true;
  const operator = new TestOperator(ground);
  for (let count = 0; count < 4; count += 1) await operator.pass();
  expect(await endOf(ground, '')).toMatchObject({ phase: 'TakingOver', gates: 0, selector: sourceLabels, oldPods: 2 });
});

describe.each([
  ['a pause', (ground: TestEnv) => editSpec(ground, { paused: true }), 'Paused'],
  ['size 0', (ground: TestEnv) => editSpec(ground, { size: 0 }), 'Hibernated'],
  ['a deletion', (ground: TestEnv) => deleteCluster(ground, 'Background'), undefined],
  ['the deletion of the operation', (ground: TestEnv) => deleteNamed(ground, etcdOperations, 'go'), 'any'],
])('%s, while the feeder must be replaced', (_, interrupt, reason) => {
  async function interrupted(ground: TestEnv): Promise<void> {
    await deleteNamed(ground, podKind, 'shop-feeder-1');
    await interrupt(ground);
    await reconcileUntil(ground, new TestOperator(ground), async () => {
      const { plan, switch: note } = (await clusterOf(ground))?.status ?? {};
      return reason === 'any' ? note?.completionTime !== undefined : plan?.reason === reason;
    });
  }

  test('first takes the switch back', async () => {
    const ground = await fenced();
    await interrupted(ground);
    expect(ground.feeders.switch).toMatchObject({ isFenced: false, isPromoted: false, violations: [] });
  });

  test('first finishes a takeover', async () => {
    const ground = await fenced();
    ground.feeders.switch.isSlow = true;
    await passUntil(ground, 'TakingOver');
    ground.feeders.switch.isSlow = false;
    await interrupted(ground);
    expect(ground.feeders.switch).toMatchObject({ isFenced: true, isPromoted: true, violations: [] });
    expect([await oldPods(ground), await selectorOf(ground)]).toMatchObject([[], { [labels.cluster]: 'shop' }]);
  });
});

test('the switch stays open while the source answers, and names what was written there', async () => {
  const ground = await readyStandbyTestEnv();
  ground.feeders.switch.outside = ['192.0.2.7'];
  await requestSwitch(ground);
  const operator = new TestOperator(ground);
  const isStalled = async () =>
    (await resultOf(ground))?.message?.includes('192.0.2.7') === true && ground.feeders.switch.isPromoted;
  await reconcileUntil(ground, withOperations(operator, new OperationControllerHarness(ground)), isStalled);
  expect((await statusIn(ground)).plan).toMatchObject({ kind: 'Stalled', reason: 'SourceStillAnswers' });
  ground.feeders.source = { ...ground.feeders.source, revision: '103' };
  ground.feeders.switch.outside = [];
  await untilOver(ground, operator);
  await expectTakenOver(ground);
  expect((await resultOf(ground))?.message).toContain('101 to 103');
});

test('a cluster that is orphaned after the takeover, and created again without standby, deletes its feeder', async () => {
  const ground = await fenced();
  ground.feeders.switch.outside = ['192.0.2.7'];
  await untilReason(ground, new TestOperator(ground), 'SourceStillAnswers');
  await ground.others.patch(etcdClusters, at, { metadata: { finalizers: [] } });
  await deleteCluster(ground, 'Orphan');
  await createCluster(ground, {});
  await untilSettled(ground, new TestOperator(ground));
  const names = await Promise.all([podKind, serviceKind, secretKind].map((kind) => namesIn(ground, kind)));
  expect(names.flat().filter((name) => name.includes('feeder'))).toEqual([]);
  expect((await statusIn(ground)).standby).toBeUndefined();
});

test('a selector that Helm puts back is corrected, also by an operator that relies on its watches', async () => {
  const ground = await fenced();
  const operator = new TestOperator(ground, undefined, { hears: true });
  await untilOver(ground, operator);
  await operator.pass();
  await ground.others.patch(serviceKind, sourceRef, { spec: { selector: { ...sourceLabels, [labels.role]: null } } });
  // No watch reports this Service.
  await ground.hasChanged();
  await operator.pass();
  await expectTakenOver(ground);
});

test('one of our clusters must be paused, loses its Service, and says who has taken over', async () => {
  const ground = await readyStandbyTestEnv(async ({ others }) => {
    const {
      apiVersion = '',
      kind = '',
      metadata,
    } = await others.create(etcdClusters, { metadata: sourceRef, spec: exampleSpec() });
    const known = { metadata: {}, status: { clusterID: 'abc' } };
    await others.patch(etcdClusters, sourceRef, known, 'status');
    return { ownerReferences: [{ apiVersion, kind, name: 'old', uid: metadata?.uid ?? '' }] };
  });
  await requestSwitch(ground, 'early');
  await untilOver(ground, undefined, 'early');
  expect(await resultOf(ground, 'early')).toMatchObject({
    result: 'Refused',
    message: expect.stringContaining('paused=true'),
  });
  expect(ground.feeders.orders).not.toContain('Fence');
  await ground.others.patch(etcdClusters, sourceRef, { spec: { paused: true } });
  await requestSwitch(ground);
  await untilOver(ground);
  const { metadata } = await ground.others.get(etcdClusters, sourceRef);
  expect(metadata?.annotations?.[annotations.replacedBy]).toBe(`abc/${(await statusIn(ground)).clusterID ?? ''}/shop`);
  await deleteNamed(ground, etcdClusters, 'old');
  await ground.moves();
  await expectTakenOver(ground);
});
