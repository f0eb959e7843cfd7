// Watches a namespace during a restore.
import type { Kind, KubeObject } from '../../../src/kube/objects.ts';
import type { Stored, WatchEvent } from '../../../test/support/e2e/api.ts';
import { untilCluster } from '../../../test/support/e2e/etcdcluster.ts';
import { etcdClusters, podKind } from '../../../test/support/e2e/kinds.ts';
import type { ScenarioRun } from '../../../test/support/e2e/scenario.ts';
import { podEvents, type TimelineEntry } from './timeline.ts';

/** Grows until its disposal, which throws if a watch has failed. */
export interface Timeline extends AsyncDisposable {
  readonly entries: readonly TimelineEntry[];
}

/** Records each new event of a Pod, and each change of the reason of a plan. */
export async function watchTimeline({ api, namespace }: ScenarioRun): Promise<Timeline> {
  const entries: TimelineEntry[] = [];
  const stop = new AbortController();
  const follow = async <T extends KubeObject>(
    kind: Kind<T>,
    newEvents: (change: WatchEvent<Stored<T>>) => readonly string[],
  ) => {
    while (!stop.signal.aborted) {
      for await (const change of api.watch(kind, { namespace }, stop.signal)) {
        const { name, uid, labels = {} } = change.object.metadata;
        entries.push(...newEvents(change).map((event) => ({ time: Date.now(), name, uid, labels, event })));
      }
    }
  };
  const seen = new Map((await api.list(podKind, { namespace })).map((pod) => [pod.metadata.uid, podEvents(pod)]));
  const watches = Promise.all([
    follow(podKind, ({ type, object }) => {
      const before = seen.get(object.metadata.uid) ?? [];
      const added = podEvents(object).filter((event) => !before.includes(event));
      seen.set(object.metadata.uid, [...before, ...added]);
      return type === 'DELETED' ? [...added, 'gone'] : added;
    }),
    follow(etcdClusters, ({ object: { metadata, status } }) => {
      const event = `plan ${status?.plan?.reason ?? 'absent'}`;
      const isNew = entries.findLast(({ uid }) => uid === metadata.uid)?.event !== event;
      return isNew ? [event] : [];
    }),
  ]);
  // The disposal throws the error.
  watches.catch(() => undefined);
  return {
    entries,
    async [Symbol.asyncDispose]() {
      stop.abort();
      await watches;
    },
  };
}

/** Waits until the status has all members as ready voters of an etcd cluster other than this one. Resolves to the time. */
export function untilVoters(run: ScenarioRun, name: string, formerClusterID?: string): Promise<number> {
  return untilCluster(run, name, 'to have all its voters', ({ spec, status: { clusterID, readyMembers, plan } = {} }) =>
    clusterID !== undefined && clusterID !== formerClusterID && readyMembers === spec.size
      ? { is: Date.now() }
      : { seen: plan?.message ?? 'no plan yet' },
  );
}
