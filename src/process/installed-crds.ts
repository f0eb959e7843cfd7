// Compares the installed CRDs with those of this operator, until they match. Meanwhile the operator works, also with older CRDs. But this replica
// is not Ready, so Kubernetes stops the upgrade here and keeps the old replica.
import { lackOf, ourPlurals, type OurPlural } from '../crd/installed.ts';
import { group } from '../crd/kinds.ts';
import { KubeError } from '../errors.ts';
import { orAbsent } from '../kube/absent.ts';
import { pause, type Clock } from '../kube/clock.ts';
import type { Kube } from '../kube/kube.ts';
import { definitions } from '../kube/objects.ts';
import { onceUntilItChanges } from './log.ts';

export interface Options {
  readonly kube: Kube;
  readonly clock: Clock;
  /** Where the user finds the CRDs of this version. Default: as in a checkout. */
  readonly folder?: string | undefined;
  readonly say: (level: 'info' | 'warn', why: string) => void;
  /** Called with the number of CRDs that are missing or older. */
  readonly onLook: (lacking: number) => void;
}

export class InstalledCRDs {
  readonly #options: Options;
  #trouble: string | undefined;

  constructor(options: Options) {
    this.#options = options;
  }

  /** What is wrong, and what to do. Undefined if the CRDs match, or if the operator is not allowed to read them. */
  trouble(): string | undefined {
    return this.#trouble;
  }

  /** Ends when the CRDs match, when the operator is not allowed to read them, or when the signal fires. */
  async check(signal: AbortSignal): Promise<void> {
    const { clock, say } = this.#options;
    const isNews = onceUntilItChanges(clock);
    while (!signal.aborted) {
      try {
        this.#note(await this.#lacking());
        if (this.#trouble === undefined) return;
        if (isNews('crds', this.#trouble)) say('warn', this.#trouble);
      } catch (error) {
        if (!(error instanceof KubeError)) throw error;
        if (error.code === 'Forbidden')
          return say('info', `the operator is not allowed to read them: ${error.message}`);
      }
      await pause(clock, againMs, signal);
    }
  }

  #note(lacking: readonly string[]): void {
    this.#options.onLook(lacking.length);
    this.#trouble = lacking.length === 0 ? undefined : `${lacking.join('; ')}. ${advice(this.#options.folder)}`;
  }

  async #lacking(): Promise<readonly string[]> {
    const lacks = await Promise.all(ourPlurals.map((plural) => this.#lackOf(plural)));
    return lacks.filter((lack) => lack !== undefined);
  }

  async #lackOf(plural: OurPlural): Promise<string | undefined> {
    const found = await orAbsent(this.#options.kube.get(definitions, { name: `${plural}.${group}` }));
    return lackOf(plural, found === undefined ? undefined : (found.spec?.versions ?? []));
  }
}

/** People often apply CRDs and operator together, in any order. */
const againMs = 2_000;

const advice = (folder = 'manifests/crd'): string =>
  `Apply the CRDs of this version: \`kubectl apply --server-side -k ${folder}\`, or \`helm upgrade\` with crds.enabled.`;
