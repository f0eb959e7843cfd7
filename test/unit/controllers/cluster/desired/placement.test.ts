// Which Pods the scheduler counts against a new Pod. The scenarios `placement-…` show what it makes of that.
import { expect, test } from '@jest/globals';
import type { V1PodAffinityTerm } from '@kubernetes/client-node';
import {
  ignoringMembers,
  memberPlacement,
  membersPerDomainLimit,
  withPlacement,
} from '../../../../../src/controllers/cluster/desired/placement.ts';
import { memberSelector } from '../../../../../src/controllers/cluster/desired/services.ts';
import type { Observed } from '../../../../../src/controllers/cluster/observed/observed.ts';
import { planCluster } from '../../../../../src/controllers/cluster/plan.ts';
import type { EtcdClusterSpec } from '../../../../../src/crd/schema/etcdcluster.ts';
import { annotations, labels } from '../../../../../src/crd/labels.ts';
import { type Raw } from '../../../../../src/kube/objects.ts';
import type { Pod } from '../../../../../src/kube/objects.ts';
import {
  beforeBootstrap,
  claim,
  member,
  members,
  nameOf,
  noPod,
  observed,
  voter,
  withSpec,
} from '../../../../support/builders/observed.ts';
import { bootstrapObservations } from '../../../../support/loop/standbys.ts';
import { cluster } from './example.ts';

const hostname = 'kubernetes.io/hostname';
const zone = 'topology.kubernetes.io/zone';

function createdPods(o: Observed): readonly Pod[] {
  const plan = planCluster(o);
  const steps = plan.kind === 'act' ? plan.steps : [];
  return steps.flatMap((step) => (step.kind === 'CreatePod' || step.kind === 'CreateRestorePod' ? step.pod : []));
}

const antiAffinityOf = (pod: Pod | undefined) =>
  (pod?.spec?.affinity?.podAntiAffinity?.preferredDuringSchedulingIgnoredDuringExecution ?? []).map(
    ({ podAffinityTerm }) => podAffinityTerm,
  );
const avoidedBy = (pod: Pod | undefined) => antiAffinityOf(pod)[0]?.labelSelector?.matchExpressions?.[0]?.values ?? [];
const selection = (operator: string, shorts: string) => ({
  labelSelector: { matchExpressions: [{ key: labels.member, operator, values: shorts.split(' ').map(nameOf) }] },
});

test('each first member avoids those before it', () => {
  const { services } = observed();
  const pods = createdPods({ ...observed(beforeBootstrap), services });
  expect(pods.map(avoidedBy)).toEqual([[], [nameOf('v')], [nameOf('v'), nameOf('w')]]);
});

test('new members avoid the voters, and each other', () => {
  const pods = createdPods(observed(withSpec({ size: 5 })));
  expect(pods.map((pod) => avoidedBy(pod).length)).toEqual([3, 4]);
});

test('a member that leaves does not count against its successor, and no constraint needs a zone label', () => {
  const [pod] = createdPods(
    observed(members(member('a', voter()), member('b', voter(), claim({ deleting: true })), member('c', voter()))),
  );
  expect(pod?.spec?.topologySpreadConstraints).toMatchObject([
    { topologyKey: hostname, whenUnsatisfiable: 'ScheduleAnyway', ...selection('NotIn', 'b') },
  ]);
  expect(antiAffinityOf(pod)).toMatchObject(
    [hostname, zone].map((topologyKey) => ({ topologyKey, ...selection('In', 'a c') })),
  );
});

test('the next Pod of a voter avoids the others, and keeps its hash', () => {
  const [pod] = createdPods(
    observed(members(member('a', voter()), member('b', voter(), noPod()), member('c', voter()))),
  );
  expect(avoidedBy(pod)).toEqual([nameOf('a'), nameOf('c')]);
  expect(pod?.metadata?.annotations?.[annotations.podHash]).toBe(member('b').pod?.podHash);
});

