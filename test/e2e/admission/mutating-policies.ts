// Mutating admission policies that arrive after the Pods, and also act on updates.
import { labels } from '../../../src/crd/labels.ts';
import type { Kind, KubeObject } from '../../../src/kube/objects.ts';
import { checkMembers } from '../../support/e2e/check.ts';
import { applyCluster, sharedResources, untilCluster, waitUntilSettled } from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { claimKind, configMapKind, disruptionBudgetKind, secretKind } from '../../support/e2e/kinds.ts';
import { clusterSelector, deletePods, memberPods, watchMaxUnavailable } from '../../support/e2e/members.ts';
import type { MemberPod } from '../../support/e2e/members.ts';
import { applyPolicy, mutatingPolicyKinds } from '../../support/e2e/policies.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { createClusterWithWriter, expectServedThroughout } from '../../support/e2e/under-writer.ts';
import { until } from '../../support/e2e/wait.ts';

/** A JSON Patch operation in CEL, for the objects that meet the condition. */
const mutation = (condition: string, op: string, path: string, value: unknown) => ({
  patchType: 'JSONPatch',
  jsonPatch: {
    expression: `${condition} ? [JSONPatch{op: "${op}", path: "${path}", value: ${JSON.stringify(value)}}] : []`,
  },
});

const name = "object.metadata.?name.orValue('')";
const isMemberOf = (cluster: string) => `${name}.startsWith('${cluster}-') && object.spec.containers[0].name == 'etcd'`;

async function mutate(run: ScenarioRun, mutations: readonly object[]): Promise<void> {
  const operations = ['CREATE', 'UPDATE'];
  const resourceRules = [
    { apiGroups: [''], apiVersions: ['v1'], operations, resources: ['pods'] },
    { apiGroups: ['policy'], apiVersions: ['v1'], operations, resources: ['poddisruptionbudgets'] },
  ];
  const probe = mutation(`${name} == 'ordinary'`, 'add', '/spec/hostname', 'mutated');
  await applyPolicy(run, {
    kinds: await mutatingPolicyKinds(run),
    policy: { matchConstraints: { resourceRules }, mutations: [probe, ...mutations], reinvocationPolicy: 'Never' },
    binding: {},
    shows: 'mutated',
  });
}

/** Edits the spec, and expects that one member at a time stops until each Pod has the change. */
async function change(run: ScenarioRun, cluster: string, edit: object, has: (pod: MemberPod) => boolean) {
  const mostStopped = watchMaxUnavailable(run, cluster, 3);
  await applyCluster(run, cluster, { size: 3, resources: sharedResources, ...edit });
  await waitUntilSettled(run, cluster);
  const most = await mostStopped();
  assertInvariant(most === 1, `${String(most)} members of ${cluster} were stopped at the same time`);
  assertInvariant((await memberPods(run, cluster)).every(has), `a Pod of ${cluster} lacks the change`);
}

export const admissionOfPods: Scenario = {
  name: 'admission-pods',
  level: 'extended',
  group: 'namespace',
  weight: 2,
  run: async (run) => {
    const create = (cluster: string) => createClusterWithWriter(run, cluster, { size: 3, resources: sharedResources });
    const clusters = await Promise.all([create('digest'), create('variable')]);
    const digest = (await memberPods(run, 'digest'))[0]?.status?.containerStatuses?.[0]?.imageID;
    const lacksVariable = `${isMemberOf('variable')} && !object.spec.containers[0].env.exists(e, e.name == 'REGION')`;
    await mutate(run, [
      mutation(isMemberOf('digest'), 'replace', '/spec/containers/0/image', digest),
      mutation(lacksVariable, 'add', '/spec/containers/0/env/-', { name: 'REGION', value: 'north' }),
    ]);
    const resources = { requests: { ...sharedResources.requests, cpu: '30m' } };
    await Promise.all([
      change(run, 'digest', { pod: { labels: { team: 'a' } } }, ({ metadata }) => metadata.labels?.['team'] === 'a'),
      change(run, 'variable', { resources }, ({ spec }) => spec?.containers[0]?.resources?.requests?.['cpu'] === '30m'),
    ]);
    for (const { writer } of clusters) await expectServedThroughout(writer, 3);
  },
};

export const admissionOfObjects: Scenario = {
  name: 'admission-objects',
  level: 'full',
  group: 'namespace',
  causes: { replacements: 1 },
  run: async (run) => {
    const { api, namespace } = run;
    const spec = { size: 3 };
    const { writer } = await createClusterWithWriter(run, 'etcd', spec);
    const field = 'unhealthyPodEvictionPolicy';
    await mutate(run, [mutation('request.resource.group == "policy"', 'add', `/spec/${field}`, 'AlwaysAllow')]);
    await api.patch(disruptionBudgetKind, { namespace, name: 'etcd' }, { metadata: { labels: { seen: 'yes' } } });
    for (const { kind, metadata } of await labelledObjects(run))
      await api.patch(
        kind,
        { namespace, name: metadata.name },
        { metadata: { labels: { [labels.clusterUID]: 'old' } } },
      );

    const lost = (await memberPods(run, 'etcd')).slice(0, 1);
    const lostName = lost[0]?.metadata.name ?? '';
    await api.delete(claimKind, { namespace, name: lostName });
    await deletePods(run, lost);
    await untilCluster(run, 'etcd', `to replace ${lostName}, and to warn of ${field}`, ({ status }) => {
      const { members = [], plan } = status ?? {};
      const isReplaced = plan?.kind === 'Settled' && !members.some((m) => m.name === lostName);
      const warns = plan?.also?.some(({ reason, message }) => reason === 'FieldOverridden' && message.includes(field));
      return isReplaced && warns === true ? { is: true } : { seen: JSON.stringify(plan) };
    });
    await until('the labels to be back', async () => {
      const old = (await labelledObjects(run)).filter(({ metadata }) => metadata.labels?.[labels.clusterUID] === 'old');
      return old.length === 0 ? { is: true } : { seen: old.map(({ metadata }) => metadata.name).join() };
    });
    await waitUntilSettled(run, 'etcd');
    await checkMembers(run, 'etcd', spec);
    await expectServedThroughout(writer, 3);
  },
};

/** The Secrets and ConfigMaps of the cluster. */
async function labelledObjects({ api, namespace }: ScenarioRun) {
  const kinds: readonly Kind<KubeObject>[] = [secretKind, configMapKind];
  const list = async (kind: Kind<KubeObject>) =>
    (await api.list(kind, { namespace, labels: clusterSelector('etcd') })).map(({ metadata }) => ({
      kind,
      metadata,
    }));
  return (await Promise.all(kinds.map(list))).flat();
}
