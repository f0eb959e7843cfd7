// Finds the moment when a member begins to end, and the moment when its Pod no longer exists. In between, a Pod can change again and again.
import type { Change } from '../../kube/watcher.ts';
import type { KubeObject, Pod } from '../../kube/objects.ts';
import { memberOf } from './observe/join.ts';

type PodObject = KubeObject & Pick<Pod, 'status'>;

/** Calls `ring` once for each of the two moments. `address`: of a process that possibly still runs. */
export function createEndBell(
  ring: (pod: KubeObject, address?: string) => void,
): (pod: PodObject, change: Change) => void {
  const ending = new Set<string>();
  return (pod, change) => {
    if (memberOf(pod) === '') return;
    const { uid = '', deletionTimestamp } = pod.metadata ?? {};
    if (change === 'DELETED') ending.delete(uid);
    else if (deletionTimestamp === undefined || ending.has(uid)) return;
    else ending.add(uid);
    ring(pod, pod.status?.phase === 'Running' ? pod.status.podIP : undefined);
  };
}
