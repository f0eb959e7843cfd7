// Simulates an in-place restore: an EtcdOperation replaces a cluster's data with a snapshot's. Its new member and the
// old members are detached from the members of the cluster: no other rule may touch them.
import type { Step, StepKind } from '../../src/controllers/cluster/steps/step.ts';
import type { StepCase, StepInvariants } from './invariants-versions.ts';
import { restoresFromLaggingMember, readsLog, afterRecovery, recoveryInvariants } from './quorum-lost.ts';
import {
  upsertMember,
  isListed,
  nameOf,
  newMember,
  isRunning,
  type Replacement,
  type SimState,
  type SimMember,
} from './state.ts';

const requestedReplacement: Replacement = {
  isAsked: true,
  prepared: undefined,
  successor: undefined,
  isDecided: false,
  old: [],
};

/** Adds an EtcdOperation that requests an in-place restore. */
export const withRestoreRequested = (w: SimState): SimState => ({ ...w, replacement: requestedReplacement });

const detachedMembers = ({ replacement }: SimState): readonly SimMember[] => [
  ...(replacement?.successor === undefined ? [] : [replacement.successor]),
  ...(replacement?.old ?? []),
];

export const findMember = (w: SimState, name: string): SimMember | undefined =>
  [...w.members, ...detachedMembers(w)].find((m) => m.name === name);

/** Whether the member is the restore's new member, even before it has a PVC, or an old one. */
export const isDetached = (w: SimState, name: string): boolean =>
  detachedMembers(w).some((m) => m.name === name) || w.replacement?.prepared === name;

/** Changes a member, in the cluster or detached. */
export function changeMember(w: SimState, name: string, changes: Partial<SimMember>): SimState {
  const { replacement } = w;
  if (replacement === undefined || !isDetached(w, name)) return upsertMember(w, name, changes);
  const { successor = newMember(name), old } = replacement;
  const isOld = old.some((m) => m.name === name);
  const changed = isOld
    ? { old: old.map((m) => (m.name === name ? { ...m, ...changes } : m)) }
    : { successor: { ...successor, ...changes } };
  return { ...w, replacement: { ...replacement, ...changed } };
}

type StepOf<K extends Step['kind']> = Extract<Step, { kind: K }>;

export function recordRestore({ restore }: StepOf<'RecordRestore'>, w: SimState): SimState {
  if (w.replacement === undefined) return w;
  const prepared = restore?.bootstrap.members[0];
  const named = prepared === nameOf(w.named) ? w.named + 1 : w.named;
  return { ...w, named, replacement: { ...w.replacement, prepared } };
}

/** The old members run on, and belong to the cluster no more. */
export function replaceData(step: StepOf<'ReplaceData'>, w: SimState): SimState {
  const { replacement, members, quorumLost } = w;
  if (replacement === undefined) return w;
  const bootstrap = step.bootstrap.members;
  return {
    ...w,
    named: bootstrap[0] === nameOf(w.named) ? w.named + 1 : w.named,
    members: [],
    leader: undefined,
    clusterID: false,
    restores: true,
    isOrdered: true,
    bootstrap,
    quorumLost: quorumLost && afterRecovery(quorumLost, step),
    replacement: { ...replacement, isAsked: false, prepared: undefined, isDecided: true, old: members },
  };
}

/** A first member that `status.bootstrap` no longer names becomes an old member. */
export function withoutDiscardedMember(w: SimState, [first]: readonly string[]): SimState {
  const { replacement, members, named } = w;
  if (replacement?.isDecided !== true || first === w.bootstrap?.[0]) return w;
  const old = [...replacement.old, ...members];
  return { ...w, named: named + 1, members: [], leader: undefined, replacement: { ...replacement, old } };
}

/** The cluster has its old ID again, and no member. */
export const abandonRecovery = (w: SimState): SimState => ({
  ...w,
  clusterID: true,
  restores: false,
  bootstrap: undefined,
  replacement: w.replacement && { ...w.replacement, isDecided: false },
});

export function adoptClaim({ member }: StepOf<'AdoptClaim'>, w: SimState): SimState {
  const successor = w.replacement?.successor;
  if (w.replacement === undefined || successor?.name !== member) return w;
  return upsertMember({ ...w, replacement: { ...w.replacement, successor: undefined } }, member, successor);
}

export function releaseClaim({ member }: StepOf<'ReleaseClaim'>, w: SimState): SimState {
  if (w.replacement === undefined) return w;
  const { replacement, quorumLost } = w;
  const old = replacement.old.filter(({ name }) => name !== member);
  const released = [...(quorumLost?.released ?? []), ...replacement.old.filter(({ name }) => name === member)];
  return { ...w, replacement: { ...replacement, old }, quorumLost: quorumLost && { ...quorumLost, released } };
}

/** Advances the detached members. `move`: what becomes of a Pod and its PVC. */
export function advanceDetached(w: SimState, move: (m: SimMember) => Partial<SimMember>): SimState {
  if (w.replacement === undefined) return w;
  const { successor, old } = w.replacement;
  const moved = [...old, ...(successor === undefined ? [] : [successor])].map((m) => ({ ...m, ...move(m) }));
  const left = moved.filter((m) => m.claim !== 'none' || hasPod(m) || m.restorePod !== 'none' || m.ticket !== 'none');
  const isSuccessor = ({ name }: SimMember): boolean => name === successor?.name;
  return {
    ...w,
    replacement: { ...w.replacement, successor: left.find(isSuccessor), old: left.filter((m) => !isSuccessor(m)) },
  };
}

