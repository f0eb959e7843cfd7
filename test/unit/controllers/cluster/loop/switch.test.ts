// The EtcdOperation Switch: the whole loop against fakes, with an operator that is stopped at any write.
import { describe, expect, test } from '@jest/globals';
import { etcdClusters, etcdOperations } from '../../../../../src/crd/kinds.ts';
import { annotations, inQuorumGate, labels } from '../../../../../src/crd/labels.ts';
import { pods, secrets, services } from '../../../../../src/kube/objects.ts';
import { allIn, deleteNamed, memberPods, namesIn, statusIn } from '../../../../support/loop/copies.ts';
import { isFeederPod } from '../../../../support/fakes/feeder.ts';
import { oldLabels } from '../../../../support/fakes/switch.ts';
import { heldSince, leaving } from '../../../../support/loop/left.ts';
import { clusterOf, edit, remove } from '../../../../support/loop/lifecycle.ts';
import { expectWhole, untilSettled, untilTrue } from '../../../../support/loop/loop-end.ts';
import { at, Ground, Operator } from '../../../../support/loop/loop.ts';
import { both, operationOf, Operations } from '../../../../support/loop/operations.ts';
import { askSwitch, old, ready } from '../../../../support/loop/ready-copy.ts';
import { shareOf } from '../../../../support/share.ts';
import { exampleSpec } from '../desired/example.ts';

const resultOf = async (ground: Ground, name = 'go') => (await operationOf(ground, name))?.status;
const phaseOf = async (ground: Ground) => (await statusIn(ground)).standby?.phase;
const selectorOf = async (ground: Ground) => (await ground.others.get(services, old)).spec?.selector;
const isEarly = async (ground: Ground) => (await ground.others.get(services, old)).spec?.publishNotReadyAddresses;
const oldPods = async (ground: Ground) => (await ground.others.list(pods, { labels: oldLabels })).items;

const openGates = async (ground: Ground) =>
  (await memberPods(ground)).filter(({ status }) =>
    status?.conditions?.some((c) => c.type === inQuorumGate && c.status === 'True'),
  );

async function untilOver(ground: Ground, operator = new Operator(ground), name = 'go'): Promise<void> {
  const isOver = async () => (await resultOf(ground, name))?.result !== undefined;
  await untilTrue(ground, both(operator, new Operations(ground)), isOver);
  await untilSettled(ground, operator);
}

/** No time passes. */
async function passUntil(ground: Ground, phase: string, operator = new Operator(ground)): Promise<void> {
  for (let count = 0; count < 5 && (await phaseOf(ground)) !== phase; count += 1) await operator.pass();
  expect(await phaseOf(ground)).toBe(phase);
}

