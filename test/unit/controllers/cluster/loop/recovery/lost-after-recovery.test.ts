// All data is lost after a quorum recovery, and the only EtcdSnapshot is from before it: the whole loop against fakes.
import { expect, test } from '@jest/globals';
import type { EtcdOperationSpec } from '../../../../../../src/crd/schema/etcdoperation.ts';
import { claimKind, podKind } from '../../../../../../src/kube/objects.ts';
import { foundSnapshot } from '../../../../../support/builders/from-snapshot.ts';
import { fetchTaskOf, isRestorePod } from '../../../../../support/fakes/restore.ts';
import {
  loseQuorumAndRecover,
  restoreNewest,
  startDrivenCluster,
  type DrivenCluster,
} from '../../../../../support/loop/driven-cluster.ts';
import { editSpec, listAll } from '../../../../../support/loop/lifecycle.ts';
import { at } from '../../../../../support/loop/loop.ts';
import { createOperation } from '../../../../../support/loop/operations.ts';
import { removeObjects } from '../../../../../support/loop/quorum-lost.ts';
import { createDestinationClaim } from '../../../../../support/loop/snapshots.ts';
import { commandsIn } from '../../../../../support/wording.ts';

const { destination } = foundSnapshot.location;

async function lostAfterRecovery() {
  const c = await startDrivenCluster({ size: 3 });
  const old = await c.names();
  await loseQuorumAndRecover(c, old);
  await c.resultOf('replace');
  const { clusterID = '' } = await c.status();
  await createDestinationClaim(c.env);
  await editSpec(c.env, { backup: { destination, history: {} } });
  for (const name of await c.names()) removeObjects(c.env, name);
  c.env.others.remove(claimKind, { ...at, name: old.at(-1) ?? '' });
  c.env.kubelet.brokenRestore = { phase: 'Pending' };
  return { c, clusterID, continued: [clusterID, c.clusterID] };
}

async function replayAsked(c: DrivenCluster) {
  const restorePod = async () => (await listAll(c.env, podKind)).find(isRestorePod);
  await c.until(restorePod);
  return fetchTaskOf((await restorePod()) ?? {}).replay;
}

test('the advised restore reads the whole folder, and its agent knows which cluster has continued which', async () => {
  const { c, continued } = await lostAfterRecovery();
  await c.until(({ plan }) => plan?.action?.includes('"Restore"'));
  const [command = ''] = commandsIn((await c.status()).plan);
  const spec: EtcdOperationSpec = JSON.parse(/'(.*)'/.exec(command)?.[1] ?? '').spec;
  expect(spec.restore).toEqual({ source: 'Location', location: { destination, cluster: at }, target: 'Newest' });
  await createOperation(c.env, 'back', spec);
  expect(await replayAsked(c)).toMatchObject({ target: 'Newest', continued });
});

test('the policy Snapshot goes on beyond the recovery', async () => {
  const { c, continued } = await lostAfterRecovery();
  await editSpec(c.env, { recovery: { quorumLoss: { policy: 'Snapshot', after: '30s' } } });
  expect(await replayAsked(c)).toMatchObject({ target: 'Newest', orLess: true, continued });
});

test('a snapshot that a person names still chooses its own etcd cluster', async () => {
  const { c, clusterID } = await lostAfterRecovery();
  await createOperation(c.env, 'back', { ...restoreNewest, clusterID });
  expect(await replayAsked(c)).not.toHaveProperty('continued');
});
