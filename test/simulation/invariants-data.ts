// Invariants on steps while the voters' data differs. Checked against their true data, where the operator could know
// it.
import type { StepInvariants } from './invariants-versions.ts';
import { answersOperator, isUp, voters, type SimState, type SimMember } from './state.ts';

export const contentOf = ({ fault, content }: SimMember): string => (fault === 'differs' ? 'other' : content);

/** The data of more than half of all voters. Undefined: nobody can say which data is right. */
function majorityContent(w: SimState): string | undefined {
  const all = voters(w).map(contentOf);
  return all.find((content) => all.filter((other) => other === content).length > all.length / 2);
}

const serves = (m: SimMember): boolean => isUp(m) && answersOperator(m);

/** Voters that serve have different data, and no majority of all voters shows the same. */
export function lacksDataMajority(w: SimState): boolean {
  const seen = voters(w).filter(serves).map(contentOf);
  const isMajority = (content: string) => seen.filter((other) => other === content).length > voters(w).length / 2;
  return new Set(seen).size > 1 && !seen.some(isMajority);
}

/** Most voters have other data, and a comparison or the check at boot shows that. */
export function isCorrupt(w: SimState, m: SimMember): boolean {
  const right = majorityContent(w);
  return (
    m.listed === 'voter' && right !== undefined && contentOf(m) !== right && (serves(m) || m.latch.data === 'Differs')
  );
}

/** Whether a database file is so large that a copy or a hash takes long. A full one is. */
export const hasLargeFile = (w: SimState): boolean => w.isLarge || w.members.some(({ fault }) => fault === 'full');

const hasCorruptVoter = (w: SimState): boolean => w.members.some((m) => isCorrupt(w, m));
const hasCorruptLeader = (w: SimState): boolean => w.members.some((m) => m.name === w.leader && isCorrupt(w, m));

export const additionDataInvariants: StepInvariants = {
  'adds a member while nobody knows which data is right': ({ before }) => lacksDataMajority(before),
  'adds a member that copies wrong data': ({ before }) => hasCorruptLeader(before),
  'adds a member beside a corrupt one that could leave first': ({ before }) =>
    hasCorruptVoter(before) && !hasLargeFile(before),
  'adds a member beside a corrupt one while another voter is not well': ({ before }) =>
    hasCorruptVoter(before) && voters(before).some((m) => !serves(m) && !isCorrupt(before, m)),
};

export const promotionDataInvariants: StepInvariants = {
  'promotes a member while nobody knows which data is right': ({ before }) => lacksDataMajority(before),
  'promotes a copy of wrong data': ({ before, m }) => contentOf(m) !== (majorityContent(before) ?? contentOf(m)),
};

export const removalDataInvariants: StepInvariants = {
  'removes a member while nobody knows which data is right': ({ before }) => lacksDataMajority(before),
  'removes a member with the right data before a corrupt one': ({ before, m }) =>
    serves(m) && !isCorrupt(before, m) && hasCorruptVoter(before),
  'removes a corrupt member while another voter is not well': ({ before, m }) =>
    isCorrupt(before, m) && voters(before).some((other) => !serves(other) && !isCorrupt(before, other)),
  'removes a corrupt member with a large database before its successor votes': ({ before, m, after }) =>
    isCorrupt(before, m) &&
    serves(m) &&
    before.isLarge &&
    !before.sticky &&
    voters(after).length < Math.min(3, before.size),
};

export const claimDataInvariants: StepInvariants = {
  'deletes the claim of a member with other data': ({ m }) => m.latch.removed === 'Corrupt',
  'deletes a claim while data differs': ({ before, m }) =>
    m.voted && (lacksDataMajority(before) || hasCorruptVoter(before)),
};

export const dataEndInvariants: Readonly<Record<string, (w: SimState) => boolean>> = {
  'settled with different data': (w) => new Set(voters(w).map(contentOf)).size > 1,
};

/** Whether only a person may delete this member's PVC. */
export const isClaimKeptForHuman = ({ byHand, latch }: SimMember): boolean => byHand || latch.removed === 'Corrupt';
