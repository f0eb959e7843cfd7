// Initial states of clusters that are being bootstrapped, empty or from a snapshot.
import { emptyWorld, nameOf, newMember, noLatch, type World, type WorldMember } from './world.ts';

export function* births(sizes: readonly number[]): Generator<World> {
  for (const size of sizes) {
    const empty: World = { ...emptyWorld, size };
    yield empty;
    const bootstrap = Array.from({ length: size }, (_, i) => nameOf(i));
    const member = (i: number, changes: Partial<WorldMember>) =>
      newMember(nameOf(i), { claim: 'bound', service: true, pod: 'awaitsTicket', role: 'voter', ...changes });
    const recorded = { ...empty, services: true, bootstrap, named: size };
    for (const stage of stagesOfBirth) {
      for (const trouble of Object.values(troubleAtBirth)) {
        yield {
          ...recorded,
          members: bootstrap.map((_, i) => member(i, { ...stage, ...(i === size - 1 && trouble) })),
        };
        yield { ...recorded, members: bootstrap.map((_, i) => member(i, { ...stage, ...(i === 0 && trouble) })) };
      }
    }
  }
}

const placed = { ...noLatch, placed: true };

/** The fields of an initial member from the cluster's first start on. */
const inNewCluster: Partial<WorldMember> = { listed: 'voter', added: 1, joined: true, voted: true, latch: placed };

const stagesOfBirth: readonly Partial<WorldMember>[] = [
  { pod: 'none', service: false },
  { pod: 'pending' },
  {},
  { latch: placed },
  { latch: placed, ticket: 'new' },
  { ...inNewCluster, ticket: 'new', pod: 'running', data: true, hasRun: true },
];

const troubleAtBirth: Readonly<Record<string, Partial<WorldMember>>> = {
  none: {},
  'its Pod is gone': { pod: 'none' },
  'its Pod cannot be run': { pod: 'pending', fault: 'pending' },
  'has its ticket': { ticket: 'new', latch: placed },
  'has no ticket': { ticket: 'none', pod: 'awaitsTicket', data: false, hasRun: false },
  'has no ticket, and no Pod': { ticket: 'none', pod: 'none', data: false, hasRun: false },
  'has a ticket, and has not started': { ticket: 'new', pod: 'none', data: false, hasRun: false },
  'its claim is being deleted': { claim: 'deleting' },
  'its claim is gone': { claim: 'none', pod: 'pending', latch: noLatch },
  'hangs once it runs': { fault: 'hangs' },
};

/** Clusters that bootstrap from a snapshot, at each stage of the restore. */
export function* restores(sizes: readonly number[]): Generator<World> {
  for (const size of sizes) {
    const empty: World = { ...emptyWorld, size, restores: true };
    yield empty;
    const name = nameOf(0);
    const recorded = { ...empty, services: true, bootstrap: [name], named: 1 };
    yield recorded;
    for (const stage of stagesOfRestore) {
      for (const trouble of troubleOfRestore) {
        const member = newMember(name, { claim: 'bound', service: true, ...stage, ...trouble });
        yield { ...recorded, isOrdered: stage.latch?.placed === true, members: [member] };
      }
    }
  }
}

const waiting = { ...noLatch, restored: 'No' };
const restored = { ...noLatch, restored: 'nightly.json' };
const ready: Partial<WorldMember> = { latch: restored, data: true, pod: 'awaitsTicket' };

const stagesOfRestore: readonly Partial<WorldMember>[] = [
  { latch: waiting },
  { latch: waiting, restorePod: 'working' },
  { latch: waiting, restorePod: 'deleting' },
  { latch: waiting, restorePod: 'done', data: true },
  { latch: restored, restorePod: 'done', data: true },
  { latch: restored, restorePod: 'deleting', data: true },
  { latch: restored, data: true },
  ready,
  { ...ready, latch: { ...restored, placed: true } },
  { ...ready, latch: { ...restored, placed: true }, ticket: 'void' },
];

const troubleOfRestore: readonly Partial<WorldMember>[] = [
  {},
  { service: false },
  { claim: 'deleting' },
  { fault: 'pending' },
  { fault: 'hangs' },
];
