// A controller that reconciles when a test asks, for tests of the whole loop.
import type { Kube } from '../../../src/kube/kube.ts';
import type { Told } from '../../../src/kube/events.ts';
import { guardedKube, type Around } from './loop.ts';

/** What all small controllers need. Their sources are their own. */
interface Ports {
  readonly kube: Kube;
  readonly mayWrite: () => undefined;
  readonly later: (key: string, ms: number) => void;
  readonly onNews: (object: unknown, event: Told) => void;
}

/** `key` is `namespace/name`. */
type Reconcile = (ports: Ports, key: string) => Promise<unknown>;

export class Passes {
  readonly writes: string[] = [];
  readonly events: Told[] = [];
  readonly errors: Error[] = [];
  /** After how many milliseconds the last reconcile wants the next one. Undefined: only after a change. */
  nextMs: number | undefined;
  readonly #ports: Ports;
  readonly #reconcile: Reconcile;

  /** `around` sees each write before it happens. */
  constructor(ground: { readonly kube: Kube }, reconcile: Reconcile, around: Around = (_, go) => go()) {
    this.#reconcile = reconcile;
    const noted: Around = (write, go) => {
      this.writes.push(write);
      return around(write, go);
    };
    this.#ports = {
      kube: guardedKube(() => ground.kube, noted),
      mayWrite: () => undefined,
      later: (_, ms) => (this.nextMs = ms),
      onNews: (_, event) => this.events.push(event),
    };
  }

  protected async passOver(key: string): Promise<void> {
    this.nextMs = undefined;
    await this.#reconcile(this.#ports, key).catch((error: unknown) =>
      this.errors.push(error instanceof Error ? error : new Error(String(error))),
    );
  }
}
