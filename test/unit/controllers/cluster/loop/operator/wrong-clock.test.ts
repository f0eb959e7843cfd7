// The clock of the operator is behind that of the API server, which gives each EtcdOperation its time. No work is done
// twice for that. And after a clock that was ahead, nothing waits until its times have come.
import { describe, expect, test } from '@jest/globals';
import { etcdClusters } from '../../../../../../src/crd/kinds.ts';
import { CertificateControllerHarness, tlsSpec, withCertificates } from '../../../../../support/loop/certificates.ts';
import { createSettled } from '../../../../../support/loop/lifecycle.ts';
import { untilSettled, reconcileUntil } from '../../../../../support/loop/loop-end.ts';
import { at, TestEnv, TestOperator } from '../../../../../support/loop/loop.ts';
import {
  createOperation,
  hasOperationSucceeded,
  OperationControllerHarness,
} from '../../../../../support/loop/operations.ts';
import { SteppingClock } from '../../../../../support/loop/stepping-clock.ts';
import { loopSpec } from '../../desired/example.ts';

test.each([3_000, 60_000])('each member defragments once, with a clock %i ms behind', async (behind) => {
  const env = new TestEnv();
  await createSettled(env, { size: 3 });
  await createOperation(env, 'now', { type: 'Defragment' });
  env.now -= behind;
  const operator = new TestOperator(env);
  const operations = new OperationControllerHarness(env);
  const both = { isStopped: false, pass: () => operator.pass().then(() => operations.pass()) };
  await reconcileUntil(env, both, () => hasOperationSucceeded(env, 'now'));
  expect(operator.writes.filter((write) => write === 'defragment')).toHaveLength(3);
});

test('each CA changes once', async () => {
  const env = new TestEnv();
  const spec = loopSpec({ size: 1, tls: tlsSpec('Require', 'Require') });
  await env.others.create(etcdClusters, { metadata: { ...at }, spec });
  const operator = new TestOperator(env);
  const certificates = new CertificateControllerHarness(env);
  const operations = new OperationControllerHarness(env);
  const both = withCertificates(operator, certificates);
  await untilSettled(env, both);
  env.now += 60_000;
  certificates.events.length = 0;
  await createOperation(env, 'now', { type: 'RotateCertificates' });
  env.now -= 1_500;
  for (let pass = 0; pass < 400 && !(await hasOperationSucceeded(env, 'now')); pass += 1) {
    await both.pass();
    await operations.pass();
    await env.moves();
    env.now += 20_000;
  }
  expect(await hasOperationSucceeded(env, 'now')).toBe(true);
  const created = certificates.events.filter(({ message }) => /created.*CA/.test(message));
  expect(created).toHaveLength(2);
});

test('after the clock has gone back by weeks, no wait in the status begins in the future', async () => {
  const env = new TestEnv();
  await createSettled(env, { size: 3 });
  env.now -= 45 * 24 * 3_600_000;
  const clock = new SteppingClock(env);
  const operator = new TestOperator(env, undefined, { clock });
  clock.errorMs = 45 * 24 * 3_600_000;
  await operator.pass();
  clock.errorMs = 0;
  await untilSettled(env, operator);
  await operator.pass();
  const { plan, conditions, members } = (await env.cluster()).status ?? {};
  const times = JSON.stringify([plan, conditions, members]).matchAll(/"(?:since|lastTransition)Time":"(.*?)"/g);
  expect(Math.max(...[...times].map(([, time = '']) => Date.parse(time)))).toBeLessThanOrEqual(env.now);
});

const weeks = 45 * 24 * 3_600_000;

/** Runs an operation until it has succeeded. Resolves to the writes of the cluster's controller. */
async function complete(env: TestEnv, name: string): Promise<readonly string[]> {
  const operator = new TestOperator(env);
  const operations = new OperationControllerHarness(env);
  const both = { isStopped: false, pass: () => operations.pass().then(() => operator.pass()) };
  await reconcileUntil(env, both, () => hasOperationSucceeded(env, name));
  return operator.writes;
}

describe.each([
  ['Defragment', /^defragment/, 3],
  ['Restart', /^evict/, 3],
  ['CheckIntegrity', /^(defragment|evict)/, 0],
] as const)('%s', (type, work, count) => {
  test('does not wait for the date of its creation, and works once', async () => {
    const env = new TestEnv();
    await createSettled(env, { size: 3 });
    env.now += weeks;
    await createOperation(env, 'ahead', { type });
    await new OperationControllerHarness(env).pass();
    env.now -= weeks;
    expect((await complete(env, 'ahead')).filter((write) => work.test(write))).toHaveLength(count);
  });

  test('is not completed by work that is dated in the future', async () => {
    const env = new TestEnv();
    await createSettled(env, { size: 3 });
    env.now += weeks;
    await createOperation(env, 'ahead', { type });
    await complete(env, 'ahead');
    env.now -= weeks;
    await createOperation(env, 'now', { type });
    await new OperationControllerHarness(env).pass();
    expect(await hasOperationSucceeded(env, 'now')).toBe(false);
    expect((await complete(env, 'now')).filter((write) => work.test(write))).toHaveLength(count);
  });
});
