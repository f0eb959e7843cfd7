// Initial states in the middle of a version change: every intermediate point of a minor upgrade, a downgrade, and one
// that was reverted.
import {
  addedLearner,
  learnerConditions,
  leftoverConditions,
  memberWithClaim,
  newMemberConditions,
  voterConditions,
  type Condition,
} from './conditions.ts';
import { versionFields, statesPerLeader, type ExtraMembers, type MemberBaseline } from './enumerate.ts';
import { minorNumberOf } from './versions.ts';
import type { SimState, SimMember } from './state.ts';

/** A change by one minor version. */
export interface Hop {
  readonly from: string;
  readonly to: string;
}

/** How many voters there are, and how many are wanted. */
interface VoterCounts {
  readonly count: number;
  readonly size: number;
}

export const hops: readonly Hop[] = [
  { from: '3.4.31', to: '3.5.35' },
  { from: '3.5.35', to: '3.6.16' },
  { from: '3.6.16', to: '3.7.3' },
];

/** The versions that the spec may ask for: one or two minors up, down, back, another patch, and the running one. */
export const targetVersions = ['3.4.31', '3.5.35', '3.6.15', '3.6.16', '3.7.3'] as const;

/** One stage of a version change: the state of the cluster, and of each voter. */
interface Stage extends MemberBaseline {
  readonly odd: Partial<SimState>;
}

export const minorOf = (version: string): string => version.replace(/\.\d+$/, '');

/** Each number of voters already moved to the new version, with and without that version latched for the next voter. */
function* mixedVersionStages(
  { from, to }: Hop,
  { count, size }: VoterCounts,
  also: Partial<SimMember>,
): Generator<MemberBaseline> {
  const before = { ...versionFields(from), ...also };
  const after = { ...versionFields(to), ...also };
  const between = { ...before, noted: to };
  for (let moved = 0; moved <= count; moved += 1) {
    // The only voter is replaced instead.
    for (const next of moved < count && size > 1 ? [before, between] : [before])
      yield {
        voter: (i) => (i < moved ? after : i === moved ? next : before),
        others: moved === count ? after : before,
      };
  }
}

/** The stages of an upgrade. The cluster version stays the older one until the last. */
function* upgradeStages(hop: Hop, voters: VoterCounts): Generator<Stage> {
  const from = minorOf(hop.from);
  const to = minorOf(hop.to);
  const odd = { clusterVersion: from };
  // Nobody goes to 3.6 or 3.7 before a raft snapshot of each is noted.
  const also = { ...(minorNumberOf(to) < 7 && { hasOldEntries: true }), ...(minorNumberOf(to) > 5 && { proof: from }) };
  for (const is of minorNumberOf(to) < 7 ? [] : raftSnapshotStages(hop.from)) yield { ...is, odd };
  for (const is of mixedVersionStages(hop, voters, { stored: from, ...also })) yield { ...is, odd };
  const all = { ...versionFields(hop.to), ...also };
  yield { voter: () => all, others: all, odd: { clusterVersion: to } };
}

/**
 * Stages before 3.7: no raft snapshot was written since leaving 3.5; or one was, and it is latched for no voter or for
 * the first only.
 */
function raftSnapshotStages(version: string): readonly MemberBaseline[] {
  const [none, unnoted] = [{ hasOldEntries: true }, {}].map((proof) => ({ ...versionFields(version), ...proof }));
  const noted = { ...unnoted, proof: minorOf(version) };
  return [none, unnoted].flatMap((is = {}) => [
    { voter: () => is, others: is },
    { voter: (i) => (i === 0 ? noted : is), others: is },
  ]);
}

/**
 * The stages of a downgrade that is enabled in etcd. A member back on 3.5 again writes what 3.7 can't read; that is
 * latched beforehand.
 */
function* downgradeStages(hop: Hop, voters: VoterCounts): Generator<Stage> {
  const from = minorOf(hop.from);
  const to = minorOf(hop.to);
  const forgotten = { stored: to, proof: 'none', hasOldEntries: minorNumberOf(to) < 6 };
  for (const ordered of [to, undefined]) {
    const odd = { downgrade: to, ordered };
    for (const proof of ['3.6', 'none']) {
      const all = { ...versionFields(hop.from), proof };
      for (const clusterVersion of [from, to]) yield { voter: () => all, others: all, odd: { ...odd, clusterVersion } };
    }
    for (const is of mixedVersionStages(hop, voters, forgotten)) yield { ...is, odd: { ...odd, clusterVersion: to } };
  }
  // It was cancelled, or has ended by itself, and that is not known yet.
  for (const is of mixedVersionStages(hop, voters, forgotten))
    yield { ...is, odd: { ordered: to, clusterVersion: to } };
}

/** All upgrade and downgrade stages. There is no downgrade to 3.4. */
function allStages(voters: VoterCounts): readonly Stage[] {
  return hops.flatMap((hop) => {
    const back = { from: hop.to, to: hop.from };
    return [...upgradeStages(hop, voters), ...(minorNumberOf(hop.from) < 5 ? [] : downgradeStages(back, voters))];
  });
}

/** Every stage of a version change, without a fault. */
export function* versionChangeStates(count: number, sizes: readonly number[]): Generator<SimState> {
  for (const size of sizes) {
    for (const { odd, ...is } of allStages({ count, size }))
      for (const asks of targetVersions) yield* statesPerLeader(size, count, [], [], { ...odd, asks }, is);
  }
}

/** Every stage with one fault: in the first or last voter, or in a member that joins or has left. */
export function* faultyVersionChangeStates(count: number, sizes: readonly number[]): Generator<SimState> {
  for (const size of sizes) {
    for (const { odd, ...is } of allStages({ count, size })) {
      for (const asks of targetVersions) {
        for (const [chosen, rest] of singleFaults(count, odd.downgrade !== undefined))
          yield* statesPerLeader(size, count, chosen, rest, { ...odd, asks }, is);
      }
    }
  }
}

const noFault: Condition = () => ({});

/** Each condition, applied to one member. */
export function* singleFaults(
  count: number,
  isDowngrading = false,
): Generator<readonly [readonly Condition[], ExtraMembers]> {
  for (const condition of Object.values(voterConditions)) {
    yield [[condition], []];
    if (count > 1) yield [[...Array.from({ length: count - 1 }, () => noFault), condition], []];
  }
  const newMembers = [...Object.values(newMemberConditions), ...Object.values(leftoverConditions)];
  for (const condition of newMembers) yield [[], [[condition, memberWithClaim]]];
  // Nobody can have joined while a downgrade is enabled.
  if (isDowngrading) return;
  for (const condition of Object.values(learnerConditions)) yield [[], [[condition, addedLearner]]];
}
