// Why members need a restart for their certificates, on its way from the controller of certificates to the status: an
// annotation of the trust ConfigMap. Pure.
import { annotations } from '../labels.ts';

const causes = ['Missing', 'Untrusted', 'Stale'] as const;

export interface RestartNeed {
  /**
   * `Missing`: the Secret and the key of its CA are lost. `Untrusted`: the members refuse the certificate in the Secret.
   * `Stale`: they show an earlier one.
   */
  readonly cause: (typeof causes)[number];
  readonly secret: string;
  readonly members: readonly string[];
}

export const serializeRestartNeed = (need: RestartNeed | undefined): string =>
  need === undefined ? '' : [need.cause, need.secret, ...need.members].join(' ');

/** Reads the annotation of the trust ConfigMap. Empty without a valid one. */
export function parseRestartNeed(notes: Readonly<Record<string, string>>): { readonly restartNeed?: RestartNeed } {
  const [word, secret = '', ...members] = (notes[annotations.restartNeed] ?? '').split(' ');
  const cause = causes.find((each) => each === word);
  return cause === undefined || members.length === 0 ? {} : { restartNeed: { cause, secret, members } };
}