test('the restore Pods of a standby count each other', async () => {
  const pods = createdPods((await bootstrapObservations())('Copying', 'CreateRestorePod'));
  expect(pods).toHaveLength(3);
  for (const pod of pods) {
    const name = { key: labels.name, operator: 'In', values: ['etcd', pod.metadata?.labels?.[labels.name]] };
    const labelSelector = { matchLabels: { [labels.cluster]: 'shop' }, matchExpressions: [name] };
    expect(pod.spec?.topologySpreadConstraints?.map((each) => each.labelSelector)).toEqual([labelSelector]);
    expect(antiAffinityOf(pod).map((each) => each.labelSelector)).toEqual([labelSelector, labelSelector]);
  }
});

const placement = memberPlacement(memberSelector(cluster), [nameOf('a')], [nameOf('b')]);
const placed = (settings: EtcdClusterSpec['pod']): Pod => withPlacement({}, settings, placement);
const required = { maxSkew: 1, minDomains: 3, topologyKey: hostname, whenUnsatisfiable: 'DoNotSchedule' };

test('constraints of the spec replace the default, and only those without a selector get one', () => {
  const own = { ...required, topologyKey: 'rack', labelSelector: { matchLabels: { team: 'shop' } } };
  expect(placed({ topologySpreadConstraints: [required, own] }).spec).toEqual({
    containers: [],
    topologySpreadConstraints: [{ ...required, labelSelector: placement.counted }, own],
  });
  expect(placed({ topologySpreadConstraints: [] }).spec).toEqual({ containers: [], topologySpreadConstraints: [] });
});

test('the affinity of the spec stays as written', () => {
  const term = { topologyKey: 'rack', labelSelector: { matchLabels: { team: 'shop' } } };
  const podAntiAffinity = {
    requiredDuringSchedulingIgnoredDuringExecution: [term],
    preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 1, podAffinityTerm: term }],
  };
  const pod = placed({ affinity: { podAntiAffinity, podAffinity: podAntiAffinity } });
  expect(pod.spec?.affinity?.podAffinity).toEqual(podAntiAffinity);
  expect(pod.spec?.affinity?.podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution).toEqual([term]);
  expect(antiAffinityOf(pod).map(({ topologyKey }) => topologyKey)).toEqual(['rack', hostname, zone]);
});

test('a required constraint of the operator gives way to one of the spec with the same key', () => {
  const limited = { ...placement, required: membersPerDomainLimit('node', 2, 5) };
  const pod = withPlacement({}, { topologySpreadConstraints: [required] }, limited);
  expect(pod.spec?.topologySpreadConstraints).toMatchObject([required]);
});

test('a required anti-affinity can ignore the old members, and still counts all other Pods', () => {
  const given = { key: 'tier', operator: 'Exists' };
  const withTerms = (requiredDuringSchedulingIgnoredDuringExecution: Raw<V1PodAffinityTerm>[]) => ({
    spec: { containers: [], affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution } } },
  });
  const termsOf = (...matchExpressions: object[]) => [
    { topologyKey: 'zone', labelSelector: { matchLabels: { app: 'etcd' }, matchExpressions } },
    { topologyKey: 'zone', labelSelector: null },
  ];
  const ignored = { key: 'etcdoperator.dev/member', operator: 'NotIn', values: ['old'] };
  const [before, after] = JSON.parse(JSON.stringify([termsOf(given), termsOf(given, ignored)]));
  expect(ignoringMembers(withTerms(before), ['old'])).toEqual(withTerms(after));
});

test('`matchLabelKeys` loses the keys of the selector that the operator adds, and keeps them beside one of the user', () => {
  const matchLabelKeys = [labels.cluster, labels.member, 'team'];
  const spread = { maxSkew: 1, topologyKey: 'rack', whenUnsatisfiable: 'DoNotSchedule', matchLabelKeys } as const;
  const topologySpreadConstraints = [spread, { ...spread, labelSelector: {} }];
  const placement = memberPlacement(memberSelector(cluster), [], ['shop-a']);
  const { spec } = withPlacement({}, { topologySpreadConstraints }, placement);
  expect(spec?.topologySpreadConstraints?.map((each) => each.matchLabelKeys)).toEqual([['team'], matchLabelKeys]);
});
