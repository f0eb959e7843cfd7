// The phase of a cluster: one word for the whole state.
import { describe, expect, test } from '@jest/globals';
import type { Observed } from '../../../../../src/controllers/cluster/observed/observed.ts';
import { planCluster, type Plan } from '../../../../../src/controllers/cluster/plan.ts';
import { clusterPhaseOf } from '../../../../../src/controllers/cluster/report/phase.ts';
import { stalled, wait } from '../../../../../src/controllers/cluster/rules/shared/rule.ts';
import type { Phase } from '../../../../../src/crd/schema/etcdcluster.ts';
import { phases } from '../../../../../src/crd/schema/phases.ts';
import { onVolume } from '../../../../support/builders/on-volumes.ts';
import {
  bootstrapping,
  down,
  latch,
  learner,
  member,
  members,
  nameOf,
  noPod,
  now,
  observed,
  beforeBootstrap,
  voter,
  withoutQuorum,
  withSpec,
  withStatus,
  type Modifier,
} from '../../../../support/builders/observed.ts';

const deleted: Modifier = (o) => ({
  ...o,
  cluster: { ...o.cluster, metadata: { ...o.cluster.metadata, deletionTimestamp: '2026-01-01T00:00:00Z' } },
});
const withoutID: Modifier = (o) => {
  const { clusterID: _, ...status } = o.cluster.status ?? { observedGeneration: 1 };
  const unnamed = o.members.map((m) => latch({ version: '3.6.16' })(m));
  return { ...o, members: unnamed, cluster: { ...o.cluster, status } };
};
const otherSpec = withSpec({ resources: { requests: { cpu: '1' } } });
const oneDown = members(member('a', voter()), member('b', voter()), member('c', voter(), down()));

describe('the first phase that applies counts', () => {
  interface State {
    readonly o: Observed;
    readonly plan: Plan;
  }
  const seen =
    (modify: Modifier) =>
    (state: State): State => ({ ...state, o: modify(state.o) });

  /** In the order of the phases: what brings each about. */
  const causes: readonly (readonly [Phase, (state: State) => State])[] = [
    ['Deleting', seen(deleted)],
    ['Paused', seen(withSpec({ paused: true }))],
    ['Hibernated', seen(withSpec({ size: 0 }))],
    ['ActionNeeded', (state) => ({ ...state, plan: { ...state.plan, held: [stalled('NameTaken', 'Rename it.')] } })],
    ['Creating', seen(withoutID)],
    ['Degraded', seen(oneDown)],
    ['Updating', seen(otherSpec)],
    ['Scaling', seen(withSpec({ size: 5 }))],
    ['Waiting', (state) => ({ ...state, plan: { ...wait('WaitingForBudget', 'Wait.'), held: [] } })],
    ['Standby', seen((o) => ({ ...o, members: [], standby: { phase: 'Following', pods: [] } }))],
    ['Healthy', (state) => state],
  ];

  test('the list has all phases in their order', () => {
    expect(causes.map(([phase]) => phase)).toEqual(phases);
  });

  test.each(causes.map(([phase], index) => [phase, index] as const))('%s', (phase, index) => {
    const start: State = { o: observed(), plan: planCluster(observed()) };
    // The last cause comes first, so that a cause of the spec replaces the same field of a later phase.
    // A copy has its own causes of the earlier phases.
    const applied = causes.slice(index).filter(([later]) => later !== 'Standby' || later === phase);
    const { o, plan: decided } = applied.reduceRight((state, [, cause]) => cause(state), start);
    expect(clusterPhaseOf(o, decided)).toBe(phase);
  });
});

