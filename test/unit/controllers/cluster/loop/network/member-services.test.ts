// The Service of a member is lost, refused, or has a name that another object took. The other members work on, and the
// status says why.
import { expect, test } from '@jest/globals';
import { KubeError } from '../../../../../../src/errors.ts';
import { podKind, serviceKind } from '../../../../../../src/kube/objects.ts';
import { untilSettled, reconcileUntil } from '../../../../../support/loop/loop-end.ts';
import { at, TestEnv, TestOperator, type WriteInterceptor } from '../../../../../support/loop/loop.ts';

async function settled(): Promise<{ env: TestEnv; operator: TestOperator; member: string }> {
  const env = new TestEnv();
  const operator = new TestOperator(env);
  await env.create(3);
  await untilSettled(env, operator);
  const [first] = (await env.others.list(podKind, {})).items;
  return { env, operator, member: first?.metadata?.name ?? '' };
}

const addressOf = async (env: TestEnv, name: string) =>
  (await env.others.get(serviceKind, { ...at, name })).spec?.clusterIP;

const planOf = async (env: TestEnv) => (await env.cluster()).status?.plan;

test('a Service that was deleted by hand comes back with its address', async () => {
  const { env, operator, member } = await settled();
  const before = await addressOf(env, member);
  env.others.remove(serviceKind, { ...at, name: member });
  await untilSettled(env, operator);
  expect(before).toBeDefined();
  expect(await addressOf(env, member)).toBe(before);
});

test('a Service that another client has changed is set right', async () => {
  const { env, operator, member } = await settled();
  const selector = { app: 'theirs' };
  await env.others.patch(serviceKind, { ...at, name: member }, { metadata: {}, spec: { selector } });
  await untilSettled(env, operator);
  expect((await env.others.get(serviceKind, { ...at, name: member })).spec?.selector).not.toHaveProperty('app');
});

test.each([
  { sessionAffinity: 'ClientIP', sessionAffinityConfig: { clientIP: { timeoutSeconds: 60 } } },
  { internalTrafficPolicy: 'Local' },
])('a Service with %j is set right', async (spec) => {
  const { env, operator, member } = await settled();
  const name = { ...at, name: member };
  const before = (await env.others.get(serviceKind, name)).spec;
  await env.others.patch(serviceKind, name, { metadata: {}, spec });
  await untilSettled(env, operator);
  expect((await env.others.get(serviceKind, name)).spec).toEqual(before);
});

test('if another object takes the name of a Service, the status names the object', async () => {
  const { env, operator, member } = await settled();
  const before = await addressOf(env, member);
  env.others.remove(serviceKind, { ...at, name: member });
  await env.others.create(serviceKind, { metadata: { ...at, name: member }, spec: { clusterIP: 'None' } });
  await operator.pass();
  expect(await planOf(env)).toMatchObject({ reason: 'NameTaken', message: expect.stringContaining(member) });
  env.others.remove(serviceKind, { ...at, name: member });
  await untilSettled(env, operator);
  expect(await addressOf(env, member)).toBe(before);
});

/** As a quota on Services does. */
const fullQuota: WriteInterceptor = (write, go) =>
  write === 'create Service' ? Promise.reject(new KubeError('Forbidden', 'exceeded quota: services')) : go();

test('a quota on Services stops growth, until the size is lowered again', async () => {
  const { env } = await settled();
  await env.resize(5);
  const operator = new TestOperator(env, fullQuota);
  await reconcileUntil(env, operator, async () => (await planOf(env))?.message.includes('exceeded quota') === true);
  expect((await env.cluster()).status).toMatchObject({ readyMembers: 3, size: 3 });
  // The Pods of the new members are ready to start by now.
  for (let passes = 0; passes < 10; passes += 1) {
    await operator.pass();
    await env.moves();
  }
  const roles = (await env.cluster()).status?.members?.map(({ role }) => role);
  expect(roles).toEqual(expect.arrayContaining(['joining', 'voter']));
  expect(roles).not.toContain('learner');
  await env.resize(3);
  await untilSettled(env, operator);
  expect((await env.others.list(serviceKind, {})).items).toHaveLength(5);
});
