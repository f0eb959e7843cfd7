// Invariants on steps while the voters' data differs. Checked against their true data, where the operator could know it.
import type { Dangers } from './judge-versions.ts';
import { isSeen, isUp, voters, type World, type WorldMember } from './world.ts';

export const contentOf = ({ fault, content }: WorldMember): string => (fault === 'differs' ? 'other' : content);

/** The data of more than half of all voters. Undefined: nobody can say which data is right. */
function rightContent(w: World): string | undefined {
  const all = voters(w).map(contentOf);
  return all.find((content) => all.filter((other) => other === content).length > all.length / 2);
}

const serves = (m: WorldMember): boolean => isUp(m) && isSeen(m);

/** Voters that serve have different data, and no majority of all voters shows the same. */
export function isUndecided(w: World): boolean {
  const seen = voters(w).filter(serves).map(contentOf);
  const isMajority = (content: string) => seen.filter((other) => other === content).length > voters(w).length / 2;
  return new Set(seen).size > 1 && !seen.some(isMajority);
}

/** Most voters have other data, and a comparison or the check at boot shows that. */
export function isCorrupt(w: World, m: WorldMember): boolean {
  const right = rightContent(w);
  return (
    m.listed === 'voter' && right !== undefined && contentOf(m) !== right && (serves(m) || m.latch.data === 'Differs')
  );
}

const hasCorrupt = (w: World): boolean => w.members.some((m) => isCorrupt(w, m));
const isLedWrongly = (w: World): boolean => w.members.some((m) => m.name === w.leader && isCorrupt(w, m));

export const joiningByData: Dangers = {
  'adds a member while nobody knows which data is right': ({ before }) => isUndecided(before),
  'adds a member that copies wrong data': ({ before }) => isLedWrongly(before),
  'adds a member beside a corrupt one that could leave first': ({ before }) => hasCorrupt(before) && !before.isLarge,
  'adds a member beside a corrupt one while another voter is not well': ({ before }) =>
    hasCorrupt(before) && voters(before).some((m) => !serves(m) && !isCorrupt(before, m)),
};

export const promotionByData: Dangers = {
  'promotes a member while nobody knows which data is right': ({ before }) => isUndecided(before),
  'promotes a copy of wrong data': ({ before, m }) => contentOf(m) !== (rightContent(before) ?? contentOf(m)),
};

export const removalByData: Dangers = {
  'removes a member while nobody knows which data is right': ({ before }) => isUndecided(before),
  'removes a member with the right data before a corrupt one': ({ before, m }) =>
    serves(m) && !isCorrupt(before, m) && hasCorrupt(before),
  'removes a corrupt member while another voter is not well': ({ before, m }) =>
    isCorrupt(before, m) && voters(before).some((other) => !serves(other) && !isCorrupt(before, other)),
  'removes a corrupt member with a large database before its successor votes': ({ before, m, after }) =>
    isCorrupt(before, m) &&
    serves(m) &&
    before.isLarge &&
    !before.sticky &&
    voters(after).length < Math.min(3, before.size),
};

export const claimsByData: Dangers = {
  'deletes the claim of a member with other data': ({ m }) => m.latch.removed === 'Corrupt',
  'deletes a claim while data differs': ({ before, m }) => m.voted && (isUndecided(before) || hasCorrupt(before)),
};

export const endsOfData: Readonly<Record<string, (w: World) => boolean>> = {
  'settled with different data': (w) => new Set(voters(w).map(contentOf)).size > 1,
};

/** Whether only a person may delete this member's PVC. */
export const isSetAside = ({ byHand, latch }: WorldMember): boolean => byHand || latch.removed === 'Corrupt';