/** Whether an old member still runs, so that two clusters would serve. */
export const hasRunningOldMember = ({ replacement }: SimState): boolean => replacement?.old.some(isRunning) === true;

const isOld = (w: SimState, m: SimMember): boolean => w.replacement?.old.some(({ name }) => name === m.name) === true;

/** Invariants on steps that concern a detached member. */
export const detachedMemberInvariants: Readonly<Partial<Record<StepKind, StepInvariants>>> = {
  ReplaceData: {
    ...Object.fromEntries(
      Object.entries(recoveryInvariants).map(([sentence, is]) => [
        sentence,
        ({ before, step }: StepCase) => isRecovery(step) && is(before, step),
      ]),
    ),
    'ends the old members before the new data is complete': ({ before, step }) =>
      !isRecovery(step) && !isComplete(before.replacement?.successor),
  },
  DeleteClaim: {
    'deletes the data of the old cluster': ({ before, m }) => isOld(before, m) && m.data,
    'deletes the new data though the old cluster ends': ({ before, m }) =>
      before.replacement?.isDecided === true && isDetached(before, m.name) && m.data,
    'deletes data that only a person deletes': ({ before, step }) => isReleased(before, step),
  },
  CreateRestorePod: {
    'restores a snapshot over data': ({ m, step }) =>
      restoresData(step) && (m.hasRun || m.pod !== 'none' || isListed(m)),
    'restores a snapshot to a disk without a note': ({ m, step }) => restoresData(step) && m.latch.restored !== 'No',
    'reads the log of a member that possibly writes': ({ m, step }) => !restoresData(step) && m.pod !== 'none',
    'continues with less data than is left': ({ before, step }) =>
      restoresData(step) && restoresFromLaggingMember(before, step),
  },
  ReleasePod: {
    'lets go of a Pod that nobody gave up': ({ before, m }) => before.quorumLost?.givenUp.includes(m.name) !== true,
  },
  ReleaseClaim: {
    'gives up an old claim without its note': ({ m }) =>
      m.data && m.latch.removed !== 'Superseded' && m.latch.removed !== 'Corrupt',
    'gives up an old claim while its Pod runs': ({ m }) => m.pod !== 'none',
  },
  AdoptClaim: {
    'takes the new data over beside old members': ({ before }) => before.replacement?.old.some(hasPod) === true,
    'takes over data that was given up': ({ before, step }) => isReleased(before, step),
  },
  CreatePod: { 'runs a member apart from the cluster': ({ before, m }) => isOld(before, m) },
  WriteTicket: { 'lets a member start apart from the cluster': ({ before, m }) => isDetached(before, m.name) },
};

const isComplete = (m: SimMember | undefined): boolean =>
  m?.claim === 'bound' && m.data && m.restorePod === 'none' && m.latch.restored !== 'No';

const isRecovery = (step: Step): step is StepOf<'ReplaceData'> =>
  step.kind === 'ReplaceData' && step.bootstrap.survivors !== undefined;

const restoresData = (step: Step): step is StepOf<'CreateRestorePod'> =>
  step.kind === 'CreateRestorePod' && !readsLog(step);

const isReleased = ({ quorumLost }: SimState, step: Step): boolean =>
  'member' in step && quorumLost?.released.some(({ name }) => name === step.member) === true;

const hasPod = ({ pod }: SimMember): boolean => pod !== 'none';

/** The violated end-state invariants of an in-place restore. */
export function replacementViolations({ replacement, size, paused }: SimState, isSettled: boolean): readonly string[] {
  if (replacement === undefined || size === 0 || paused) return [];
  const { isAsked, prepared, old, successor } = replacement;
  const faults = {
    'settled though an operation asks for other data': isSettled && isAsked,
    'what was prepared in vain is left': isSettled && !isAsked && (prepared !== undefined || successor !== undefined),
    'settled beside old members': isSettled && old.length > 0,
  };
  return Object.entries(faults).flatMap(([sentence, is]) => (is ? [sentence] : []));
}

/**
 * Disturbances: the request is withdrawn, the new volume is lost, or its Pod never runs, or fails; or the node of an
 * old member is lost.
 */
export function* replacementDisturbances(w: SimState): Generator<SimState> {
  const { replacement } = w;
  if (replacement === undefined) return;
  if (replacement.isAsked) yield { ...w, replacement: { ...replacement, isAsked: false } };
  const { successor, old } = replacement;
  if (successor !== undefined) {
    for (const problem of newMemberFaults)
      yield { ...w, replacement: { ...replacement, successor: { ...successor, ...problem } } };
  }
  const [first, ...others] = old;
  if (first !== undefined)
    yield { ...w, replacement: { ...replacement, old: [{ ...first, node: 'lost' }, ...others] } };
}

const newMemberFaults: readonly Partial<SimMember>[] = [
  { claim: 'deleting' },
  { fault: 'pending' },
  { fault: 'crashes' },
];
