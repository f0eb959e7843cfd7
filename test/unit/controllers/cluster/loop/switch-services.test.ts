// The Services and Pods of the source before a switch: the whole loop against fakes.
import { expect, test } from '@jest/globals';
import { configMapKind, podKind, serviceKind } from '../../../../../src/kube/objects.ts';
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

async function withHeadlessService(): Promise<TestEnv> {
  const ground = await readyStandbyTestEnv();
  const spec = { clusterIP: 'None', selector: sourceLabels, ports: [{ port: 2379 }] };
  await ground.others.create(serviceKind, { metadata: { ...at, name: 'etcd' }, spec });
  return ground;
}

test('ReadyToSwitch names the users of Pod names, stays True, and searches again after a minute', async () => {
  const ground = await withHeadlessService();
  const operator = new TestOperator(ground);
  const named = async () => {
    await operator.pass();
    return (await readinessOf(ground))?.message.match(/(ConfigMap|Pod) \w+/g);
  };
  const containers = [{ name: 'app', image: 'app', env: [{ name: 'URL', value: 'http://etcd:2379' }] }];
  await ground.others.create(podKind, { metadata: { ...at, name: 'app' }, spec: { containers } });
  expect(await named()).toEqual(['Pod app']);
  for (const [name, text, labels] of [
    ['milvus', 'endpoints:\n- old-0.etcd.prod.svc.cluster.local', {}],
    ['scripts', 'old-0.etcd:2379', sourceLabels],
    ['others', 'etcd etcd:3.5 old:2379 my-etcd:2379 etcd.example.com old-0.etcd.test.svc', {}],
  ] as const)
    await ground.others.create(configMapKind, { metadata: { ...at, name, labels }, data: { text } });
  expect(await named()).toEqual(['Pod app']);
  ground.now += 60_000;
  expect(await named()).toEqual(['ConfigMap milvus', 'Pod app']);
  expect((await readinessOf(ground))?.status).toBe('True');
});

test('ReadyToSwitch names what only the old certificate has, except the names of Pods, and stays True', async () => {
  const ground = await withHeadlessService();
  const outside = ['etcd.example.com', '192.0.2.1'];
  const missingNames = [...outside, '*.etcd.prod.svc', 'old-1.etcd', '10.9.0.0'];
  ground.feeders.source = { ...ground.feeders.source, missingNames };
  await new TestOperator(ground).pass();
  const { status, message = '' } = (await readinessOf(ground)) ?? {};
  expect([status, missingNames.filter((name) => message.includes(name))]).toEqual(['True', outside]);
});

test('ReadyToSwitch names an old Pod with a preStop hook', async () => {
  const ground = await readyStandbyTestEnv();
  const ref = { ...at, name: 'hooked' };
  const containers = [{ name: 'etcd', image: 'etcd', lifecycle: { preStop: { exec: { command: ['leave'] } } } }];
  await ground.others.create(podKind, { metadata: { ...ref, labels: sourceLabels }, spec: { containers } });
  const running = { metadata: {}, status: { phase: 'Running', podIP: '10.9.0.2' } };
  await ground.others.patch(podKind, ref, running, 'status');
  await new TestOperator(ground).pass();
  expect(await readinessOf(ground)).toMatchObject({
    status: 'True',
    message: expect.stringContaining('hook of hooked'),
  });
});
