// Two of three volumes are lost for good under a writer. A person says that the cluster continues with the third one,
// and it serves again. The leader survives, because it has every write that was acknowledged: so none is lost. Its old
// PVC stays.
import { checkMembers } from '../../support/e2e/check.ts';
import { applyCluster, waitUntilSettled, type ClusterSpecInput } from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { loseFollowers, requestQuorumRecovery, type Survivor } from '../../support/e2e/lost-quorum.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { waitForPartialRollout, v36, v37 } from '../../support/e2e/version-changes.ts';
import { startWriter } from '../../support/e2e/writer.ts';

export const quorumLost: Scenario = {
  name: 'followers-lost',
  level: 'core',
  group: 'namespace',
  causes: { stalls: ['QuorumLost'], replacements: 3 },
  run: (run) => recovered(run, { size: 3 }),
};

/** The certificates and their CAs stay, and users come with the data. The writer is the user `client`. */
export const quorumLostWithUsers: Scenario = {
  name: 'quorum-lost-with-users',
  level: 'full',
  group: 'namespace',
  causes: { stalls: ['QuorumLost'] },
  run: (run) =>
    recovered(run, {
      size: 3,
      tls: { client: { mode: 'Require' }, peer: { mode: 'Require' } },
      auth: {
        enabled: true,
        roles: [{ name: 'writer', permissions: [{ access: 'ReadWrite', prefix: '/writer/' }] }],
        users: [{ name: 'client', roles: ['writer'] }],
      },
    }),
};

/** The version of the data that is left decides, and the upgrade continues afterwards. */
export const quorumLostAmidUpgrade: Scenario = {
  name: 'quorum-lost-amid-upgrade',
  level: 'full',
  builds: ['etcd-3.7'],
  group: 'namespace',
  causes: { stalls: ['QuorumLost'] },
  run: (run) =>
    recovered(run, { size: 3, version: v36 }, async () => {
      await applyCluster(run, 'etcd', { size: 3, version: v37 });
      await waitForPartialRollout(run, 'etcd');
      return { size: 3, version: v37 };
    }),
};

/** `before`: what happens to the cluster before the loss, and what it is then asked to be. */
async function recovered(
  run: ScenarioRun,
  first: ClusterSpecInput,
  before: () => Promise<ClusterSpecInput> = async () => first,
): Promise<void> {
  await applyCluster(run, 'etcd', first);
  await waitUntilSettled(run, 'etcd');
  const writer = await startWriter(run, 'etcd');
  const spec = await before();
  const { survivor, clusterID } = await loseFollowers(run, 'etcd', spec);
  const askedAt = performance.now();
  const { done } = await requestQuorumRecovery(run, 'etcd', clusterID);
  await writer.waitForWrites(1);
  run.logProgress(`writes are acknowledged again after ${((performance.now() - askedAt) / 1000).toFixed(1)} s`);
  await done();
  await expectContinued(run, first, { survivor, clusterID });
  await writer.waitForWrites(50);
  await writer.verify(3);
}

async function expectContinued(
  run: ScenarioRun,
  { auth }: ClusterSpecInput,
  { survivor, clusterID }: Survivor,
): Promise<void> {
  const { clusterID: found, recoveries: [last] = [], auth: now } = (await waitUntilSettled(run, 'etcd')).status ?? {};
  assertInvariant(found !== clusterID, 'the etcd cluster is still the old one');
  assertInvariant(last?.survivor === survivor, `the status does not name ${survivor}`);
  assertInvariant((now?.enabled === true) === (auth?.enabled === true), `authentication is ${String(now?.enabled)}`);
  // The check has no user.
  if (auth === undefined) await checkMembers(run, 'etcd', { size: 3, kept: [survivor] });
}
