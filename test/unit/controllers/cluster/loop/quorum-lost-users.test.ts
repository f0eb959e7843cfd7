// A cluster with users loses two of three volumes: the whole loop against fakes. The users come with the data, the operator keeps its access, and
// it still removes users that the spec no longer lists.
import { expect, test } from '@jest/globals';
import { etcdClusters } from '../../../../../src/crd/kinds.ts';
import { claims, pods } from '../../../../../src/kube/objects.ts';
import { Certificates, tlsSpec, withCertificates } from '../../../../support/loop/certificates.ts';
import { edit } from '../../../../support/loop/lifecycle.ts';
import { untilSettled, untilTrue } from '../../../../support/loop/loop-end.ts';
import { at, Ground, Operator } from '../../../../support/loop/loop.ts';
import { ask, isDone, Operations } from '../../../../support/loop/operations.ts';
import { addOperator } from '../../../../support/loop/restored.ts';
import { authSpec, entriesOfApp, inWords, passwordOf, putPassword, usersIn } from '../../../../support/loop/users.ts';
import { exampleSpec } from '../desired/example.ts';

test('authentication stays on, and the operator still manages the users', async () => {
  const ground = new Ground();
  ground.kubelet.nodes = 4;
  await addOperator(ground);
  await putPassword(ground, 'secret');
  const spec = exampleSpec({ size: 3, tls: tlsSpec('Require', 'Require'), auth: authSpec() });
  await ground.others.create(etcdClusters, { metadata: { ...at }, spec });
  const operator = withCertificates(new Operator(ground), new Certificates(ground));
  await untilSettled(ground, operator);

  const { clusterID, members = [] } = (await ground.cluster()).status ?? {};
  for (const { name } of members.slice(0, 2)) {
    ground.others.remove(claims, { ...at, name });
    ground.others.remove(pods, { ...at, name });
  }
  await untilTrue(ground, operator, async () => (await ground.cluster()).status?.quorumLoss?.lost.length === 2);
  await ask(ground, 'go-on', { type: 'RecoverQuorum', ...(clusterID === undefined ? {} : { clusterID }) });
  const operations = new Operations(ground);
  const all = { isStopped: false, pass: () => operator.pass().then(() => operations.pass()) };
  await untilTrue(ground, all, () => isDone(ground, 'go-on'));

  const { status } = await ground.cluster();
  expect(status?.clusterID).not.toBe(clusterID);
  expect(status?.auth).toEqual({ enabled: true });
  expect(await usersIn(ground)).toEqual(['Enabled', ...entriesOfApp.map(inWords).sort()]);
  expect(await passwordOf(ground, 'app')).toBe('secret');

  await edit(ground, { auth: authSpec({ users: [] }) });
  await untilSettled(ground, operator);
  expect(await usersIn(ground)).not.toContain('User app');
});
