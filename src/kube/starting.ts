// Tells a missing permission from an API server that starts. Such a server refuses requests until it has read its roles: mostly for a moment,
// and for minutes with many RoleBindings.
import { KubeError } from '../errors.ts';
import type { Clock } from './clock.ts';

export interface Answer {
  readonly status: number;
  readonly text: string;
}

/** After a startup of this length, Forbidden is taken as real. A server can stay unready for other causes, and still serve. */
const longestStartMs = 300_000;

/** Detects that a Forbidden comes from an API server that is still starting. */
export class StartingServer {
  readonly #get: (path: string) => Promise<Answer>;
  readonly #clock: Pick<Clock, 'now'>;
  #asking: Promise<boolean> | undefined;
  /** When the server was first, and last, found to start. */
  #seen = { first: -Infinity, last: -Infinity };

  constructor(get: (path: string) => Promise<Answer>, clock: Pick<Clock, 'now'>) {
    this.#get = get;
    this.#clock = clock;
  }

  /** Returns the Forbidden error itself, or a transient Unavailable if the server is starting. */
  async judge(refused: KubeError): Promise<KubeError> {
    // The reads of a reconcile are refused together, and one probe is enough for all.
    this.#asking ??= this.#isStarting().finally(() => (this.#asking = undefined));
    if (!(await this.#asking)) return refused;
    return new KubeError('Unavailable', `${refused.message} (the API server is starting)`);
  }

  async #isStarting(): Promise<boolean> {
    // In this order: the server can read its roles between the two, and is ready only later.
    const isStarting = looksStarting(await this.#get('/api'), await this.#get('/readyz'));
    const now = this.#clock.now();
    const first = now - this.#seen.last > longestStartMs ? now : this.#seen.first;
    this.#seen = { first, last: isStarting ? now : -Infinity };
    return isStarting && now - first < longestStartMs;
  }
}

/** Whether the answers of /api and /readyz show a starting server. Kubernetes allows both to each user, by roles. /readyz lists the checks that fail. */
const looksStarting = (api: Answer, ready: Answer): boolean =>
  /\[-\](informer-sync|poststarthook)/.test(ready.text) ||
  [api, ready].every(({ status, text }) => status === 403 && text.includes('cannot get path'));
