// Members in the middle of a rollout: the Pods of `outdated` members have an old spec, those of `upToDate` members the
// current spec.
import { podHashesOf } from '../../../src/controllers/cluster/desired/pod.ts';
import type { Observed } from '../../../src/controllers/cluster/observed/observed.ts';
import { exampleSpec, settings } from '../../unit/controllers/cluster/desired/example.ts';
import { connectedTo } from './leaving-members.ts';
import {
  member,
  members,
  now as moment,
  pod,
  voter,
  withSpec,
  type MemberModifier,
  type Modifier,
} from './observed.ts';

/** Fixture modifier: the member's Pod was created from an earlier spec. */
export const outdatedPod = pod({ podHash: 'earlier' });
/** The short names of the three test voters a, b and c, except this one. */
export const otherVoters = (short: string): readonly string[] => ['a', 'b', 'c'].filter((other) => other !== short);
/** Builds a healthy observed voter whose Pod has the current spec. */
export const upToDate = (short: string, ...modifiers: readonly MemberModifier[]) =>
  member(short, voter(), connectedTo(...otherVoters(short)), ...modifiers);
/** Builds a healthy observed voter whose Pod has an earlier spec, and so needs a restart. */
export const outdatedVoter = (short: string, ...modifiers: readonly MemberModifier[]) =>
  upToDate(short, outdatedPod, ...modifiers);
/** Fixture modifier: the cluster has three healthy voters whose Pods all have an earlier spec. */
export const allOutdated = members(outdatedVoter('a'), outdatedVoter('b'), outdatedVoter('c'));

/** The expected planner decision to restart this member: a dry run of its new Pod, then an eviction. */
export const restartVerdict = (name: string) =>
  ({ kind: 'act', reason: 'RestartingMember', steps: [`DryRunPod ${name}`, `EvictPod ${name}`] }) as const;
/** The expected planner decision to wait for this reason. */
export const waitVerdict = (reason: string) => ({ kind: 'wait', reason, holds: [] }) as const;

/** Fixture modifier: sets a one-hour maintenance window with this cron schedule. The observation is at midnight. */
export const withWindow = (schedule: string): Modifier =>
  withSpec({ maintenance: { windows: [{ schedule, duration: '1h' }] } });
/** Fixture modifier: sets a daily maintenance window at 02:00, which is closed at the time of the observation. */
export const windowOpensAt2am = withWindow('0 2 * * *');

/** Fixture modifier: an EtcdOperation requested a restart five seconds ago. */
export const restartRequested = (changes: Partial<NonNullable<Observed['restart']>> = {}): Modifier => {
  const restart = { at: moment - 5_000, operations: ['nightly'], ignoresWindows: false, ...changes };
  return (o) => ({ ...o, restart });
};

/**
 * Fixture modifier: the member's Pod was created this many seconds after the time of the observation, or before it if
 * negative.
 */
export const podCreatedIn = (seconds: number): MemberModifier => pod({ createdAt: moment + seconds * 1000 });

/** A sample EtcdCluster spec change that affects the Pods: a CPU request of 2. */
const specChange = { resources: { requests: { cpu: '2' } } };

/** Fixture modifier: changes the CPU request in the spec. Only Pods with `podWithChange` have that change. */
export const specChanged = withSpec(specChange);
/** Fixture modifier: the member's Pod already has the spec change of `specChanged`. */
export const podWithChange = pod({ podHash: podHashesOf(exampleSpec(specChange), settings, '3.6.16').pod });
