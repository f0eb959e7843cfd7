// Sizes changed under a writer: one after another, or faster than they can be followed.
import { setTimeout as sleep } from 'node:timers/promises';
import { checkMembers } from './check.ts';
import { expectNoWriteFails } from './client-on-each-member.ts';
import { applyCluster, waitUntilSettled, type ClusterSpecInput } from './etcdcluster.ts';
import { memberPods, type MemberPod } from './members.ts';
import type { ScenarioRun } from './scenario.ts';
import { expectServedThroughout, createClusterWithWriter } from './under-writer.ts';
import { expectThroughout } from './wait.ts';
import { expectNoOutage } from './writer.ts';

/** The member counts that a test scales a cluster through, in order, and the rest of its spec. */
export interface ResizeSequence {
  /** Sizes, the first of which the cluster is made with. */
  readonly sizes: readonly [number, ...number[]];
  readonly spec?: ClusterSpecInput;
  /** Matches the errors of writes that a scale-down is allowed to cause. */
  readonly tolerated?: RegExp;
}

/**
 * Creates a cluster and scales it through the sizes. At each, it must settle with all members. A scale-down must fail no
 * write, unless it ends with one member: the second voter is removed while it runs.
 */
export async function runResizeSequence(
  run: ScenarioRun,
  name: string,
  { sizes, tolerated, spec }: ResizeSequence,
): Promise<void> {
  const [first, ...others] = sizes;
  const { writer } = await createClusterWithWriter(run, name, { ...spec, size: first });
  for (const [step, size] of others.entries()) {
    const resize = () => resizeWithoutRestarts(run, name, { ...spec, size });
    const isChecked = size > 1 && size < (sizes[step] ?? first);
    await (isChecked
      ? expectNoWriteFails(run, name, { name: `${name}-step-${step}`, size, tolerated }, resize)
      : resize());
    await checkMembers(run, name, { size });
    await writer.waitForWrites(50);
  }
  expectNoOutage(await writer.verify(others.at(-1) ?? first));
}

/**
 * Changes the size, and fails if the kubelet restarts one of the earlier members, such as a removed one whose Pod
 * stays. Terminating Pods do not count: on a slow API server, the kubelet can be faster than the deletion.
 */
async function resizeWithoutRestarts(run: ScenarioRun, name: string, spec: ClusterSpecInput): Promise<void> {
  const before = new Map((await memberPods(run, name)).map((pod) => [pod.metadata.uid, restartsOf(pod)]));
  const startedAt = performance.now();
  await applyCluster(run, name, spec);
  await expectThroughout('members without a restart', waitUntilSettled(run, name), async () => {
    const restarted = (await memberPods(run, name)).find(
      (pod) =>
        pod.metadata.deletionTimestamp === undefined && restartsOf(pod) > (before.get(pod.metadata.uid) ?? Infinity),
    );
    return restarted === undefined ? { is: true } : { seen: `${restarted.metadata.name} has restarted` };
  });
  run.logProgress(`size ${String(spec.size)} after ${((performance.now() - startedAt) / 1000).toFixed(1)} s`);
}

const restartsOf = ({ status }: MemberPod): number => status?.containerStatuses?.[0]?.restartCount ?? 0;

/** The settings for rapid random changes of a cluster's size: how many, how often, and the final size. */
export interface ResizeStorm {
  /** How often the size is changed. */
  readonly changes: number;
  readonly everyMs: number;
  /** The size that it ends with. */
  readonly last: number;
}

/** Changes the size of a cluster at a steady pace, whatever it is at, to one of 1, 3 and 5 by chance. */
export async function runResizeStorm(run: ScenarioRun, name: string, wanted: ResizeStorm): Promise<void> {
  const { changes, everyMs, last } = wanted;
  const { writer } = await createClusterWithWriter(run, name, { size: 3 });
  const sizes = [1, 3, 5];
  for (let change = 1; change <= changes; change += 1) {
    await applyCluster(run, name, { size: sizes[Math.floor(Math.random() * sizes.length)] ?? last });
    await sleep(everyMs);
  }
  await applyCluster(run, name, { size: last });
  await waitUntilSettled(run, name);
  await checkMembers(run, name, { size: last });
  await expectServedThroughout(writer, last);
}
