// Additions to the Pods, and a change between simple tokens and JWT: the whole loop against fakes.
import { expect, test } from '@jest/globals';
import { reservedPathPattern, reservedVariablePattern } from '../../../../../../src/crd/helpers/pod-additions.ts';
import { podKind } from '../../../../../../src/kube/objects.ts';
import { createSettled, editSpec, isSettled, listAll, createCluster } from '../../../../../support/loop/lifecycle.ts';
import { reconcileUntil } from '../../../../../support/loop/loop-end.ts';
import { at, TestEnv, TestOperator } from '../../../../../support/loop/loop.ts';
import { loopSpec } from '../../desired/example.ts';

const jwt = {
  etcd: { ...loopSpec().etcd, extraArgs: { 'auth-token': 'jwt,priv-key=/etc/jwt/key,sign-method=RS256' } },
  pod: {
    env: [{ name: 'GOGC', value: '50' }],
    volumes: [{ name: 'data', secret: { secretName: 'jwt' } }],
    volumeMounts: [{ name: 'data', mountPath: '/etc/jwt' }],
  },
};

/** For each Pod: whether it has JWT, and whether it has the key. */
const typesOf = async (env: TestEnv) =>
  (await listAll(env, podKind)).flatMap(({ spec }) =>
    [/auth-token=jwt/, /user-data/].map((part) => part.test(JSON.stringify(spec))),
  );

test('additions follow what the operator sets, and all of that is reserved', async () => {
  const env = new TestEnv();
  await createSettled(env, { size: 1, ...jwt });
  const [{ spec } = {}] = await listAll(env, podKind);
  const { env: variables = [], volumeMounts = [] } = { ...spec?.containers[0] };
  expect(variables.filter(({ name }) => !new RegExp(reservedVariablePattern).test(name))).toEqual([
    ...jwt.pod.env,
    { name: 'NO_PROXY', value: '*' },
    { name: 'no_proxy', value: '*' },
  ]);
  expect(volumeMounts.filter(({ mountPath }) => !new RegExp(reservedPathPattern).test(mountPath))).toEqual([
    { name: 'user-data', mountPath: '/etc/jwt' },
  ]);
  expect(spec?.volumes?.map(({ name }) => name)).toEqual([
    'data',
    'peer-tls',
    'server-tls',
    'client-tls',
    'authorities',
    'user-data',
    'created-in-namespace',
  ]);
});

test.each([
  { from: {}, to: jwt, hadJWT: false },
  { from: jwt, to: { etcd: { extraArgs: null }, pod: null }, hadJWT: true },
])(
  'the type of token changes only by a hibernation, also if a Pod is lost: JWT $hadJWT',
  async ({ from, to, hadJWT }) => {
    const env = new TestEnv();
    await createSettled(env, { size: 3, ...from });
    const operator = new TestOperator(env);
    const neverMixedUntil = (isDone: () => Promise<boolean>) =>
      reconcileUntil(env, operator, async () => {
        expect(new Set(await typesOf(env)).size).toBeLessThan(2);
        return isDone();
      });
    await editSpec(env, to);
    const [{ metadata: { name = '', uid = '' } = {} } = {}] = await listAll(env, podKind);
    await env.others.delete(podKind, { ...at, name }, uid);
    const end = env.now + 60_000;
    await neverMixedUntil(async () => env.now > end);
    expect((await env.cluster()).status).toMatchObject({ readyMembers: 3, plan: { reason: 'InvalidSpec' } });
    expect(await typesOf(env)).toEqual(Array(6).fill(hadJWT));
    await env.resize(0);
    await operator.pass();
    await env.resize(3);
    await neverMixedUntil(() => isSettled(env));
    expect(await typesOf(env)).toEqual(Array(6).fill(!hadJWT));
  },
);

test('an only member that restarts changes its type at once', async () => {
  const env = new TestEnv();
  await createSettled(env, { size: 1, rollout: { ...loopSpec().rollout, onlyMember: 'Restart' } });
  await editSpec(env, jwt);
  await reconcileUntil(env, new TestOperator(env), () => isSettled(env));
  expect(await typesOf(env)).toEqual([true, true]);
});

test('a variable cannot stand for the type', async () => {
  const env = new TestEnv();
  await createCluster(env, { etcd: { ...jwt.etcd, extraArgs: { 'auth-token': '$(TOKEN)' } } });
  const operator = new TestOperator(env);
  await reconcileUntil(env, operator, async () => (await env.cluster()).status?.plan?.kind === 'Stalled');
  expect((await env.cluster()).status?.plan?.message).toContain('not with a variable');
});

test('if no member starts with the new type, the earlier spec brings them back', async () => {
  const env = new TestEnv();
  await createSettled(env, { size: 3 });
  const operator = new TestOperator(env);
  const names = (await listAll(env, podKind)).map(({ metadata }) => metadata?.name ?? '');
  await editSpec(env, { size: 0, ...jwt });
  await reconcileUntil(env, operator, async () => (await typesOf(env)).length === 0);
  for (const name of names) env.kubelet.break(name, { reason: 'ContainerCreating', message: 'no Secret jwt' });
  await env.resize(3);
  await reconcileUntil(env, operator, async () => (await typesOf(env)).length === 6);
  await editSpec(env, { etcd: { extraArgs: null }, pod: null });
  await reconcileUntil(env, operator, async () => !(await typesOf(env)).includes(true));
  expect((await env.cluster()).status?.plan?.reason).not.toBe('InvalidSpec');
});
