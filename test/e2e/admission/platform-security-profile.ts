// `pod.securityProfile: Platform`, first where nobody sets a user, then where policies act as OpenShift does. Members
// with TLS, a snapshot on a volume with its verification, a restore, a recovery and an upgrade all work with a user and
// a group that no image knows.
import { applyCluster, waitUntilSettled, untilCluster, type ClusterSpecInput } from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { loseFollowers, requestQuorumRecovery } from '../../support/e2e/lost-quorum.ts';
import { memberPods } from '../../support/e2e/members.ts';
import { applyPolicy, mutatingPolicyKinds, validatingPolicyKinds } from '../../support/e2e/policies.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { waitForSnapshot, createBackupClaim, createSnapshot, volumeDestination } from '../../support/e2e/snapshots.ts';
import { waitForVersion, v36, v37 } from '../../support/e2e/version-changes.ts';
import { platformUser, refuseOtherUsersPolicy, assignUsersPolicy } from '../../support/fakes/openshift.ts';

const pod = { securityProfile: 'Platform' } as const;
const tls = { client: { mode: 'Require' }, peer: { mode: 'Require' } } as const;
const byDefault: ClusterSpecInput = { size: 3, version: v36, tls, backup: { destination: volumeDestination } };
const wanted: ClusterSpecInput = { ...byDefault, pod };

export const platform: Scenario = {
  name: 'platform',
  level: 'full',
  builds: ['etcd-3.7'],
  group: 'namespace',
  onlyLocal: true,
  causes: { stalls: 'any', unstartablePods: true },
  run: async (run) => {
    await applyCluster(run, 'early', { size: 1, pod });
    await says(run, 'early', 'remove `pod.securityProfile`');
    await applyCluster(run, 'early', { size: 1 });
    await waitUntilSettled(run, 'early');

    await actAsOpenShift(run);
    await createBackupClaim(run);
    await applyCluster(run, 'etcd', byDefault);
    await says(run, 'etcd', '`pod.securityProfile` to Platform');
    await applyCluster(run, 'etcd', wanted);
    await waitUntilSettled(run, 'etcd');
    const first = await membersWithUser(run, 'etcd');
    await createSnapshot(run, 'first', { verify: 'Restore' });
    assertInvariant(
      (await waitForSnapshot(run, 'first')).status?.verified === 'Restore',
      'the snapshot was not restored',
    );
    await restores(run);
    assertInvariant((await membersWithUser(run, 'etcd')) === first, 'the operator has replaced a Pod');

    const { clusterID } = await loseFollowers(run, 'etcd', wanted);
    await (await requestQuorumRecovery(run, 'etcd', clusterID)).done();
    await waitUntilSettled(run, 'etcd');
  },
};

/** Also with the check of the next image. */
async function restores(run: ScenarioRun): Promise<void> {
  const bootstrap = { restore: { source: 'Snapshot', snapshotName: 'first' } } as const;
  await applyCluster(run, 'again', { size: 1, version: v36, pod, bootstrap });
  await waitUntilSettled(run, 'again');
  await applyCluster(run, 'again', { size: 1, version: v37, pod, bootstrap });
  await waitForVersion(run, 'again', { size: 1, version: v37 });
}

async function actAsOpenShift(run: ScenarioRun): Promise<void> {
  await applyPolicy(run, {
    kinds: validatingPolicyKinds,
    policy: refuseOtherUsersPolicy,
    binding: { validationActions: ['Deny'] },
    shows: 'security context constraint',
  });
  const shows = `"fsGroup":${String(platformUser)}`;
  await applyPolicy(run, { kinds: await mutatingPolicyKinds(run), policy: assignUsersPolicy, binding: {}, shows });
}

/** Resolves to the UIDs of the Pods. */
async function membersWithUser(run: ScenarioRun, name: string): Promise<string> {
  const all = await memberPods(run, name);
  const users = all.map(({ spec }) => spec?.containers[0]?.securityContext?.runAsUser);
  assertInvariant(
    users.every((user) => user === platformUser),
    `the members of ${name} have the users ${users.join()}`,
  );
  return all.map(({ metadata }) => metadata.uid).join();
}

async function says(run: ScenarioRun, name: string, text: string): Promise<void> {
  const said = await untilCluster(run, name, `to say "${text}"`, ({ status }) => {
    const all = `${status?.plan?.message ?? 'nothing'} ${status?.plan?.action ?? ''}`;
    return all.includes(text) ? { is: all } : { seen: all };
  });
  run.logProgress(said);
}
