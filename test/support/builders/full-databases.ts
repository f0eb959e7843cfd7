// Members whose databases are full, for the tests of rules about space.
import type { AlarmFacts } from '../../../src/controllers/cluster/observed/answer.ts';
import type { OpenOperationTask } from '../../../src/controllers/cluster/observed/operation.ts';
import { restartSpec } from '../loop/operations.ts';
import { now, running, unreachable, type MemberModifier, type Modifier, nameOf, pod } from './observed.ts';

export const GiB = 1024 ** 3;
const quota = 4 * GiB;

/** A running member whose database size (`file`) and size in use (`used`) are these fractions of a 4 GiB quota. */
export const filled = (file: number, used: number, more: Parameters<typeof running>[0] = {}): MemberModifier =>
  running({
    quota,
    dbSize: file * quota,
    dbSizeInUse: used * quota,
    revision: 5000,
    compactRevision: 4000,
    activePeers: ['a1', 'b1', 'c1'],
    ...more,
  });

/** etcd names the member that raised it. */
export const noSpaceAlarms = (...memberIDs: readonly string[]): readonly AlarmFacts[] =>
  memberIDs.map((memberID) => ({ type: 'NOSPACE', memberID }));

/** In the middle of a defragmentation. */
export const whileDefragmenting = (): MemberModifier => (m) => ({
  ...unreachable()(m),
  answer: { reachable: false, why: 'no answer within 3 s', defragmenting: true },
});

/** An EtcdOperation `now` that was created a minute ago, and was not refused. */
export const withOperation =
  (spec: Parameters<typeof restartSpec>[0], is: Partial<OpenOperationTask> = { accepted: true }): Modifier =>
  (o) => ({ ...o, tasks: [{ operation: 'now', createdAt: now - 60_000, spec: restartSpec(spec), ...is }] });

/** Each member that answers has a database file of so many GiB. */
export const withDatabaseSize =
  (gib: number): Modifier =>
  (o) => ({
    ...o,
    members: o.members.map((m) => (m.answer.reachable ? { ...m, answer: { ...m.answer, dbSize: gib * GiB } } : m)),
  });

/** Taken out of the client Service for a defragmentation, so long ago. */
export const withdrawn = (ms = 5_000): MemberModifier => pod({ inQuorum: false, ready: false, withdrawnAt: now - ms });

/** This member is out of the client Service, so its defragmentation can begin. */
export const withWithdrawn =
  (short: string): Modifier =>
  (o) => ({
    ...o,
    members: o.members.map((m) => (m.name === nameOf(short) ? withdrawn()(m) : m)),
  });
