// Builders for table tests: observations of members that have to be replaced or removed.
import type { Observed } from '../../../src/controllers/cluster/observed/observed.ts';
import { leavingMembers } from '../../../src/controllers/cluster/gates/leaving.ts';
import type { ObservedMember } from '../../../src/controllers/cluster/observed/member.ts';
import type { NodeFacts } from '../../../src/controllers/cluster/observed/node.ts';
import type { RetainedObject } from '../../../src/controllers/cluster/observed/claim.ts';
import type { Timer } from '../../../src/controllers/cluster/observed/observed.ts';
import {
  claim,
  down,
  listedAs,
  member,
  nameOf,
  noClaim,
  noPod,
  now,
  running,
  voter,
  type MemberModifier,
  type Modifier,
} from './observed.ts';

/** A voter whose PVC and Pod are gone. A read by name has confirmed that for the PVC. */
export const lostVoter = (short: string): ObservedMember => ({
  ...member(short, voter(), noPod(), noClaim(), listedAs('voter')),
  claimGone: true,
});

/** A voter that still serves, on a PVC that is being deleted. */
export const voterOnDeletedClaim = (short: string, ...modifiers: readonly MemberModifier[]): ObservedMember =>
  member(short, voter(), claim({ deleting: true }), ...modifiers);

/** Its container has ended. */
export const downVoter = (short: string, ...modifiers: readonly MemberModifier[]): ObservedMember =>
  member(short, voter(), down(), ...modifiers);

/** The members that it has connections to. */
export const connectedTo = (...shorts: readonly string[]): MemberModifier =>
  running({ activePeers: shorts.map((short) => `${short}1`) });

/** Sets a member's probe result counts, by hex ID of each peer that it considers inactive. `shorts` are its active peers. */
export const probing = (probes: Readonly<Record<string, number>>, ...shorts: readonly string[]): MemberModifier =>
  running({ activePeers: shorts.map((short) => `${short}1`), probes });

/** The member was down in every observation of the last `ms`. */
export const downFor =
  (short: string, ms: number): Modifier =>
  (o) =>
    timerRunningFor(`down ${short}1`, ms)(o);

export const timerRunningFor =
  (timer: Timer, ms: number): Modifier =>
  (o) => {
    const before = o.earlier ?? { now: now - 250, numbersAt: now, learners: {}, since: {} };
    return { ...o, earlier: { ...before, since: { ...before.since, [timer]: now - ms } } };
  };

/** The node of this member (`node-a` of a). */
export const nodeIs =
  (short: string, changes: Partial<NodeFacts> = {}): Modifier =>
  (o) => ({
    ...o,
    nodes: { ...o.nodes, [`node-${short}`]: { gone: false, ready: true, cordoned: false, ...changes } },
  });

/** These voters answer another membership list. */
export const disagreeing =
  (first: string, ...more: readonly string[]): Modifier =>
  (o) => ({ ...o, membership: o.membership.known ? { ...o.membership, disagreeing: [first, ...more] } : o.membership });

/** The last observations moved leadership away from this member. */
export const leadershipMovedFrom =
  (short: string, times: number): Modifier =>
  (o) => ({
    ...o,
    earlier: {
      now: now - 250,
      numbersAt: now,
      learners: {},
      since: {},
      ...o.earlier,
      moved: { from: `${short}1`, times },
    },
  });

export const claimOfEarlierCluster = (name: string): RetainedObject => ({
  kind: 'Claim',
  name,
  uid: `claim of a namesake ${name}`,
  clusterUID: 'namesake',
  deleting: false,
  orphaned: true,
  latch: {},
});

export const namesOf = (...shorts: readonly string[]): readonly string[] => shorts.map(nameOf);

/** Each member that must leave, with the kind of its fate. */
export const leavingMemberKinds = (o: Observed): readonly string[] =>
  [...leavingMembers(o)].map(([{ name }, { kind }]) => `${name} ${kind}`);

/** Why each member must leave, for a golden file. */
export const formatLeaveCauses = (o: Observed): string => [...leavingMembers(o)].map(([, { why }]) => why).join('\n');
