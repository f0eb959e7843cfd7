// Plays a story. The operator reconciles at each run of the schedule, when a fault begins or ends, and twice a day.
import { scheduleFacts } from '../../../src/controllers/cluster/observed/snapshots.ts';
import { combineBackupConditions } from '../../../src/controllers/cluster/report/backup.ts';
import { scheduledBackupCondition } from '../../../src/controllers/cluster/report/conditions.ts';
import { nextCronTime } from '../../../src/values/cron.ts';
import { observed } from '../../support/builders/observed.ts';
import { Certificates } from './certificates.ts';
import { ContinuousBackup, type StoredRun } from './history.ts';
import * as invariants from './invariants.ts';
import { reconcileSchedule, reconcileSnapshots } from './snapshots.ts';
import { begin, dayMs, endOf, hourMs, startOf, type Story } from './story.ts';
import { World, type Mutation, type StoredSnapshot } from './world.ts';

export interface Violation {
  readonly invariant: 'retention' | 'BackedUp' | 'resumption' | 'certificates' | 'growth';
  readonly problem: string;
  readonly day: number;
}

/** Longer than the pause between two deletions. */
const passMs = 31_000;
/** More passes in a row mean that the operator does not come to rest. */
const maxPasses = 500;
const certificateIntervalMs = 5 * dayMs;

const anyCluster = observed();

/** Resolves to the first violation, if any. */
export async function play(story: Story, mutation: Mutation = {}): Promise<Violation | undefined> {
  const world = new World(story, mutation);
  return new Year(world, await Certificates.create(world)).play();
}

class Year {
  readonly #world: World;
  readonly #certificates: Certificates;
  readonly #history: ContinuousBackup | undefined;
  /** When faults begin and end, the earliest first. */
  readonly #changes: readonly number[];
  #violation: Violation | undefined;
  #stored: ReadonlyMap<string, StoredSnapshot> = new Map();
  #restorable: ReadonlySet<StoredRun> = new Set();
  #certificatesDueAt = begin;

  constructor(world: World, certificates: Certificates) {
    const { keepDays, faults } = world.story;
    this.#world = world;
    this.#certificates = certificates;
    this.#history = keepDays === undefined ? undefined : new ContinuousBackup(world, keepDays);
    this.#changes = faults.flatMap((fault) => [startOf(fault), endOf(fault)]).sort((a, b) => a - b);
  }

  async play(): Promise<Violation | undefined> {
    const world = this.#world;
    this.#history?.record();
    while (this.#violation === undefined && world.trueTime < begin + world.story.days * dayMs) {
      const nextChange = this.#nextChange();
      const nextRun = this.#nextRun();
      this.#history?.list();
      this.#checkDeletions();
      if (!world.has('no operator')) await this.#reconcile();
      this.#advanceTo(Math.min(nextChange, nextRun, world.trueTime + 12 * hourMs));
    }
    return this.#violation;
  }

  #nextChange(): number {
    return this.#changes.find((time) => time > this.#world.trueTime) ?? Infinity;
  }

  #nextRun(): number {
    const { schedule, clock, trueTime } = this.#world;
    return trueTime + (nextCronTime(schedule.spec.schedule, 'UTC', clock.now) ?? Infinity) - clock.now;
  }

  /** The recorder stores a run at the end of each hour, and on both sides of each change. */
  #advanceTo(time: number): void {
    const world = this.#world;
    while (world.trueTime < time) {
      const change = this.#nextChange();
      const hourEnd = world.trueTime + hourMs - ((world.agentTime + 1) % hourMs);
      world.trueTime = Math.min(time, hourEnd, world.trueTime < change - 1 ? change - 1 : change);
      if (world.trueTime === change) this.#certificatesDueAt = change;
      this.#history?.record();
    }
  }

  async #reconcile(): Promise<void> {
    const world = this.#world;
    await this.#reconcileCertificates();
    let passes = 0;
    while (passes < maxPasses && this.#pass()) passes += 1;
    if (passes === maxPasses) this.#report('growth', 'the operator does not come to rest');
    if (world.has('no operator')) return;
    const isBackedUp = this.#isBackedUp();
    if (isBackedUp) this.#report('BackedUp', invariants.missingBackup(world, [...this.#restorable].at(-1)));
    this.#report('resumption', invariants.notResumed(world, isBackedUp));
    this.#report('growth', invariants.unboundedGrowth(world, this.#history, this.#certificates.leaves));
  }

  /** Reconciles each object once. Returns whether another pass is needed. */
  #pass(): boolean {
    const world = this.#world;
    if (world.has('no operator')) return false;
    const taken = world.taken.length;
    const written = [reconcileSchedule(world), this.#history?.reconcile(), reconcileSnapshots(world)];
    if (!written.includes(true)) return false;
    this.#checkDeletions();
    this.#advanceTo(world.trueTime + passMs);
    if (world.taken.length > taken) this.#history?.list();
    this.#checkDeletions();
    return true;
  }

  async #reconcileCertificates(): Promise<void> {
    const world = this.#world;
    const certificates = this.#certificates;
    if (world.trueTime < this.#certificatesDueAt) return;
    let before = certificates.leaves;
    let passes = 0;
    for (; passes < maxPasses && (await certificates.reconcile()); passes += 1) {
      this.#report('certificates', invariants.invalidReplacement(world, before, certificates.leaves));
      before = certificates.leaves;
    }
    if (passes === maxPasses) this.#report('growth', 'the certificates do not come to rest');
    this.#report('certificates', invariants.invalidCertificate(world, certificates.leaves));
    // A step of a CA rotation can follow soon after a write.
    this.#certificatesDueAt = world.trueTime + (passes > 0 ? 0 : certificateIntervalMs);
  }

  #isBackedUp(): boolean {
    const { clock, cluster, schedule } = this.#world;
    const history = this.#history?.note;
    const o = { ...anyCluster, ...clock, cluster, schedules: [scheduleFacts(schedule)], ...(history && { history }) };
    return combineBackupConditions(o, scheduledBackupCondition(o))?.status === 'True';
  }

  #checkDeletions(): void {
    const world = this.#world;
    const deleted = [...this.#stored].flatMap(([name, snapshot]) => (world.store.has(name) ? [] : [snapshot]));
    this.#stored = new Map(world.store);
    if (deleted.length > 0) this.#report('retention', invariants.brokenRetention(world, deleted));
    if (this.#history === undefined) return;
    const restorable = invariants.restorableRuns(world, this.#history);
    const lost = [...this.#restorable].filter((run) => !restorable.has(run));
    this.#restorable = restorable;
    this.#report('retention', invariants.brokenWindow(world, this.#history, lost));
  }

  #report(invariant: Violation['invariant'], problem: string | undefined): void {
    if (problem !== undefined) this.#violation ??= { invariant, problem, day: (this.#world.trueTime - begin) / dayMs };
  }
}
