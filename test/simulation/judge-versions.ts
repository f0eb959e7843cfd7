// Invariants on the steps and end states of a version change. Checked against the true simulation state.
import { minorOf } from '../../src/etcd/versions.ts';
import { pathTo } from '../../src/etcd/upgrade-path.ts';
import type { Step } from '../../src/controllers/cluster/steps/step.ts';
import { restartsLeft } from './certificates.ts';
import { isTold, mayEnable, numberOf, whyNotJoining, whyUnreadable } from './versions.ts';
import { isUp, learnerOf, voters, type World, type WorldMember } from './world.ts';

/** Whether the member has another spec or version than is asked for, provided that version can be reached. */
export const isOutdated = (w: World, m: WorldMember): boolean =>
  (m.outdated !== 'no' || isAnother(w, m) || restartsLeft(w, m) > 0) && isReachable(w);

/** Whether the spec asks for an older minor than the member runs. No new member can replace it then. */
export const isOnWayDown = ({ asks }: World, { image }: WorldMember): boolean => numberOf(asks) < numberOf(image);

const isAnother = ({ asks }: World, { noted, pod, image }: WorldMember): boolean =>
  noted !== asks || (pod !== 'none' && image !== asks);

/** Whether a path leads from the voters' latched versions to the spec's. */
export const isReachable = (w: World): boolean =>
  pathTo(
    voters(w).map(({ noted }) => noted),
    w.asks,
  ) !== undefined;

/** Whether somebody else enabled a downgrade that is unfinished and does not lead towards the spec's version. */
export function isForeign(w: World): boolean {
  const to = w.downgrade;
  if (to === undefined || w.ordered === to || (isReachable(w) && numberOf(w.asks) <= numberOf(to))) return false;
  return voters(w).some(({ image }) => numberOf(image) > numberOf(to));
}

/** A step to check: its member, and the simulation state before and after it. */
export interface Case {
  readonly before: World;
  readonly m: WorldMember;
  readonly after: World;
  readonly step: Step;
}

/** Maps the description of a violation to the predicate that detects it in a step. */
export type Dangers = Readonly<Record<string, (c: Case) => boolean>>;

/** The X.Y.Z that the member starts with after the step. */
export const versionAfter = ({ m, after, step }: Case): string =>
  (['DeletePod', 'EvictPod'].includes(step.kind)
    ? undefined
    : after.members.find(({ name }) => name === m.name)?.image) ?? m.noted;

/** Whether the snapshot before a version change is still due. Members with different versions do not wait for one. */
const isUnsaved = ({ before }: Case): boolean =>
  ['none', 'taking'].includes(before.backup) &&
  before.downgrade === undefined &&
  new Set(voters(before).flatMap(({ image, noted }) => [image, noted])).size === 1;

/** Whether the member's latched version differs from a voter's. A new member can get the voters' version again. */
const isNew = ({ before }: Case, { noted }: WorldMember): boolean => voters(before).some((m) => m.noted !== noted);

export const noting: Dangers = {
  'changes the version before a snapshot is complete': (c) =>
    isUnsaved(c) && c.after.members.some((m) => m.name === c.m.name && m.noted !== c.m.noted && isNew(c, m)),
};

export const starting: Dangers = {
  'starts a member on what it can not read': (c) =>
    c.m.data && whyUnreadable(c.before, c.m, versionAfter(c)) !== undefined,
  'starts a member with a version that is not noted': (c) => versionAfter(c) !== c.m.noted,
};

export const making: Dangers = {
  'makes a member during a downgrade': ({ before }) => isTold(before),
};

export const joining: Dangers = {
  'adds a member of another version before a snapshot is complete': (c) =>
    isUnsaved(c) && voters(c.before).some(({ noted }) => noted !== c.m.noted),
  'adds a member during a downgrade': ({ before }) => isTold(before),
  'adds a member that can not join': ({ before, m }) => whyNotJoining(before, m.image) !== undefined,
};

const goneDownTo = (c: Case): string => (c.step.kind === 'EnableDowngrade' ? c.step.version : '');

export const enabling: Dangers = {
  'enables a downgrade before a snapshot is complete': isUnsaved,
  'enables a downgrade that etcd refuses': (c) => !mayEnable(c.before, goneDownTo(c)),
  'enables a downgrade on a server before 3.6': ({ m }) => numberOf(m.image) < 6,
  'enables a downgrade that the spec does not ask for': (c) => numberOf(c.before.asks) > numberOf(goneDownTo(c)),
  'enables a downgrade while a member joins': ({ before }) => learnerOf(before) !== undefined,
  'enables a downgrade that does not come about': (c) =>
    c.before.members.some((m) => isUp(m) && numberOf(m.image) !== numberOf(goneDownTo(c)) + 1),
};

export const cancelling: Dangers = {
  'cancels a downgrade that there is not': ({ before }) => before.downgrade === undefined,
  "cancels somebody else's downgrade": ({ before }) => isForeign(before),
};

export const writing: Dangers = {
  'writes entries for nothing': ({ before }) =>
    before.clusterVersion === '3.4' || numberOf(before.asks) <= numberOf(before.clusterVersion),
};

export const endsOfVersions: Readonly<Record<string, (w: World) => boolean>> = {
  'settled with a member of another version': (w) => voters(w).some((m) => isAnother(w, m)),
  'settled with a downgrade under way': (w) => w.downgrade !== undefined,
  'settled on another cluster version': (w) => w.clusterVersion !== minorOf(w.asks),
};
