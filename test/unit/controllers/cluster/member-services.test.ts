// The Service of a member is lost, refused, or has a name that another object took. The other members work on, and the status says why.
import { expect, test } from '@jest/globals';
import { KubeError } from '../../../../src/errors.ts';
import { podKind, serviceKind } from '../../../../src/kube/objects.ts';
import { untilSettled, reconcileUntil } from '../../../support/loop/loop-end.ts';
import { at, TestEnv, TestOperator, type WriteInterceptor } from '../../../support/loop/loop.ts';

async function settled(): Promise<{ ground: TestEnv; operator: TestOperator; member: string }> {
  const ground = new TestEnv();
  const operator = new TestOperator(ground);
  await ground.create(3);
  await untilSettled(ground, operator);
  const [first] = (await ground.others.list(podKind, {})).items;
  return { ground, operator, member: first?.metadata?.name ?? '' };
}

const addressOf = async (ground: TestEnv, name: string) =>
  (await ground.others.get(serviceKind, { ...at, name })).spec?.clusterIP;

const planOf = async (ground: TestEnv) => (await ground.cluster()).status?.plan;

test('a Service that was deleted by hand comes back with its address', async () => {
  const { ground, operator, member } = await settled();
  const before = await addressOf(ground, member);
  ground.others.remove(serviceKind, { ...at, name: member });
  await untilSettled(ground, operator);
  expect(before).toBeDefined();
  expect(await addressOf(ground, member)).toBe(before);
});

test('a Service that another client has changed is set right', async () => {
  const { ground, operator, member } = await settled();
  const selector = { app: 'theirs' };
  await ground.others.patch(serviceKind, { ...at, name: member }, { metadata: {}, spec: { selector } });
  await untilSettled(ground, operator);
  expect((await ground.others.get(serviceKind, { ...at, name: member })).spec?.selector).not.toHaveProperty('app');
});

test.each([
  { sessionAffinity: 'ClientIP', sessionAffinityConfig: { clientIP: { timeoutSeconds: 60 } } },
  { internalTrafficPolicy: 'Local' },
])('a Service with %j is set right', async (spec) => {
  const { ground, operator, member } = await settled();
  const name = { ...at, name: member };
  const before = (await ground.others.get(serviceKind, name)).spec;
  await ground.others.patch(serviceKind, name, { metadata: {}, spec });
  await untilSettled(ground, operator);
  expect((await ground.others.get(serviceKind, name)).spec).toEqual(before);
});

test('if another object takes the name of a Service, the status names the object', async () => {
  const { ground, operator, member } = await settled();
  const before = await addressOf(ground, member);
  ground.others.remove(serviceKind, { ...at, name: member });
  await ground.others.create(serviceKind, { metadata: { ...at, name: member }, spec: { clusterIP: 'None' } });
  await operator.pass();
  expect(await planOf(ground)).toMatchObject({ reason: 'NameTaken', message: expect.stringContaining(member) });
  ground.others.remove(serviceKind, { ...at, name: member });
  await untilSettled(ground, operator);
  expect(await addressOf(ground, member)).toBe(before);
});

/** As a quota on Services does. */
const fullQuota: WriteInterceptor = (write, go) =>
  write === 'create Service' ? Promise.reject(new KubeError('Forbidden', 'exceeded quota: services')) : go();

test('a quota on Services stops growth, until the size is lowered again', async () => {
  const { ground } = await settled();
  await ground.resize(5);
  const operator = new TestOperator(ground, fullQuota);
  await reconcileUntil(
    ground,
    operator,
    async () => (await planOf(ground))?.message.includes('exceeded quota') === true,
  );
  expect((await ground.cluster()).status).toMatchObject({ readyMembers: 3, size: 3 });
  // The Pods of the new members are ready to start by now.
  for (let passes = 0; passes < 10; passes += 1) {
    await operator.pass();
    await ground.moves();
  }
  const roles = (await ground.cluster()).status?.members?.map(({ role }) => role);
  expect(roles).toEqual(expect.arrayContaining(['joining', 'voter']));
  expect(roles).not.toContain('learner');
  await ground.resize(3);
  await untilSettled(ground, operator);
  expect((await ground.others.list(serviceKind, {})).items).toHaveLength(5);
});
