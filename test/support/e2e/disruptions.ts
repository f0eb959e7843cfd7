// Watches, for as long as a scenario runs, which clusters are `Stalled` and how many members are replaced.
import type { EtcdCluster } from '../../../src/crd/schema/etcdcluster.ts';
import type { Stored } from './api.ts';
import { conditionOf } from './etcdcluster.ts';
import { assertInvariant } from './failures.ts';
import { watchEachObject } from './identities.ts';
import { etcdClusters } from './kinds.ts';
import { allowsStall, type ExpectedDisruptions, type ScenarioRun } from './scenario.ts';

/** With the profile `cloud`, the scenario fails at its end after a disruption that it does not expect. */
export function watchDisruptions(run: ScenarioRun, expected: ExpectedDisruptions = {}): DisruptionTracker {
  const tracker = new DisruptionTracker();
  const ended = new AbortController();
  const watching = watchEachObject(run, etcdClusters, ended.signal, (cluster) => tracker.record(cluster));
  run.atEnd(async () => {
    ended.abort();
    await watching;
    const found = tracker.unexpected(expected);
    assertInvariant(run.profile !== 'cloud' || found.length === 0, found.join('; '));
  });
  return tracker;
}

interface Membership {
  readonly size: number;
  /** How many members the first size and each growth have asked for. */
  readonly requested: number;
  /** All that etcd has ever had. */
  readonly names: ReadonlySet<string>;
}

export class DisruptionTracker {
  /** By cluster and reason, with the first message. */
  readonly stalls = new Map<string, { readonly reason: string; readonly message: string }>();
  readonly #memberships = new Map<string, Membership>();

  record(cluster: Stored<EtcdCluster>): void {
    const { metadata, spec, status } = cluster;
    const stalled = conditionOf(cluster, 'Stalled');
    const key = `${metadata.name} (${stalled?.reason})`;
    if (stalled?.status === 'True' && !this.stalls.has(key)) this.stalls.set(key, stalled);
    const before = this.#memberships.get(metadata.uid) ?? { size: 0, requested: 0, names: [] };
    const joined = (status?.members ?? []).filter(({ id }) => id !== undefined).map(({ name }) => name);
    this.#memberships.set(metadata.uid, {
      size: spec.size,
      requested: before.requested + Math.max(0, spec.size - before.size),
      names: new Set([...before.names, ...joined]),
    });
  }

  /** A sentence for each disruption beyond the expected ones. */
  unexpected(expected: ExpectedDisruptions): string[] {
    const { replacements = 0 } = expected;
    const replaced = [...this.#memberships.values()].reduce(
      (sum, { requested, names }) => sum + Math.max(0, names.size - requested),
      0,
    );
    return [
      ...[...this.stalls]
        .filter(([, { reason }]) => !allowsStall(expected, reason))
        .map(([key, { message }]) => `${key} was Stalled: ${message}`),
      ...(replaced > replacements ? [`members replaced: ${replaced}, expected: at most ${replacements}`] : []),
    ];
  }
}
