// A standby without `spec.tls` takes the default, and the advice of ReadyToSwitch lets the source's clients in.
import { expect, test } from '@jest/globals';
import { etcdClusters } from '../../../../../../src/crd/kinds.ts';
import { editSpec } from '../../../../../support/loop/lifecycle.ts';
import { reconcileUntil, untilSettled } from '../../../../../support/loop/loop-end.ts';
import { at, type TestEnv } from '../../../../../support/loop/loop.ts';
import { PasswordOnlyCluster } from '../../../../../support/loop/password-only.ts';
import { createSourceObjects } from '../../../../../support/loop/ready-standby.ts';
import { addOperatorPod } from '../../../../../support/loop/restored.ts';
import { standbySpec, statusIn } from '../../../../../support/loop/standbys.ts';
import { loopSpec } from '../../desired/example.ts';

const readinessOf = async (env: TestEnv) =>
  (await statusIn(env)).conditions?.find(({ type }) => type === 'ReadyToSwitch');

test.each([
  ['http', 'http://old:2379', [], 'SchemeDiffers', { tls: { client: { mode: 'Allow' } } }, 'Allow'],
  [
    'no client certificates',
    'https://old:2379',
    ['NoCertificate'],
    'ClientRefused',
    { tls: { client: { requireCertificate: false } }, auth: { enabled: false } },
    'Require',
  ],
] as const)('a source with %s', async (_, url, alsoAccepts, reason, advised, clientMode) => {
  const all = new PasswordOnlyCluster();
  const { env } = all;
  env.feeders.source = { ...env.feeders.source, alsoAccepts };
  await addOperatorPod(env);
  await createSourceObjects(env);
  const spec = loopSpec({
    standby: { ...standbySpec, endpoints: { urls: [url], username: 'root' }, services: ['old'] },
  });
  await env.others.create(etcdClusters, { metadata: { ...at }, spec });
  await untilSettled(env, all);
  expect(await readinessOf(env)).toMatchObject({ status: 'False', reason });
  await editSpec(env, advised);
  await reconcileUntil(env, all, async () => (await readinessOf(env))?.status === 'True');
  expect((await statusIn(env)).tls).toMatchObject({ peerMode: 'Require', clientMode });
});
