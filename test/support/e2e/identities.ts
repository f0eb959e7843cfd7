// Watches, for as long as a scenario runs, that no identity is used twice: a member name stands for one claim and for
// one member ID, and a member ID for one name, for ever.
import { setTimeout as sleep } from 'node:timers/promises';
import { annotations } from '../../../src/crd/labels.ts';
import type { Kind, KubeObject } from '../../../src/kube/objects.ts';
import type { Stored } from './api.ts';
import { InvariantViolation } from './failures.ts';
import { claimKind, etcdClusters } from './kinds.ts';
import type { ScenarioRun } from './scenario.ts';

const rewatchDelayMs = 1000;

/**
 * Watches for a PVC name, member name or member ID that is used twice, and fails the scenario at its end if one was.
 */
export function watchIdentities(run: ScenarioRun): void {
  const identities = new IdentityTracker();
  const ended = new AbortController();
  const watching = watch(run, identities, ended.signal);
  run.atEnd(async () => {
    ended.abort();
    await watching;
    if (identities.reused.length > 0) throw new InvariantViolation([...new Set(identities.reused)].join('; '));
  });
}

/** Remembers what each PVC name, member name and member ID first referred to, and reports any reuse. */
export class IdentityTracker {
  readonly reused: string[] = [];
  readonly #known = new Map<string, string>();

  /** Remembers the first meaning of an identity, and notes any other in `reused`. */
  record(identity: string, meaning: string): void {
    const before = this.#known.get(identity) ?? meaning;
    this.#known.set(identity, before);
    if (before !== meaning) this.reused.push(`${identity} was used twice: for ${before}, then for ${meaning}`);
  }
}

/** Feeds the PVCs and the members in each EtcdCluster's status to an `IdentityTracker`, until the signal aborts. */
async function watch(run: ScenarioRun, identities: IdentityTracker, signal: AbortSignal): Promise<void> {
  await Promise.all([
    watchEachObject(run, claimKind, signal, ({ metadata }) => {
      // Only a PVC that a member may start on counts, and no copy. A restore that begins again creates its PVC again,
      // under the same name.
      if (metadata.annotations?.[annotations.claimUID] === metadata.uid)
        identities.record(`claim ${metadata.name}`, `UID ${metadata.uid}`);
    }),
    watchEachObject(run, etcdClusters, signal, ({ metadata, status }) => {
      for (const { name, id } of status?.members ?? []) {
        if (id === undefined) continue;
        identities.record(`member ${name}`, `ID ${id}`);
        identities.record(`member ID ${id} of ${metadata.uid}`, name);
      }
    }),
  ]);
}

/**
 * Watches one kind in the scenario's namespace, and calls `see` for each object and each change. Reconnects until the
 * signal aborts, and throws then if no watch has worked.
 */
export async function watchEachObject<T extends KubeObject>(
  { api, namespace }: ScenarioRun,
  kind: Kind<T>,
  signal: AbortSignal,
  see: (object: Stored<T>) => void,
): Promise<void> {
  let hasWorked = false;
  let lastError: unknown;
  while (!signal.aborted) {
    try {
      for await (const { object } of api.watch(kind, { namespace }, signal)) {
        see(object);
        hasWorked = true;
      }
      hasWorked = true;
    } catch (error) {
      // A server that does not answer for a moment is what other waits complain about.
      lastError = error;
    }
    await sleep(rewatchDelayMs, undefined, { signal }).catch(() => undefined);
  }
  if (!hasWorked) throw new Error(`every watch of ${kind.plural} failed: ${String(lastError)}`);
}
