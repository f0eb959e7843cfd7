// The Services and Pods of the source before a switch: the whole loop against fakes.
import { expect, test } from '@jest/globals';
import { podKind, serviceKind } from '../../../../../src/kube/objects.ts';
import { runReconciles, standbySpec, statusIn, untilReason } from '../../../../support/loop/standbys.ts';
import { sourceLabels } from '../../../../support/fakes/switch.ts';
import { editSpec } from '../../../../support/loop/lifecycle.ts';
import { at, TestOperator, type TestEnv } from '../../../../support/loop/loop.ts';
import { operationOf, OperationControllerHarness } from '../../../../support/loop/operations.ts';
import { requestSwitch, readyStandbyTestEnv } from '../../../../support/loop/ready-standby.ts';

const readinessOf = async (ground: TestEnv) =>
  (await statusIn(ground)).conditions?.find(({ type }) => type === 'ReadyToSwitch');

test.each([
  ['patch', 'Service'],
  ['delete', 'Pod'],
] as const)('a refusal to %s an old %s stops the switch before the fence', async (verb, kind) => {
  const ground = await readyStandbyTestEnv();
  ground.kube.forbid(verb, kind);
  await requestSwitch(ground);
  const operator = new TestOperator(ground);
  for (let count = 0; count < 4; count += 1) await operator.pass();
  const { standby, plan } = await statusIn(ground);
  expect([ground.feeders.switch.isFenced, standby?.phase]).toEqual([false, 'Following']);
  expect(plan?.message).toContain(`${verb} ${kind} prod/old`);
  await new OperationControllerHarness(ground).pass();
  expect((await operationOf(ground, 'go'))?.status?.conditions?.[0]?.message).toContain(`${verb} ${kind} prod/old`);
  expect(await readinessOf(ground)).toMatchObject({ status: 'False', reason: 'DryRunFailed' });
  ground.kube.permit();
  await untilReason(ground, operator, 'Fencing');
});

test('ReadyToSwitch names a Service for clients that would stay with the old Pods', async () => {
  const ground = await readyStandbyTestEnv();
  for (const [name, port] of Object.entries({ forgotten: 2379, peers: 2380 }))
    await ground.others.create(serviceKind, {
      metadata: { ...at, name },
      spec: { selector: sourceLabels, ports: [{ port }] },
    });
  await new TestOperator(ground).pass();
  const { message } = (await readinessOf(ground)) ?? {};
  expect(message?.match(/Service \w+/g)).toEqual(['Service forgotten']);
});

test('a Service that is added after the takeover moves only if it selects no Pods of others', async () => {
  const ground = await readyStandbyTestEnv();
  const operator = new TestOperator(ground);
  await requestSwitch(ground);
  await untilReason(ground, operator, 'Settled');
  const labels = { app: 'other' };
  ground.kubelet.break('other');
  await ground.others.create(podKind, {
    metadata: { ...at, name: 'other', labels },
    spec: { nodeName: 'elsewhere', containers: [{ name: 'etcd', image: 'etcd' }] },
  });
  for (const [name, selector] of Object.entries({ forgotten: sourceLabels, other: labels }))
    await ground.others.create(serviceKind, { metadata: { ...at, name }, spec: { selector, ports: [{ port: 2379 }] } });
  await editSpec(ground, { standby: { ...standbySpec, services: ['old', 'forgotten', 'other'] } });
  await runReconciles(ground, operator, 3);
  const selectorOf = async (name: string) => (await ground.others.get(serviceKind, { ...at, name })).spec?.selector;
  expect([await selectorOf('forgotten'), await selectorOf('other')]).toEqual([await selectorOf('old'), labels]);
  expect((await statusIn(ground)).plan?.also).toContainEqual(expect.objectContaining({ reason: 'ServiceNotMoved' }));
});
