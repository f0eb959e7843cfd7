// Members in the middle of a rollout: the Pods of `outdated` members have an old spec, those of `upToDate` members the current spec.
import { hashesOf } from '../../../src/controllers/cluster/desired/pod.ts';
import type { Observed } from '../../../src/controllers/cluster/observed/observed.ts';
import { exampleSpec, settings } from '../../unit/controllers/cluster/desired/example.ts';
import { connectedTo } from './fates.ts';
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

export const earlier = pod({ podHash: 'earlier' });
export const others = (short: string): readonly string[] => ['a', 'b', 'c'].filter((other) => other !== short);
export const now = (short: string, ...modifiers: readonly MemberModifier[]) =>
  member(short, voter(), connectedTo(...others(short)), ...modifiers);
export const old = (short: string, ...modifiers: readonly MemberModifier[]) => now(short, earlier, ...modifiers);
export const all = members(old('a'), old('b'), old('c'));

export const restarts = (name: string) =>
  ({ kind: 'act', reason: 'RestartingMember', steps: [`EvictPod ${name}`] }) as const;
export const waits = (reason: string) => ({ kind: 'wait', reason, holds: [] }) as const;

/** A maintenance window of one hour. The observation is at midnight. */
export const windows = (schedule: string): Modifier =>
  withSpec({ maintenance: { windows: [{ schedule, duration: '1h' }] } });
export const closedUntil2 = windows('0 2 * * *');

/** A restart was requested five seconds ago. */
export const asked = (changes: Partial<NonNullable<Observed['restart']>> = {}): Modifier => {
  const restart = { at: moment - 5_000, operations: ['nightly'], ignoresWindows: false, ...changes };
  return (o) => ({ ...o, restart });
};

/** The Pod was created so many seconds from now. */
export const made = (seconds: number): MemberModifier => pod({ createdAt: moment + seconds * 1000 });

const changes = { resources: { requests: { cpu: '2' } } };

/** The spec has changed, and only Pods with `podWithChange` have the change. */
export const specChanged = withSpec(changes);
/** The hash of a Pod that has the change of `specChanged`. */
export const madeSince = pod({ podHash: hashesOf(exampleSpec(changes), settings, '3.6.16').pod });
