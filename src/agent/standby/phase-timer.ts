// Measures where the time of a migration goes, for the log of the feeder.
import type { AgentClock } from '../waiting.ts';

/** The log line with the duration of each phase, in the order in which they ran. */
export interface TimingsLine {
  readonly timings: {
    /** `Compared`: a standby has passed its first comparison in this feeder. The others end a cutover. */
    readonly until: 'Compared' | 'TakenOver' | 'TakenBack';
    readonly phasesMs: Readonly<Record<string, number>>;
  };
}

/** Times consecutive phases, and logs them in one line. */
export class PhaseTimer {
  readonly #clock: AgentClock;
  readonly #log: (line: TimingsLine) => unknown;
  readonly #phasesMs: Record<string, number> = {};
  #running: { readonly phase: string; readonly since: number } | undefined;
  #hasLogged = false;

  constructor(clock: AgentClock, log: (line: TimingsLine) => unknown) {
    this.#clock = clock;
    this.#log = log;
  }

  /** Ends the running phase, and begins this one. The times of a phase that is repeated add up. */
  begin(phase: string): void {
    this.#running = { phase, since: this.#endPhase() };
  }

  /** Ends the running phase, and logs all of them. Only the first call does. */
  finish(until: TimingsLine['timings']['until']): void {
    if (this.#hasLogged) return;
    this.#hasLogged = true;
    this.#endPhase();
    this.#log({ timings: { until, phasesMs: this.#phasesMs } });
  }

  #endPhase(): number {
    const now = Math.round(this.#clock.monotonic());
    if (this.#running === undefined) return now;
    const { phase, since } = this.#running;
    this.#phasesMs[phase] = (this.#phasesMs[phase] ?? 0) + now - since;
    return now;
  }
}
