// Uses one application all the time, and tells how it has come through an event.
import { setTimeout as delay } from 'node:timers/promises';
import { errorMessage } from '../../../../src/errors.ts';
import { until } from '../../e2e/wait.ts';
import type { RealApplication } from './catalog.ts';
import type { LoggingApplication } from './program.ts';

/** How an application fared during a cluster event (ok, disrupted or down), with its longest wait and its log. */
export interface ApplicationOutcome {
  readonly application: string;
  /**
   * `disrupted`: it gave up its lock or its watch, and works again. `down`: it does not work a minute after the event.
   */
  readonly result: 'ok' | 'disrupted' | 'down';
  /** The longest time from the start of a probe to the next success. */
  readonly longestWaitSeconds: number;
  /** The cause, and the end of its log. */
  readonly details: string;
}

/** The pause between two checks that a test application can still use etcd. */
const probeIntervalMs = 4000;
/** How long a test waits for an application's next successful probe before it counts as down. */
const recoverySeconds = 60;

/** Probes one test application continuously, and reports whether a cluster event has disrupted it. */
export class ApplicationMonitor implements AsyncDisposable {
  readonly spec: RealApplication;
  readonly #application: LoggingApplication;
  readonly #probing: Promise<void>;
  #isStopped = false;
  #successes = 0;
  #lastError = 'no error';
  #longestWaitMs = 0;
  #assessedLog = '';

  constructor(spec: RealApplication, application: LoggingApplication) {
    this.spec = spec;
    this.#application = application;
    this.#probing = this.#probe();
  }

  /**
   * The outcome since the last call. An application that is down gets a restart, so that the next event tests it again.
   */
  async assess(): Promise<ApplicationOutcome> {
    const works = await this.#recovers();
    const log = (await this.#application.log()).replace(this.#assessedLog, '');
    const disruption = this.spec.disruption?.exec(log)?.[0];
    const ifWorking = disruption === undefined ? 'ok' : 'disrupted';
    const outcome: ApplicationOutcome = {
      application: this.spec.name,
      result: works ? ifWorking : 'down',
      longestWaitSeconds: Math.round(this.#longestWaitMs / 1000),
      details: `${works ? disruption : this.#lastError}\n${log.slice(-20_000)}`,
    };
    if (!works) await this.restart();
    this.#assessedLog = await this.#application.log();
    this.#longestWaitMs = 0;
    return outcome;
  }

  async restart(): Promise<void> {
    await this.#application.refreshMounts();
    // The next outcome shows a start that has failed.
    await this.#application.restart().catch(() => undefined);
    await this.#recovers();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isStopped = true;
    await this.#probing;
    await this.#application[Symbol.asyncDispose]();
  }

  /**
   * Waits for several successes: a probe can be under way, and an application notices a lost lock only at its next
   * renewal.
   */
  async #recovers(): Promise<boolean> {
    for (let round = 0; round < 4; round += 1) {
      const before = this.#successes;
      const look = () => Promise.resolve(this.#successes > before ? { is: true } : { seen: this.#lastError });
      if (!(await until('a probe to succeed', look, recoverySeconds).catch(() => false))) return false;
    }
    return true;
  }

  async #probe(): Promise<void> {
    let waitingSince: number | undefined;
    for (; !this.#isStopped; await delay(probeIntervalMs)) {
      waitingSince ??= Date.now();
      try {
        await this.#application.refreshMounts();
        await this.#application.use();
        this.#successes += 1;
        this.#longestWaitMs = Math.max(this.#longestWaitMs, Date.now() - waitingSince);
        waitingSince = undefined;
      } catch (error) {
        this.#lastError = errorMessage(error);
      }
    }
  }
}
