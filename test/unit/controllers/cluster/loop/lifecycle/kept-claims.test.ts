// Deletions after which the PVCs stay in spite of whenDeleted: Delete, so that a new cluster can adopt them.
import { expect, test } from '@jest/globals';
import { crdKind } from '../../../../../../src/kube/objects.ts';
import {
  clusterCRD,
  createCluster,
  createSettled,
  deleteCluster,
  editSpec,
  expectAdopted,
  expectGone,
  identityOf,
  installClusterCRD,
  isGone,
  isSettled,
  runLifecycleCase,
  whenDeleted,
} from '../../../../../support/loop/lifecycle.ts';
import { TestEnv, TestOperator } from '../../../../../support/loop/loop.ts';

async function deleteCRD(env: TestEnv): Promise<void> {
  await installClusterCRD(env);
  env.others.deleteBy(crdKind, clusterCRD, 'Background');
}

const check = (): Promise<void> => Promise.resolve();

test.each<[string, (env: TestEnv) => Promise<void> | void]>([
  ['the cluster is protected', (env) => editSpec(env, { deletionProtection: true })],
  ['the CRD is being deleted', deleteCRD],
  ['the operator is not allowed to read the CRD', (env) => env.kube.forbid('get', 'CustomResourceDefinition')],
])('if %s, the PVCs stay with an Event, and Adopt brings the cluster back', async (when, prepare) => {
  const env = new TestEnv();
  await createSettled(env, whenDeleted('Delete'));
  const before = await identityOf(env);
  await prepare(env);
  await deleteCluster(env, 'Background');
  const operator = new TestOperator(env);
  await runLifecycleCase(env, operator, { isOver: isGone, check });
  await expectGone(env, before.claims, when);
  expect(operator.events.map(({ reason }) => reason)).toContain('KeepingPVCs');
  await createCluster(env, { bootstrap: { retainedClaims: 'Adopt' } });
  await runLifecycleCase(env, new TestOperator(env), { isOver: isSettled, check });
  await expectAdopted(env, before, when);
});
