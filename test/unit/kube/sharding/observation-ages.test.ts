// The Lease of a namespace says when its clusters were last observed, and costs no request for that.
import { expect, test } from '@jest/globals';
import { KubeError } from '../../../../src/errors.ts';
import { leaseKind } from '../../../../src/kube/objects.ts';
import { NamespaceLeases, namespaceLeaseName } from '../../../../src/kube/sharding/namespace-leases.ts';
import { observationAgesOf, observationAnnotations } from '../../../../src/kube/sharding/observation-ages.ts';
import { unsharded } from '../../../../src/kube/sharding/owned-shards.ts';
import { FakeClock } from '../../../support/fakes/clock.ts';
import { FakeKube } from '../../../support/fakes/kube.ts';
import { untilSettled } from '../../../support/loop/loop-end.ts';
import { TestEnv, TestOperator } from '../../../support/loop/loop.ts';

test('a renewal publishes the ages, and one by an older operator voids them', async () => {
  const clock = new FakeClock();
  const kube = new FakeKube();
  const leases = new NamespaceLeases({
    kube,
    clock,
    namespaces: ['prod'],
    shards: unsharded,
    installation: 'home/operator',
    onOther: () => undefined,
    observationAges: (namespace) => new Map([[`in-${namespace}`, 2_100]]),
    now: () => new Date(clock.now()),
  });
  await leases.holds('prod');
  await clock.advance(30_000);
  await leases.holds('prod');
  const lease = await kube.get(leaseKind, { namespace: 'prod', name: namespaceLeaseName });
  expect([...observationAgesOf(lease)]).toEqual([['in-prod', 3_000]]);
  expect(observationAgesOf({ ...lease, spec: { renewTime: '2030-01-01T00:00:00.000000Z' } }).size).toBe(0);
});

test.each(['', 'T', 'T {', 'T [1]', 'T null', 'T {"a":"1","b":-1,"c":1e99}'])(
  'the edited annotation %j has no ages',
  (text) => {
    const [name = ''] = Object.keys(observationAnnotations(new Map(), 'T'));
    expect(observationAgesOf({ metadata: { annotations: { [name]: text } }, spec: { renewTime: 'T' } }).size).toBe(0);
  },
);

test('an observation counts only if the status has its result', async () => {
  const env = new TestEnv();
  let isDown = false;
  const operator = new TestOperator(env, (_, go) => (isDown ? Promise.reject(new KubeError('Timeout', 'late')) : go()));
  const age = () => operator.memory.observationAges('prod', { now: () => env.now }).get('shop');
  await env.create(3);
  await untilSettled(env, operator);
  await operator.pass();
  expect(age()).toBe(0);
  isDown = true;
  await env.resize(5);
  env.now += 40_000;
  await operator.pass();
  expect(age()).toBe(40_000);
  isDown = false;
  await operator.pass();
  expect(age()).toBe(0);
});
