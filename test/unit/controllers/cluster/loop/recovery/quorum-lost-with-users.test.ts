// A cluster with users loses two of three volumes: the whole loop against fakes. The users come with the data, the
// operator keeps its access, and it still removes users that the spec no longer lists.
import { expect, test } from '@jest/globals';
import { etcdClusters } from '../../../../../../src/crd/kinds.ts';
import { claimKind, podKind } from '../../../../../../src/kube/objects.ts';
import { CertificateControllerHarness, tlsSpec, withCertificates } from '../../../../../support/loop/certificates.ts';
import { editSpec } from '../../../../../support/loop/lifecycle.ts';
import { untilSettled, reconcileUntil } from '../../../../../support/loop/loop-end.ts';
import { at, TestEnv, TestOperator } from '../../../../../support/loop/loop.ts';
import {
  createOperation,
  hasOperationSucceeded,
  OperationControllerHarness,
} from '../../../../../support/loop/operations.ts';
import { addOperatorPod } from '../../../../../support/loop/restored.ts';
import {
  authSpec,
  entriesOfApp,
  formatAuthEntry,
  passwordOf,
  putPassword,
  authEntriesIn,
} from '../../../../../support/loop/users.ts';
import { loopSpec } from '../../desired/example.ts';

test('authentication stays on, and the operator still manages the users', async () => {
  const env = new TestEnv();
  env.kubelet.nodes = 4;
  await addOperatorPod(env);
  await putPassword(env, 'secret');
  const spec = loopSpec({ size: 3, tls: tlsSpec('Require', 'Require'), auth: authSpec() });
  await env.others.create(etcdClusters, { metadata: { ...at }, spec });
  const operator = withCertificates(new TestOperator(env), new CertificateControllerHarness(env));
  await untilSettled(env, operator);

  const { clusterID, members = [] } = (await env.cluster()).status ?? {};
  for (const { name } of members.slice(0, 2)) {
    env.others.remove(claimKind, { ...at, name });
    env.others.remove(podKind, { ...at, name });
  }
  await reconcileUntil(env, operator, async () => (await env.cluster()).status?.quorumLoss?.lost.length === 2);
  await createOperation(env, 'go-on', { type: 'RecoverQuorum', ...(clusterID === undefined ? {} : { clusterID }) });
  const operations = new OperationControllerHarness(env);
  const all = { isStopped: false, pass: () => operator.pass().then(() => operations.pass()) };
  await reconcileUntil(env, all, () => hasOperationSucceeded(env, 'go-on'));

  const { status } = await env.cluster();
  expect(status?.clusterID).not.toBe(clusterID);
  expect(status?.auth).toEqual({ enabled: true });
  expect(await authEntriesIn(env)).toEqual(['Enabled', ...entriesOfApp.map(formatAuthEntry).sort()]);
  expect(await passwordOf(env, 'app')).toBe('secret');

  await editSpec(env, { auth: authSpec({ users: [] }) });
  await untilSettled(env, operator);
  expect(await authEntriesIn(env)).not.toContain('User app');
});
