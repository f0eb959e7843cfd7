// Deleting the object removes everything but the claims and their volumes. Made again, so without its status, it must
// not start over them: a second cluster of the same name would hide the data of the first. It says which claims are in
// the way, and starts once they are gone.
import { etcdClusters } from '../../../src/crd/kinds.ts';
import type { Kind, KubeObject } from '../../../src/kube/objects.ts';
import { checkMembers } from '../../support/e2e/check.ts';
import {
  applyCluster,
  conditionOf,
  deleteCluster,
  waitForPlan,
  waitUntilSettled,
} from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { disruptionBudgetKind, claimKind, configMapKind, podKind, serviceKind } from '../../support/e2e/kinds.ts';
import { clusterSelector, memberClaims, memberPods } from '../../support/e2e/members.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { expectStays, until } from '../../support/e2e/wait.ts';

export const deleted: Scenario = {
  name: 'delete-and-create-again',
  level: 'full',
  group: 'namespace',
  causes: { stalls: ['RetainedPVCs'] },
  run: async (run) => {
    await applyCluster(run, 'etcd', { size: 3 });
    const first = await waitUntilSettled(run, 'etcd');
    const kept = await claimNames(run);
    await deleteCluster(run, 'etcd');
    await until('everything but the claims to be gone', () => onlyClaimsLeft(run));
    assertInvariant((await claimNames(run)).join() === kept.join(), 'the claims of the deleted cluster are gone');

    await applyCluster(run, 'etcd', { size: 3 });
    await saysRetained(run, kept);
    await expectStays('the absence of new Pods and claims', 4, () => nothingNew(run, kept));

    await removeClaims(run, kept);
    const second = await waitUntilSettled(run, 'etcd');
    await checkMembers(run, 'etcd', { size: 3 });
    assertInvariant(first.status?.clusterID !== second.status?.clusterID, 'the new cluster has the ID of the old one');
    const reused = (await claimNames(run)).filter((name) => kept.includes(name));
    assertInvariant(reused.length === 0, `member names were used again: ${reused.join()}`);
  },
};

async function claimNames(run: ScenarioRun): Promise<string[]> {
  return (await memberClaims(run, 'etcd')).map(({ metadata }) => metadata.name).sort();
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

async function saysRetained(run: ScenarioRun, kept: readonly string[]): Promise<void> {
  const { status } = await waitForPlan(run, 'etcd', 'RetainedPVCs');
  assertInvariant(status?.plan?.kind === 'Stalled', `the plan is ${status?.plan?.kind}`);
  const unnamed = kept.filter((name) => !status.plan?.message.includes(name));
  assertInvariant(unnamed.length === 0, `"${status.plan.message}" does not name ${unnamed.join(', ')}`);
  const stalled = conditionOf({ status }, 'Stalled');
  assertInvariant(
    stalled?.status === 'True' && stalled.reason === 'RetainedPVCs',
    `Stalled is ${JSON.stringify(stalled)}`,
  );
}

async function nothingNew(run: ScenarioRun, kept: readonly string[]) {
  const found = await memberPods(run, 'etcd');
  const names = await claimNames(run);
  const asBefore = found.length === 0 && names.join() === kept.join();
  return asBefore ? { is: true } : { seen: `${found.length} Pods, claims ${names.join()}` };
}

async function removeClaims(run: ScenarioRun, names: readonly string[]): Promise<void> {
  for (const name of names) await run.api.delete(claimKind, { namespace: run.namespace, name });
  run.logProgress(`deleted the claims ${names.join(', ')}`);
}

/** The namespace of a cluster with TLS and a finalizer. */
export const namespaceDeleted: Scenario = {
  name: 'delete-namespace',
  level: 'full',
  group: 'namespace',
  run: async (outer) => {
    const run = { ...outer, namespace: `${outer.namespace}-going` };
    const { api, namespace } = run;
    await run.kubectl(['create', 'namespace', namespace]);
    await applyCluster(run, 'etcd', { size: 3, storage: { retention: { whenDeleted: 'Delete' } } });
    await waitUntilSettled(run, 'etcd');
    await run.kubectl(['delete', 'namespace', namespace, '--wait=false']);
    const phases = new Set<string | undefined>();
    await until('the namespace to be gone', async () => {
      const found = await run.kubectl(['get', 'namespace', namespace, '--ignore-not-found']);
      for (const { status } of await api.list(etcdClusters, { namespace })) phases.add(status?.phase);
      return found.trim() === '' ? { is: true } : { seen: [...phases].join() };
    });
    run.logProgress(`phases: ${[...phases].join()}`);
    assertInvariant(!phases.has('ActionNeeded'), 'the cluster asked for a person');
    const selector = '--selector=app.kubernetes.io/name=etcd-operator';
    const log = await run.kubectl(['logs', '--namespace=etcd-operator-system', selector, '--tail=-1']);
    const bad = log.split('\n').filter((line) => line.includes(namespace) && /"stack"|"Stalled"|Failed/.test(line));
    assertInvariant(bad.length === 0, `the log has ${bad.join('\n')}`);
  },
};