describe('the phase', () => {
  const notStarted = member('c', latch({ version: '3.6.16' }));
  const returning = members(
    member('a', voter()),
    member('b', voter()),
    member('c', voter(), down('its container is being created')),
  );
  const window = { windows: [{ schedule: '0 2 * * *', duration: '1h' }] };

  test.each<[string, Phase, readonly Modifier[]]>([
    ['of a settled cluster', 'Healthy', []],
    ['before the operator has created anything', 'Creating', [beforeBootstrap]],
    ['while the first members start', 'Creating', [bootstrapping(member('a'), member('b'), member('c'))]],
    [
      'while one of the first members has not started',
      'Creating',
      [members(member('a', voter()), member('b', voter()), notStarted), withStatus({ phase: 'Creating' })],
    ],
    [
      'after the creation, when a first member is lost and replaced',
      'Scaling',
      [members(member('a', voter()), member('b', voter()), notStarted), withStatus({ phase: 'Healthy' })],
    ],
    ['with a member down', 'Degraded', [oneDown]],
    [
      'with a lost quorum',
      'ActionNeeded',
      [members(member('a', voter()), member('b', voter(), down()), member('c', voter(), down())), withoutQuorum],
    ],
    ['with members that have an older spec', 'Updating', [otherSpec]],
    [
      'while a member restarts with the new spec',
      'Updating',
      [returning, withStatus({ rollout: { updated: 2, member: nameOf('c') } })],
    ],
    [
      'while a member has no Pod, because it restarts with the new spec',
      'Updating',
      [
        otherSpec,
        members(member('a', voter()), member('b', voter()), member('c', voter(), noPod())),
        withStatus({ rollout: { updated: 0, member: nameOf('c') } }),
      ],
    ],
    [
      'while a volume must grow',
      'Updating',
      [withSpec({ storage: { size: '16Gi' } }), members(...['a', 'b', 'c'].map((s) => onVolume(s)))],
    ],
    ['while a change waits for its window', 'Waiting', [otherSpec, withSpec({ maintenance: window })]],
    ['while a change waits for a person to continue', 'Waiting', [otherSpec, withSpec({ rollout: { paused: true } })]],
    ['with too few members', 'Scaling', [withSpec({ size: 5 })]],
    ['with a learner', 'Scaling', [members(member('a', voter()), member('b', voter()), member('c', learner()))]],
    ['of a hibernated cluster', 'Hibernated', [withSpec({ size: 0 })]],
    ['with an invalid spec', 'ActionNeeded', [withSpec({ version: '9.9.9' })]],
  ])('%s is %s', (_, phase, modifiers) => {
    const o = observed(...modifiers);
    expect(clusterPhaseOf(o, planCluster(o))).toBe(phase);
  });

  test('is Degraded while Kubernetes refuses an act, and Healthy during errors that end by themselves', () => {
    const o = observed();
    const failure = { reason: 'Forbidden', message: 'exceeded quota' };
    expect(clusterPhaseOf(o, planCluster(o), { ...failure, degrades: true })).toBe('Degraded');
    expect(clusterPhaseOf(o, planCluster(o), { ...failure, degrades: false })).toBe('Healthy');
  });

  test('is ActionNeeded when Kubernetes has refused the same act for a minute', () => {
    const failure = { reason: 'Forbidden', message: 'exceeded quota', degrades: true };
    const missing = members(member('a', voter()), member('b', voter()), member('c', voter(), noPod()));
    const since = (ms: number, reason: string) => {
      const before = { kind: 'Act', reason, message: '', sinceTime: new Date(now - ms).toISOString() } as const;
      const o = observed(missing, withStatus({ plan: before }));
      return clusterPhaseOf(o, planCluster(o), failure);
    };
    expect(since(60_000, 'CreatingPods')).toBe('ActionNeeded');
    expect(since(59_999, 'CreatingPods')).toBe('Degraded');
    expect(since(60_000, 'ApplyingServices')).toBe('Degraded');
  });

  test('of a hibernated cluster that needs a person is ActionNeeded', () => {
    const o = observed(withSpec({ size: 0 }));
    expect(clusterPhaseOf(o, { ...stalled('DataLost', 'All PVCs are deleted.'), held: [] })).toBe('ActionNeeded');
  });
});
