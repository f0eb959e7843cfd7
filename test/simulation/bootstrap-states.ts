// Initial states of clusters that are being bootstrapped, empty or from a snapshot.
import { emptyState, nameOf, newMember, noLatch, type SimState, type SimMember } from './state.ts';

export function* bootstrapStates(sizes: readonly number[]): Generator<SimState> {
  for (const size of sizes) {
    const empty: SimState = { ...emptyState, size };
    yield empty;
    const bootstrap = Array.from({ length: size }, (_, i) => nameOf(i));
    const member = (i: number, changes: Partial<SimMember>) =>
      newMember(nameOf(i), { claim: 'bound', service: true, pod: 'awaitsTicket', role: 'voter', ...changes });
    const recorded = { ...empty, services: true, bootstrap, named: size };
    for (const stage of bootstrapStages) {
      for (const problem of Object.values(bootstrapFaults)) {
        yield {
          ...recorded,
          members: bootstrap.map((_, i) => member(i, { ...stage, ...(i === size - 1 && problem) })),
        };
        yield { ...recorded, members: bootstrap.map((_, i) => member(i, { ...stage, ...(i === 0 && problem) })) };
      }
    }
  }
}

const placedLatch = { ...noLatch, placed: true };

/** The fields of an initial member from the cluster's first start on. */
const inNewCluster: Partial<SimMember> = { listed: 'voter', added: 1, joined: true, voted: true, latch: placedLatch };

const bootstrapStages: readonly Partial<SimMember>[] = [
  { pod: 'none', service: false },
  { pod: 'pending' },
  {},
  { latch: placedLatch },
  { latch: placedLatch, ticket: 'new' },
  { ...inNewCluster, ticket: 'new', pod: 'running', data: true, hasRun: true },
];

const bootstrapFaults: Readonly<Record<string, Partial<SimMember>>> = {
  none: {},
  'its Pod is gone': { pod: 'none' },
  'its Pod cannot be run': { pod: 'pending', fault: 'pending' },
  'has its ticket': { ticket: 'new', latch: placedLatch },
  'has no ticket': { ticket: 'none', pod: 'awaitsTicket', data: false, hasRun: false },
  'has no ticket, and no Pod': { ticket: 'none', pod: 'none', data: false, hasRun: false },
  'has a ticket, and has not started': { ticket: 'new', pod: 'none', data: false, hasRun: false },
  'its claim is being deleted': { claim: 'deleting' },
  'its claim is gone': { claim: 'none', pod: 'pending', latch: noLatch },
  'hangs once it runs': { fault: 'hangs' },
};

/** Clusters that bootstrap from a snapshot, at each stage of the restore. */
export function* restoreStates(sizes: readonly number[]): Generator<SimState> {
  for (const size of sizes) {
    const empty: SimState = { ...emptyState, size, restores: true };
    yield empty;
    const name = nameOf(0);
    const recorded = { ...empty, services: true, bootstrap: [name], named: 1 };
    yield recorded;
    for (const stage of restoreStages) {
      for (const problem of restoreFaults) {
        const member = newMember(name, { claim: 'bound', service: true, ...stage, ...problem });
        yield { ...recorded, isOrdered: stage.latch?.placed === true, members: [member] };
      }
    }
  }
}

const unrestoredLatch = { ...noLatch, restored: 'No' };
const restoredLatch = { ...noLatch, restored: 'nightly.json' };
const readyToStart: Partial<SimMember> = { latch: restoredLatch, data: true, pod: 'awaitsTicket' };

const restoreStages: readonly Partial<SimMember>[] = [
  { latch: unrestoredLatch },
  { latch: unrestoredLatch, restorePod: 'working' },
  { latch: unrestoredLatch, restorePod: 'deleting' },
  { latch: unrestoredLatch, restorePod: 'done', data: true },
  { latch: restoredLatch, restorePod: 'done', data: true },
  { latch: restoredLatch, restorePod: 'deleting', data: true },
  { latch: restoredLatch, data: true },
  readyToStart,
  { ...readyToStart, latch: { ...restoredLatch, placed: true } },
  { ...readyToStart, latch: { ...restoredLatch, placed: true }, ticket: 'void' },
];

const restoreFaults: readonly Partial<SimMember>[] = [
  {},
  { service: false },
  { claim: 'deleting' },
  { fault: 'pending' },
  { fault: 'hangs' },
];
