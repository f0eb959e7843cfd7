// The faults of one run, and when they begin and end. Time is virtual, so the same faults always give the same run.
import type { StandbyPhase } from '../../../src/crd/schema/phases.ts';
import type { FakeClock } from '../../support/fakes/clock.ts';

export const instantFaults = ['feeder killed', 'Switch applied again'] as const;

/**
 * The node is that of the feeder. The operator replaces a feeder on such a node, so a stale one returns when the fault
 * ends.
 */
export const lastingFaults = [
  'operator killed',
  'call delayed',
  'source unreachable',
  'feeder frozen',
  'node frozen',
  'node partitioned',
] as const;

export interface Fault {
  readonly kind: (typeof instantFaults | typeof lastingFaults)[number];
  /** The call before which it begins, as in `FaultSchedule.points`. */
  readonly at: string;
  /** It ends after so many milliseconds, or when the status next enters this phase. */
  readonly until: number | StandbyPhase;
}

/** Ends a fault whose phase never comes. Longer than each deadline of a cutover. */
const maxFaultMs = 25_000;

/**
 * Further repetitions of a call in one phase are no injection points, because retries and the guard of the fence never
 * end.
 */
const maxRepetitions = 4;

export class FaultSchedule {
  /** The injection points since the last fault began, such as `attempt 1, Fencing: RoleAdd #1`. */
  points: string[] = [];
  phase: StandbyPhase = 'Following';
  attempt = 0;
  readonly #begun: { readonly fault: Fault; readonly end: () => void; endTime: number }[] = [];
  readonly #counts = new Map<string, number>();
  readonly #faults: readonly Fault[];
  readonly #clock: FakeClock;

  constructor(faults: readonly Fault[], clock: FakeClock) {
    this.#faults = faults;
    this.#clock = clock;
  }

  /** When the latest fault has ended, or will at the latest. */
  get endTime(): number {
    return Math.max(0, ...this.#begun.map(({ endTime }) => endTime));
  }

  get unreached(): readonly Fault[] {
    return this.#faults.slice(this.#begun.length);
  }

  /** Records a call, and returns the fault that begins before it. */
  reach(call: string): { readonly kind: Fault['kind']; readonly ended: Promise<void> } | undefined {
    const name = `attempt ${this.attempt}, ${this.phase}: ${call}`;
    const count = (this.#counts.get(name) ?? 0) + 1;
    this.#counts.set(name, count);
    const point = `${name} #${count}`;
    if (count <= maxRepetitions) this.points.push(point);
    const [fault] = this.unreached;
    if (fault?.at !== point) return undefined;
    const { promise: ended, resolve: end } = Promise.withResolvers<void>();
    const durationMs = typeof fault.until === 'number' ? fault.until : maxFaultMs;
    this.#clock.after(durationMs, end);
    this.#begun.push({ fault, end, endTime: this.#clock.now() + durationMs });
    this.points = [];
    return { kind: fault.kind, ended };
  }

  /** Records the phase in the status, and ends the faults that last until then. */
  observePhase(phase: StandbyPhase): void {
    if (phase === this.phase) return;
    this.phase = phase;
    if (phase === 'Fencing') this.attempt += 1;
    for (const begun of this.#begun.filter(({ fault }) => fault.until === phase)) {
      begun.endTime = Math.min(begun.endTime, this.#clock.now());
      begun.end();
    }
  }
}

/** One kind of failure of one component. It lasts while any of its faults does. */
export class Outage {
  readonly #faults = new Set<Promise<void>>();

  get isActive(): boolean {
    return this.#faults.size > 0;
  }

  lastUntil(ended: Promise<void>): void {
    this.#faults.add(ended);
    void ended.then(() => this.#faults.delete(ended));
  }

  async waitForEnd(): Promise<void> {
    while (this.isActive) await Promise.all(this.#faults);
  }
}
