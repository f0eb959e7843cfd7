// Members in the middle of a rollout: the Pods of `outdated` members have an old spec, those of `upToDate` members the current spec.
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

export const outdatedPod = pod({ podHash: 'earlier' });
export const otherVoters = (short: string): readonly string[] => ['a', 'b', 'c'].filter((other) => other !== short);
export const upToDate = (short: string, ...modifiers: readonly MemberModifier[]) =>
  member(short, voter(), connectedTo(...otherVoters(short)), ...modifiers);
export const outdatedVoter = (short: string, ...modifiers: readonly MemberModifier[]) =>
  upToDate(short, outdatedPod, ...modifiers);
export const allOutdated = members(outdatedVoter('a'), outdatedVoter('b'), outdatedVoter('c'));

export const restartVerdict = (name: string) =>
  ({ kind: 'act', reason: 'RestartingMember', steps: [`DryRunPod ${name}`, `EvictPod ${name}`] }) as const;
export const waitVerdict = (reason: string) => ({ kind: 'wait', reason, holds: [] }) as const;

/** A maintenance window of one hour. The observation is at midnight. */
export const withWindow = (schedule: string): Modifier =>
  withSpec({ maintenance: { windows: [{ schedule, duration: '1h' }] } });
export const windowOpensAt2am = withWindow('0 2 * * *');

/** A restart was requested five seconds ago. */
export const restartRequested = (changes: Partial<NonNullable<Observed['restart']>> = {}): Modifier => {
  const restart = { at: moment - 5_000, operations: ['nightly'], ignoresWindows: false, ...changes };
  return (o) => ({ ...o, restart });
};

/** The Pod was created so many seconds from now. */
export const podCreatedIn = (seconds: number): MemberModifier => pod({ createdAt: moment + seconds * 1000 });

const specChange = { resources: { requests: { cpu: '2' } } };

/** The spec has changed, and only Pods with `podWithChange` have the change. */
export const specChanged = withSpec(specChange);
/** The hash of a Pod that has the change of `specChanged`. */
export const podWithChange = pod({ podHash: podHashesOf(exampleSpec(specChange), settings, '3.6.16').pod });
