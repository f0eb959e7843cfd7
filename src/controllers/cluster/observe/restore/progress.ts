// Reads from the logs of restore Pods how far they are.
import type { Pod } from '../../../../kube/objects.ts';
import { parseProgressLine } from '../../../agent-pod/answer.ts';
import { readLastLogLine } from '../../../agent-pod/log.ts';
import type { Observed } from '../../observed/observed.ts';
import { runningRestoreStep } from '../../observed/restore/restore.ts';
import type { Sources } from '../sources.ts';

/** The least time between two reads of the logs of restore Pods. */
const restoreLogReadIntervalMs = 2_000;

/**
 * The progress of the running restore Pods. A kubelet that does not answer delays the reconcile, so a slow read is
 * repeated rarely.
 */
export async function observeRestoreProgress(
  { kube, now }: Sources,
  pods: readonly Pod[],
  { restoreProgress: last }: Pick<Observed, 'restoreProgress'> = {},
): Promise<Pick<Observed, 'restoreProgress'>> {
  if (pods.length === 0) return {};
  const start = now();
  if (last !== undefined && start < last.nextReadAt) return { restoreProgress: last };
  const reads = pods.map(async (pod) => {
    const step = runningRestoreStep(pod) ?? '';
    const progress = parseProgressLine(await readLastLogLine(kube, pod, step));
    return progress === undefined ? [] : [{ uid: pod.metadata?.uid ?? '', step, progress }];
  });
  const found = (await Promise.all(reads)).flat();
  return {
    restoreProgress: { pods: found, nextReadAt: now() + Math.max(restoreLogReadIntervalMs, 10 * (now() - start)) },
  };
}
