// The writes that an agent misses after the loss of its node must fit into the limits of a backlog.
import { expect, test } from '@jest/globals';
import { backlogBytesOf, defaultBacklogLimits, exceedsBytes } from '../../../../src/agent/history/follow/backlog.ts';
import { SegmentBatcher } from '../../../../src/agent/history/record/segment-batcher.ts';
import { maxIdleMs } from '../../../../src/controllers/cluster/scheduling/idle.ts';
import { requeueMs } from '../../../../src/controllers/history/reconcile.ts';
import { podKind, type Pod } from '../../../../src/kube/objects.ts';
import { replicaGoneAfterMs } from '../../../../src/kube/sharding/shard-plan.ts';
import { historyRecording } from '../../../support/loop/history.ts';
import { at } from '../../../support/loop/loop.ts';
import { followingStandby } from '../../../support/loop/standbys.ts';

const writesPerSecond = 200;

/** The defaults of Kubernetes. `taint`: --node-monitor-grace-period, and one --node-monitor-period. */
const kubernetesSeconds = { taint: 50 + 5, toleration: 300, gracePeriod: 30 };

/** What docs/backup-reference.md allows for scheduling the next Pod, pulling its image, and starting it. */
const startSeconds = 90;

/** From the loss of its node until Kubernetes deletes this Pod. */
function evictionSeconds({ spec }: Pod): number {
  const tolerated = ['not-ready', 'unreachable'].map((problem) => {
    const first = spec?.tolerations?.find(({ key }) => [undefined, `node.kubernetes.io/${problem}`].includes(key));
    return first === undefined ? kubernetesSeconds.toleration : (first.tolerationSeconds ?? Infinity);
  });
  return kubernetesSeconds.taint + Math.max(...tolerated);
}

/** The most writes that a recorder holds before it stores them, however long its interval is. */
function unstoredWrites(request: Uint8Array): number {
  const position = { revision: 1n, time: 0, digest: () => '' };
  const sizes: number[] = [];
  const batcher = new SegmentBatcher(position, 'a', ({ entries }) => sizes.push(entries.length));
  while (sizes.length === 0) batcher.addEntries([{ kind: 'Transaction', request, ...position }], position, 'a');
  return Math.max(...sizes);
}

/** How many writes each agent has missed when the operator creates its successor. */
const missedWrites = {
  async recorder(request: Uint8Array) {
    const pod = (await (await historyRecording()).env.recorder()) ?? {};
    const grace = pod.spec?.terminationGracePeriodSeconds ?? kubernetesSeconds.gracePeriod;
    return unstoredWrites(request) + writesPerSecond * (evictionSeconds(pod) + grace + requeueMs / 1000);
  },
  async feeder() {
    const pod = await (await followingStandby()).env.others.get(podKind, { ...at, name: 'shop-feeder-1' });
    return writesPerSecond * (evictionSeconds(pod) + maxIdleMs / 1000);
  },
};

test.each([
  ['recorder', 50],
  ['recorder', 1_000],
  ['feeder', 1_000],
] as const)(
  'the %s catches up with writes of %i bytes, also if the node had a replica of the operator',
  async (agent, size) => {
    const request = new Uint8Array(size);
    const revisions =
      (await missedWrites[agent](request)) + writesPerSecond * (replicaGoneAfterMs / 1000 + startSeconds);
    const bytes = backlogBytesOf({ revision: 1n, request, leases: [], puts: [{ createRevision: 1n, version: 1n }] });
    const sample = async (_: number, count: number) => Array.from({ length: count }, () => bytes);
    expect(revisions).toBeLessThanOrEqual(defaultBacklogLimits.revisions);
    expect(await exceedsBytes(revisions, defaultBacklogLimits.bytes, sample)).toBe(false);
  },
);
