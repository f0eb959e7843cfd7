// The operator has lost its access to Secrets: certificates end one day, and the status says so long before.
import { expect, test } from '@jest/globals';
import { etcdClusters } from '../../../../../../src/crd/kinds.ts';
import { KubeError } from '../../../../../../src/errors.ts';
import { CertificateControllerHarness, tlsSpec, withCertificates } from '../../../../../support/loop/certificates.ts';
import { untilSettled, reconcileUntil } from '../../../../../support/loop/loop-end.ts';
import { at, TestEnv, TestOperator } from '../../../../../support/loop/loop.ts';
import { loopSpec } from '../../desired/example.ts';

test.each([
  ['a new cluster', true],
  ['a cluster that runs', false],
])('%s names the missing permission, and continues when it is there', async (_, isNew) => {
  const env = new TestEnv();
  const certificates = new CertificateControllerHarness(env);
  const operator = withCertificates(new TestOperator(env), certificates);
  const spec = loopSpec({ size: 1, tls: tlsSpec('Disabled', 'Require') });
  await env.others.create(etcdClusters, { metadata: { ...at }, spec });
  if (!isNew) await untilSettled(env, operator);
  for (const verb of ['get', 'create', 'patch', 'delete'] as const) env.kube.forbid(verb, 'Secret');
  const statusNow = async () => (await env.cluster()).status;
  await reconcileUntil(env, operator, async () => (await statusNow())?.plan?.reason === 'MissingPermission');
  expect(await statusNow()).toMatchObject({
    phase: 'ActionNeeded',
    plan: { message: expect.stringMatching(/certificates.*"Secret"/) },
  });
  expect(certificates.events.at(-1)).toMatchObject({ type: 'Warning', reason: 'CertificatesFailed' });
  env.kube.permit();
  await untilSettled(env, operator);
});

test('a quota on Secrets leads to the quota, and not to roles', async () => {
  const env = new TestEnv();
  const operator = withCertificates(new TestOperator(env), new CertificateControllerHarness(env));
  const spec = loopSpec({ size: 1, tls: tlsSpec('Disabled', 'Require') });
  await env.others.create(etcdClusters, { metadata: { ...at }, spec });
  env.admit = ({ kind }, object) => {
    if (kind === 'Secret') throw new KubeError('Forbidden', 'exceeded quota: few');
    return object;
  };
  await reconcileUntil(env, operator, async () => (await env.cluster()).status?.phase === 'ActionNeeded');
  expect((await env.cluster()).status?.plan).toMatchObject({
    message: expect.stringContaining('certificates: exceeded quota: few'),
    action: expect.stringContaining('describe resourcequotas'),
  });
});
