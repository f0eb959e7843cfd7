// Reads the log of a running agent.
import { KubeError } from '../../errors.ts';
import type { Kube } from '../../kube/kube.ts';
import type { Pod } from '../../kube/objects.ts';
import { currentContainer } from './state.ts';

/** The last log line of the container, which has its progress. Empty unless the container runs. */
export function readLastLogLine(kube: Kube, pod: Pod, container: string): Promise<string> {
  if (currentContainer(pod, [container])?.state?.running === undefined) return Promise.resolve('');
  const { namespace = '', name = '' } = pod.metadata ?? {};
  return kube.log({ namespace, name }, container, 1).catch((error: unknown) => {
    // Only the progress is unknown then: the kubelet of the node does not answer, for example.
    if (error instanceof KubeError) return '';
    throw error;
  });
}
