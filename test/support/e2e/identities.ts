// Watches, for as long as a trial runs, that no identity is used twice: a member name stands for one claim and for one member ID, and a
// member ID for one name, for ever.
import { setTimeout as sleep } from 'node:timers/promises';
import type { Kind, KubeObject } from '../../../src/kube/objects.ts';
import type { Stored } from './api.ts';
import { PromiseBroken } from './failures.ts';
import { claims, etcdClusters } from './kinds.ts';
import type { Trial } from './scenario.ts';

const watchAgainMs = 1000;

/** Starts watching; what was seen is checked at the end of the trial. */
export function watchIdentities(trial: Trial): void {
  const identities = new Identities();
  const ended = new AbortController();
  const watching = watch(trial, identities, ended.signal);
  trial.atEnd(async () => {
    ended.abort();
    await watching;
    if (identities.reused.length > 0) throw new PromiseBroken(identities.reused.join('; '));
  });
}

/** What stood for what so far. */
export class Identities {
  readonly reused: string[] = [];
  readonly #known = new Map<string, string>();

  /** Remembers the first meaning of an identity, and notes any other in `reused`. */
  see(identity: string, meaning: string): void {
    const before = this.#known.get(identity) ?? meaning;
    this.#known.set(identity, before);
    if (before !== meaning) this.reused.push(`${identity} was used twice: for ${before}, then for ${meaning}`);
  }
}

async function watch(trial: Trial, identities: Identities, signal: AbortSignal): Promise<void> {
  await Promise.all([
    follow(trial, claims, signal, ({ metadata }) => identities.see(`claim ${metadata.name}`, `UID ${metadata.uid}`)),
    follow(trial, etcdClusters, signal, ({ metadata, status }) => {
      for (const { name, id } of status?.members ?? []) {
        if (id === undefined) continue;
        identities.see(`member ${name}`, `ID ${id}`);
        identities.see(`member ID ${id} of ${metadata.uid}`, name);
      }
    }),
  ]);
}

async function follow<T extends KubeObject>(
  { api, namespace }: Trial,
  kind: Kind<T>,
  signal: AbortSignal,
  see: (object: Stored<T>) => void,
): Promise<void> {
  while (!signal.aborted) {
    try {
      for await (const { object } of api.watch(kind, { namespace }, signal)) see(object);
    } catch {
      // A server that does not answer for a moment is what other waits complain about.
    }
    await sleep(watchAgainMs, undefined, { signal }).catch(() => undefined);
  }
}
