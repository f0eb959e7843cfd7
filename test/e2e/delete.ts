// Deleting the object removes everything but the claims and their volumes. Made again, so without its status, it must not start over
// them: a second cluster of the same name would hide the data of the first. It says which claims are in the way, and starts once they are gone.
import { etcdClusters } from '../../src/crd/kinds.ts';
import type { Kind, KubeObject } from '../../src/kube/objects.ts';
import { checkMembers } from '../support/e2e/check.ts';
import { applyCluster, conditionOf, deleteCluster, waitForPlan, waitUntilSettled } from '../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../support/e2e/failures.ts';
import { disruptionBudgetKind, claimKind, configMapKind, podKind, serviceKind } from '../support/e2e/kinds.ts';
import { clusterSelector, memberClaims, memberPods } from '../support/e2e/members.ts';
import type { Scenario, ScenarioRun } from '../support/e2e/scenario.ts';
import { expectStays, until } from '../support/e2e/wait.ts';

export const deleted: Scenario = {
  name: 'delete-and-create-again',
  level: 'full',
  lane: 'calm',
  run: async (trial) => {
    await applyCluster(trial, 'etcd', { size: 3 });
    const first = await waitUntilSettled(trial, 'etcd');
    const kept = await claimNames(trial);
    await deleteCluster(trial, 'etcd');
    await until('everything but the claims to be gone', () => onlyClaimsLeft(trial));
    assertInvariant((await claimNames(trial)).join() === kept.join(), 'the claims of the deleted cluster are gone');

    await applyCluster(trial, 'etcd', { size: 3 });
    await saysRetained(trial, kept);
    await expectStays('the absence of new Pods and claims', 4, () => nothingNew(trial, kept));

    await removeClaims(trial, kept);
    const second = await waitUntilSettled(trial, 'etcd');
    await checkMembers(trial, 'etcd', { size: 3 });
    assertInvariant(first.status?.clusterID !== second.status?.clusterID, 'the new cluster has the ID of the old one');
    const reused = (await claimNames(trial)).filter((name) => kept.includes(name));
    assertInvariant(reused.length === 0, `member names were used again: ${reused.join()}`);
  },
};

async function claimNames(trial: ScenarioRun): Promise<string[]> {
  return (await memberClaims(trial, 'etcd')).map(({ metadata }) => metadata.name).sort();
}

async function onlyClaimsLeft({ api, namespace }: ScenarioRun) {
  const left: string[] = [];
  const kinds: readonly Kind<KubeObject>[] = [podKind, configMapKind, serviceKind, disruptionBudgetKind];
  for (const kind of kinds) {
    const found = await api.list(kind, { namespace, labels: clusterSelector('etcd') });
    left.push(...found.map(({ metadata }) => `${kind.kind} ${metadata.name}`));
  }
  return left.length === 0 ? { is: true } : { seen: left.join(', ') };
}

async function saysRetained(trial: ScenarioRun, kept: readonly string[]): Promise<void> {
  const { status } = await waitForPlan(trial, 'etcd', 'RetainedPVCs');
  assertInvariant(status?.plan?.kind === 'Stalled', `the plan is ${status?.plan?.kind}`);
  const unnamed = kept.filter((name) => !status.plan?.message.includes(name));
  assertInvariant(unnamed.length === 0, `"${status.plan.message}" does not name ${unnamed.join(', ')}`);
  const stalled = conditionOf({ status }, 'Stalled');
  assertInvariant(
    stalled?.status === 'True' && stalled.reason === 'RetainedPVCs',
    `Stalled is ${JSON.stringify(stalled)}`,
  );
}

async function nothingNew(trial: ScenarioRun, kept: readonly string[]) {
  const found = await memberPods(trial, 'etcd');
  const names = await claimNames(trial);
  const asBefore = found.length === 0 && names.join() === kept.join();
  return asBefore ? { is: true } : { seen: `${found.length} Pods, claims ${names.join()}` };
}

async function removeClaims(trial: ScenarioRun, names: readonly string[]): Promise<void> {
  for (const name of names) await trial.api.delete(claimKind, { namespace: trial.namespace, name });
  trial.logProgress(`deleted the claims ${names.join(', ')}`);
}

/** The namespace of a cluster with TLS and a finalizer. */
export const namespaceDeleted: Scenario = {
  name: 'delete-namespace',
  level: 'full',
  lane: 'calm',
  run: async (outer) => {
    const trial = { ...outer, namespace: `${outer.namespace}-going` };
    const { api, namespace } = trial;
    await trial.kubectl(['create', 'namespace', namespace]);
    await applyCluster(trial, 'etcd', { size: 3, tls: {}, storage: { retention: { whenDeleted: 'Delete' } } });
    await waitUntilSettled(trial, 'etcd');
    await trial.kubectl(['delete', 'namespace', namespace, '--wait=false']);
    const phases = new Set<string | undefined>();
    await until('the namespace to be gone', async () => {
      const found = await trial.kubectl(['get', 'namespace', namespace, '--ignore-not-found']);
      for (const { status } of await api.list(etcdClusters, { namespace })) phases.add(status?.phase);
      return found.trim() === '' ? { is: true } : { seen: [...phases].join() };
    });
    trial.logProgress(`phases: ${[...phases].join()}`);
    assertInvariant(!phases.has('ActionNeeded'), 'the cluster asked for a person');
    const selector = '--selector=app.kubernetes.io/name=etcd-operator';
    const log = await trial.kubectl(['logs', '--namespace=etcd-operator-system', selector, '--tail=-1']);
    const bad = log.split('\n').filter((line) => line.includes(namespace) && /"stack"|"Stalled"|Failed/.test(line));
    assertInvariant(bad.length === 0, `the log has ${bad.join('\n')}`);
  },
};