async function endOf(ground: Ground, when: string) {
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

async function expectTakenOver(ground: Ground, when = ''): Promise<void> {
  const selector = { [labels.name]: 'etcd', [labels.cluster]: 'shop', [labels.role]: 'voter' };
  const end = { isFenced: true, isPromoted: true, violations: [], finalizers: [], gates: 3, oldPods: 0 };
  expect(await endOf(ground, when)).toEqual({ ...end, when, phase: 'TakenOver', selector });
  const names = [...(await namesIn(ground, services)), ...(await namesIn(ground, secrets))];
  expect(names.filter((name) => name.includes('feeder'))).toEqual([]);
  expect(await isEarly(ground)).toBeUndefined();
  await expectWhole(ground, 3, when);
}

async function expectTakenBack(ground: Ground, when = ''): Promise<void> {
  const end = { isFenced: false, isPromoted: false, violations: [], finalizers: [], gates: 0, oldPods: 2 };
  expect(await endOf(ground, when)).toEqual({ ...end, when, phase: 'Following', selector: oldLabels });
}

test('one pass after the fence brings the clients to the members, and no pass waits', async () => {
  const ground = await ready();
  expect((await statusIn(ground)).conditions).toContainEqual(
    expect.objectContaining({ type: 'ReadyToSwitch', status: 'True' }),
  );
  await askSwitch(ground);
  const operator = new Operator(ground);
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
      const whole = await ready();
      await askSwitch(whole);
      const { operator, left } = leaving(whole, when);
      await untilOver(whole, operator);
      for (const { ground, at: write } of shareOf(left)) {
        await untilOver(ground);
        await expectTakenOver(ground, write);
      }
    }, 120_000);

    test('a switch that fails is taken back', async () => {
      const whole = await ready();
      whole.feeders.switch.outcome = 'Failed';
      await askSwitch(whole);
      const { operator, left } = leaving(whole, when);
      await untilOver(whole, operator);
      for (const { ground, at: write } of shareOf(left)) {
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
  const whole = await ready();
  await askSwitch(whole);
  const { operator, left } = leaving(whole, 'before');
  await untilOver(whole, operator);
  for (const { ground, at: write } of shareOf(left)) {
    for (const { metadata } of (await allIn(ground, pods)).filter(isFeederPod))
      await deleteNamed(ground, pods, metadata?.name ?? '');
    await untilOver(ground);
    await ((await resultOf(ground))?.result === 'Succeeded' ? expectTakenOver : expectTakenBack)(ground, write);
  }
}, 120_000);

async function fenced(outcome: 'Equal' | 'Fencing' = 'Equal'): Promise<Ground> {
  const ground = await ready();
  ground.feeders.switch.outcome = outcome;
  await askSwitch(ground);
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
  await askSwitch(ground);
  await untilOver(ground);
  await expectTakenOver(ground);
});

test('an operator with an old view does not promote what another one has taken back', async () => {
  const ground = await fenced();
  const looked = new Ground(ground);
  ground.now += 10_000;
  await passUntil(ground, 'TakingBack');
  await heldSince(looked, ground);
  await untilOver(ground);
  await expectTakenBack(ground);
});

test('an old Pod that gets an owner during the fence is not deleted', async () => {
  const ground = await ready();
  await askSwitch(ground);
  const operator = new Operator(ground);
  await passUntil(ground, 'Fencing', operator);
  const { metadata } = await ground.others.get(services, old);
  const ownerReferences = [{ apiVersion: 'v1', kind: 'Service', name: 'old', uid: metadata?.uid ?? '' }];
  await ground.others.patch(pods, { ...at, name: 'old-1' }, { metadata: { ownerReferences } });
  await passUntil(ground, 'TakingOver', operator);
  expect((await oldPods(ground)).map((pod) => pod.metadata?.deletionTimestamp !== undefined)).toEqual([true, false]);
});

test('size 0 stops no member while the takeover waits for them', async () => {
  const ground = await fenced();
  ground.feeders.switch.isSlow = true;
  await passUntil(ground, 'TakingOver');
  await edit(ground, { size: 0 });
  const operator = new Operator(ground);
  for (let count = 0; count < 3; count += 1) await operator.pass();
  expect(operator.writes).not.toContain('delete Pod');
});

test('no client is let in before the members have taken over', async () => {
  const ground = await fenced();
  ground.feeders.switch.isSlow = true;
  const operator = new Operator(ground);
  for (let count = 0; count < 4; count += 1) await operator.pass();
  expect(await endOf(ground, '')).toMatchObject({ phase: 'TakingOver', gates: 0, selector: oldLabels, oldPods: 2 });
});

describe.each([
  ['a pause', (ground: Ground) => edit(ground, { paused: true }), 'Paused'],
  ['size 0', (ground: Ground) => edit(ground, { size: 0 }), 'Hibernated'],
  ['a deletion', (ground: Ground) => remove(ground, 'Background'), undefined],
  ['the deletion of the operation', (ground: Ground) => deleteNamed(ground, etcdOperations, 'go'), 'any'],
])('%s, while the feeder must be replaced', (_, interrupt, reason) => {
  async function interrupted(ground: Ground): Promise<void> {
    await deleteNamed(ground, pods, 'shop-feeder-1');
    await interrupt(ground);
    await untilTrue(ground, new Operator(ground), async () => {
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
  const ground = await ready();
  ground.feeders.switch.outside = ['192.0.2.7'];
  await askSwitch(ground);
  const operator = new Operator(ground);
  const isStalled = async () =>
    (await resultOf(ground))?.message?.includes('192.0.2.7') === true && ground.feeders.switch.isPromoted;
  await untilTrue(ground, both(operator, new Operations(ground)), isStalled);
  expect((await statusIn(ground)).plan).toMatchObject({ kind: 'Stalled', reason: 'SourceStillAnswers' });
  ground.feeders.source = { ...ground.feeders.source, revision: '103' };
  ground.feeders.switch.outside = [];
  await untilOver(ground, operator);
  await expectTakenOver(ground);
  expect((await resultOf(ground))?.message).toContain('101 to 103');
});

test('a selector that Helm puts back is corrected, also by an operator that relies on its watches', async () => {
  const ground = await fenced();
  const operator = new Operator(ground, undefined, { hears: true });
  await untilOver(ground, operator);
  await operator.pass();
  await ground.others.patch(services, old, { spec: { selector: { ...oldLabels, [labels.role]: null } } });
  // No watch reports this Service.
  await ground.hasChanged();
  await operator.pass();
  await expectTakenOver(ground);
});

test('one of our clusters must be paused, loses its Service, and says who has taken over', async () => {
  const ground = await ready(async ({ others }) => {
    const {
      apiVersion = '',
      kind = '',
      metadata,
    } = await others.create(etcdClusters, { metadata: old, spec: exampleSpec() });
    const known = { metadata: {}, status: { clusterID: 'abc' } };
    await others.patch(etcdClusters, old, known, 'status');
    return { ownerReferences: [{ apiVersion, kind, name: 'old', uid: metadata?.uid ?? '' }] };
  });
  await askSwitch(ground, 'early');
  await untilOver(ground, undefined, 'early');
  expect(await resultOf(ground, 'early')).toMatchObject({
    result: 'Refused',
    message: expect.stringContaining('paused=true'),
  });
  expect(ground.feeders.orders).not.toContain('Fence');
  await ground.others.patch(etcdClusters, old, { spec: { paused: true } });
  await askSwitch(ground);
  await untilOver(ground);
  const { metadata } = await ground.others.get(etcdClusters, old);
  expect(metadata?.annotations?.[annotations.replacedBy]).toBe(`abc/${(await statusIn(ground)).clusterID ?? ''}/shop`);
  await deleteNamed(ground, etcdClusters, 'old');
  await ground.moves();
  await expectTakenOver(ground);
});
