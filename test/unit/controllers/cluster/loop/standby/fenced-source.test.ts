// One of our clusters is the source of a switch: the loop against fakes. The alarm CORRUPT with the role is a fence,
// and without it corruption.
import { expect, test } from '@jest/globals';
import { etcdClusters } from '../../../../../../src/crd/kinds.ts';
import { annotations } from '../../../../../../src/crd/labels.ts';
import { EtcdError } from '../../../../../../src/errors.ts';
import { fenceRolePrefix } from '../../../../../../src/etcd/auth.ts';
import { podKind } from '../../../../../../src/kube/objects.ts';
import { listAll, editSpec, createSettled } from '../../../../../support/loop/lifecycle.ts';
import { at, TestEnv, TestOperator } from '../../../../../support/loop/loop.ts';

async function source(has: { role: boolean; alarm: boolean; names?: bigint }): Promise<TestEnv> {
  const env = new TestEnv();
  await createSettled(env, { size: 3 });
  const [host = ''] = env.etcd.truth().serving;
  const role = { kind: 'Role', role: `${fenceRolePrefix}beef` } as const;
  if (has.role) await env.etcd.changeAuthentication({ host, serverName: host }, role, true);
  if (has.alarm) env.etcd.raiseAlarm(host, { type: 'CORRUPT', memberID: has.names ?? 0xbeefn });
  return env;
}

async function afterAWhile(env: TestEnv, operator = new TestOperator(env)) {
  for (let passes = 0; passes < 12; passes += 1) {
    await env.moves();
    await operator.pass();
  }
  const { plan, alarms, conditions } = (await env.cluster()).status ?? {};
  const available = conditions?.find(({ type }) => type === 'Available')?.reason;
  return {
    reason: plan?.reason,
    message: plan?.message,
    alarms,
    available,
    pods: (await listAll(env, podKind)).length,
  };
}

const fence = { role: true, alarm: true };

test.each([false, true])('the operator never ends a fence, and says who takes over (paused: %s)', async (paused) => {
  const env = await source(fence);
  await editSpec(env, { paused });
  const message = expect.stringContaining('beef');
  const said = { reason: 'Replaced', message, alarms: ['CORRUPT (beef)'], available: 'Replaced' };
  expect(await afterAWhile(env)).toMatchObject(said);
});

test.each([
  ['the alarm alone is corruption, and ends where all members have the same data', { role: false, alarm: true }],
  ['an alarm that names another ID than the role is corruption', { role: true, alarm: true, names: 7n }],
  ['the role alone stops nothing', { role: true, alarm: false }],
])('%s', async (_, has) => {
  expect(await afterAWhile(await source(has))).toMatchObject({ reason: 'Settled', alarms: undefined });
});

test('the alarm stays while etcd does not list its roles', async () => {
  const env = await source(fence);
  Object.assign(env.etcd, { authentication: () => Promise.reject(new EtcdError('Unavailable', 'no answer')) });
  expect(await afterAWhile(env)).toMatchObject({ reason: 'ComparingData', alarms: ['CORRUPT (beef)'] });
});

test('size 0 stops the members of a fenced cluster, and leaves the fence', async () => {
  const env = await source(fence);
  const operator = new TestOperator(env);
  await editSpec(env, { size: 0 });
  expect(await afterAWhile(env, operator)).toMatchObject({ pods: 0 });
  expect(operator.writes).not.toContain('disarm');
});

test.each([
  ['starts no member again', (id: string) => id, { reason: 'Replaced', pods: 0 }],
  ['counts only for the data that it names', () => 'abc', { pods: 3 }],
])('the annotation of a takeover %s', async (_, idOf, said) => {
  const env = await source({ role: false, alarm: false });
  const note = `${idOf((await env.cluster()).status?.clusterID ?? '')}/beef/next`;
  await env.others.patch(etcdClusters, at, { metadata: { annotations: { [annotations.replacedBy]: note } } });
  await env.deletePods();
  expect(await afterAWhile(env)).toMatchObject(said);
});
