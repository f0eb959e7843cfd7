// Invariants on the steps and end states of a version change. Checked against the true simulation state.
import { minorOf } from '../../src/etcd/versions.ts';
import { upgradePathTo } from '../../src/etcd/upgrade-path.ts';
import type { Step } from '../../src/controllers/cluster/steps/step.ts';
import { restartsLeft } from './certificates.ts';
import {
  isDowngradeVisible,
  etcdAcceptsDowngrade,
  minorNumberOf,
  joinFailureReason,
  startFailureReason,
} from './versions.ts';
import { isUp, learnerOf, voters, type SimState, type SimMember } from './state.ts';

/** Whether the member has another spec or version than is asked for, provided that version can be reached. */
export const isOutdated = (w: SimState, m: SimMember): boolean =>
  (m.outdated !== 'no' || hasOtherVersion(w, m) || restartsLeft(w, m) > 0) && isTargetVersionReachable(w);

/** Whether the spec asks for an older minor than the member runs. No new member can replace it then. */
export const needsDowngrade = ({ asks }: SimState, { image }: SimMember): boolean =>
  minorNumberOf(asks) < minorNumberOf(image);

const hasOtherVersion = ({ asks }: SimState, { noted, pod, image }: SimMember): boolean =>
  noted !== asks || (pod !== 'none' && image !== asks);

/** Whether a path leads from the voters' latched versions to the spec's. */
export const isTargetVersionReachable = (w: SimState): boolean =>
  upgradePathTo(
    voters(w).map(({ noted }) => noted),
    w.asks,
  ) !== undefined;

/** Whether somebody else enabled a downgrade that is unfinished and does not lead towards the spec's version. */
export function isForeignDowngrade(w: SimState): boolean {
  const to = w.downgrade;
  if (
    to === undefined ||
    w.ordered === to ||
    (isTargetVersionReachable(w) && minorNumberOf(w.asks) <= minorNumberOf(to))
  )
    return false;
  return voters(w).some(({ image }) => minorNumberOf(image) > minorNumberOf(to));
}

/** A step to check: its member, and the simulation state before and after it. */
export interface StepCase {
  readonly before: SimState;
  readonly m: SimMember;
  readonly after: SimState;
  readonly step: Step;
}

/** Maps the description of a violation to the predicate that detects it in a step. */
export type StepInvariants = Readonly<Record<string, (c: StepCase) => boolean>>;

/** The X.Y.Z that the member starts with after the step. */
export const versionAfter = ({ m, after, step }: StepCase): string =>
  (['DeletePod', 'EvictPod'].includes(step.kind)
    ? undefined
    : after.members.find(({ name }) => name === m.name)?.image) ?? m.noted;

/** Whether the snapshot before a version change is still due. Members with different versions do not wait for one. */
const awaitsSnapshot = ({ before }: StepCase): boolean =>
  ['none', 'taking'].includes(before.backup) &&
  before.downgrade === undefined &&
  new Set(voters(before).flatMap(({ image, noted }) => [image, noted])).size === 1;

/** Whether the member's latched version differs from a voter's. A new member can get the voters' version again. */
const isNewVersion = ({ before }: StepCase, { noted }: SimMember): boolean =>
  voters(before).some((m) => m.noted !== noted);

export const versionLatchInvariants: StepInvariants = {
  'changes the version before a snapshot is complete': (c) =>
    awaitsSnapshot(c) &&
    c.after.members.some((m) => m.name === c.m.name && m.noted !== c.m.noted && isNewVersion(c, m)),
};

export const startVersionInvariants: StepInvariants = {
  'starts a member on what it can not read': (c) =>
    c.m.data && startFailureReason(c.before, c.m, versionAfter(c)) !== undefined,
  'starts a member with a version that is not noted': (c) => versionAfter(c) !== c.m.noted,
};

export const creationVersionInvariants: StepInvariants = {
  'makes a member during a downgrade': ({ before }) => isDowngradeVisible(before),
};

export const additionVersionInvariants: StepInvariants = {
  'adds a member of another version before a snapshot is complete': (c) =>
    awaitsSnapshot(c) && voters(c.before).some(({ noted }) => noted !== c.m.noted),
  'adds a member during a downgrade': ({ before }) => isDowngradeVisible(before),
  'adds a member that can not join': ({ before, m }) => joinFailureReason(before, m.image) !== undefined,
};

const downgradeTarget = (c: StepCase): string => (c.step.kind === 'EnableDowngrade' ? c.step.version : '');

export const enableDowngradeInvariants: StepInvariants = {
  'enables a downgrade before a snapshot is complete': awaitsSnapshot,
  'enables a downgrade that etcd refuses': (c) => !etcdAcceptsDowngrade(c.before, downgradeTarget(c)),
  'enables a downgrade on a server before 3.6': ({ m }) => minorNumberOf(m.image) < 6,
  'enables a downgrade that the spec does not ask for': (c) =>
    minorNumberOf(c.before.asks) > minorNumberOf(downgradeTarget(c)),
  'enables a downgrade while a member joins': ({ before }) => learnerOf(before) !== undefined,
  'enables a downgrade that does not come about': (c) =>
    c.before.members.some((m) => isUp(m) && minorNumberOf(m.image) !== minorNumberOf(downgradeTarget(c)) + 1),
};

export const cancelDowngradeInvariants: StepInvariants = {
  'cancels a downgrade that there is not': ({ before }) => before.downgrade === undefined,
  "cancels somebody else's downgrade": ({ before }) => isForeignDowngrade(before),
};

export const writeEntriesInvariants: StepInvariants = {
  'writes entries for nothing': ({ before }) =>
    before.clusterVersion === '3.4' || minorNumberOf(before.asks) <= minorNumberOf(before.clusterVersion),
};

export const versionEndInvariants: Readonly<Record<string, (w: SimState) => boolean>> = {
  'settled with a member of another version': (w) => voters(w).some((m) => hasOtherVersion(w, m)),
  'settled with a downgrade under way': (w) => w.downgrade !== undefined,
  'settled on another cluster version': (w) => w.clusterVersion !== minorOf(w.asks),
};
