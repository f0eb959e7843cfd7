// Under a writer: members whose volumes are bound to their nodes leave them for the zone that the spec names, and then
// for all but that zone. Those that are there already only take up the spec.
import { checkMembers } from '../../support/e2e/check.ts';
import { applyCluster, waitUntilSettled, type ClusterSpecInput } from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { nodeKind } from '../../support/e2e/kinds.ts';
import { memberPods } from '../../support/e2e/members.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { expectServedThroughout, createClusterWithWriter } from '../../support/e2e/under-writer.ts';

const label = 'topology.kubernetes.io/zone';

export const zones: Scenario = {
  name: 'zones',
  level: 'full',
  group: 'namespace',
  // Elsewhere all nodes may be in one zone, or in none.
  onlyLocal: true,
  run: async (run) => {
    const storage = { updatePolicy: 'Replace' } as const;
    const { writer } = await createClusterWithWriter(run, 'etcd', { size: 3, storage });
    const [first] = await placesOf(run);
    const zone = first?.zone ?? '';
    await move(run, { size: 3, storage, pod: { nodeSelector: { [label]: zone } } }, (of) => of === zone);
    await move(run, { size: 3, storage, pod: { affinity: notIn(zone) } }, (of) => of !== zone);
    await expectServedThroughout(writer, 3);
  },
};

const notIn = (zone: string): object => ({
  nodeAffinity: {
    requiredDuringSchedulingIgnoredDuringExecution: {
      nodeSelectorTerms: [{ matchExpressions: [{ key: label, operator: 'NotIn', values: [zone] }] }],
    },
  },
});

interface Place {
  readonly member: string;
  readonly zone: string;
}

async function placesOf(run: ScenarioRun): Promise<readonly Place[]> {
  const all = await run.api.list(nodeKind, {});
  return (await memberPods(run, 'etcd')).map(({ metadata, spec }) => {
    const node = all.find((each) => each.metadata.name === spec?.nodeName);
    return { member: metadata.name, zone: node?.metadata.labels?.[label] ?? '' };
  });
}

async function move(run: ScenarioRun, spec: ClusterSpecInput, isWanted: (zone: string) => boolean): Promise<void> {
  const stay = (await placesOf(run)).filter(({ zone }) => isWanted(zone)).map(({ member }) => member);
  const startedAt = performance.now();
  await applyCluster(run, 'etcd', spec);
  await waitUntilSettled(run, 'etcd');
  run.logProgress(`the move took ${((performance.now() - startedAt) / 1000).toFixed(1)} s`);
  const now = await checkMembers(run, 'etcd', { size: 3 });
  const places = await placesOf(run);
  const words = places.map(({ member, zone }) => `${member} in ${zone}`).join();
  assertInvariant(
    places.every(({ zone }) => isWanted(zone)),
    `the members are ${words}`,
  );
  assertInvariant(
    now.filter((member) => stay.includes(member)).length === stay.length,
    `${stay.join()} were to stay: ${words}`,
  );
}
