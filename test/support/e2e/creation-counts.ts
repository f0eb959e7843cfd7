// Counts all that a cluster ever had, to assert that something was done exactly once: PVCs and Pods by a watch, which
// misses none, and member IDs by polling the membership list.
import { setTimeout as sleep } from 'node:timers/promises';
import type { Kind, KubeObject } from '../../../src/kube/objects.ts';
import { listMembers } from './etcd.ts';
import { assertInvariant } from './failures.ts';
import { claimKind, podKind } from './kinds.ts';
import { isReady, clusterSelector, memberPods } from './members.ts';
import type { ScenarioRun } from './scenario.ts';

const pollIntervalMs = 300;

/** A handle to assert how many PVCs, Pods and member IDs a cluster has had during a test. */
export interface CreationCounts {
  /** Fails unless exactly this many ever existed, including those at the start. */
  check(exactly: { readonly claims: number; readonly pods: number; readonly memberIDs: number }): void;
}

/** Starts counting the distinct PVCs, Pods and member IDs of a cluster, including those that exist already. */
export function countCreations(run: ScenarioRun, cluster: string): CreationCounts {
  const seen = { claims: new Set<string>(), pods: new Set<string>(), memberIDs: new Set<string>() };
  const ended = new AbortController();
  const watching = Promise.all([
    collectUIDs(run, claimKind, cluster, seen.claims, ended.signal),
    collectUIDs(run, podKind, cluster, seen.pods, ended.signal),
    pollMemberIDs(run, cluster, seen.memberIDs, ended.signal),
  ]);
  // It is looked at when the run ends, also by a run that fails before.
  watching.catch(() => undefined);
  run.atEnd(async () => {
    ended.abort();
    await watching;
  });
  return {
    check: (exactly) => {
      const found = { claims: seen.claims.size, pods: seen.pods.size, memberIDs: seen.memberIDs.size };
      const texts = [found, exactly].map((one) => JSON.stringify(one));
      assertInvariant(texts[0] === texts[1], `of ${cluster} there ever were ${texts[0]}, not ${texts[1]}`);
    },
  };
}

/** Watches a cluster's objects of one kind, and adds each UID to a set until the signal aborts. */
async function collectUIDs(
  { api, namespace }: ScenarioRun,
  kind: Kind<KubeObject>,
  cluster: string,
  uids: Set<string>,
  signal: AbortSignal,
): Promise<void> {
  for await (const { object } of api.watch(kind, { namespace, labels: clusterSelector(cluster) }, signal)) {
    uids.add(object.metadata.uid);
  }
  if (!signal.aborted) throw new Error(`the watch of ${kind.plural} of ${cluster} ended early`);
}

/** Polls etcd's membership list, and adds each member ID to a set until the signal aborts. */
async function pollMemberIDs(run: ScenarioRun, cluster: string, ids: Set<string>, signal: AbortSignal): Promise<void> {
  while (!signal.aborted) {
    // Whoever can't answer now is asked again; the last look at the end of a run is checkMembers'.
    const [pod] = (await memberPods(run, cluster).catch(() => [])).filter(isReady);
    const found = pod === undefined ? [] : await listMembers(run, pod.metadata.name).catch(() => []);
    for (const { id } of found) ids.add(id);
    await sleep(pollIntervalMs, undefined, { signal }).catch(() => undefined);
  }
}
