// The containers of `spec.pod.sidecars` in the Pod of a member. Pure.
import { annotations } from '../../../crd/labels.ts';
import type { Pod } from '../../../kube/objects.ts';
import { parseTimeMs } from '../../../values/time.ts';
import { withoutUndefined } from '../../../values/without-undefined.ts';
import {
  containerStateByName,
  containerStatuses,
  formatTermination,
  isTransient,
  oneShotContainerProblem,
} from './container.ts';

export interface SidecarFacts {
  readonly name: string;
  /** By the clock of the node; milliseconds since the epoch. Absent: it does not run. */
  readonly runningSince?: number;
  /** Why the kubelet cannot start it, or how it ended last if it has ended twice. */
  readonly problem?: string;
  /** The problem is a timeout of the kubelet, so its next attempt can succeed. */
  readonly timedOut?: true;
}

/** Undefined for a Pod without sidecars. */
export const sidecarFacts = (pod: Pod): readonly SidecarFacts[] | undefined =>
  pod.metadata?.annotations?.[annotations.sidecars]?.split(',').map((name) => {
    const state = containerStateByName(pod, name);
    const startedAt = state.running?.startedAt;
    return withoutUndefined<SidecarFacts>({
      name,
      runningSince: startedAt === undefined ? undefined : parseTimeMs(startedAt),
      problem: sidecarProblem(pod, name),
      timedOut: isTransient(state.waiting?.message ?? '') ? true : undefined,
    });
  });

/** A single exit is no problem: the kubelet starts the container again at once. */
function sidecarProblem(pod: Pod, name: string): string | undefined {
  const { state = {}, lastState, restartCount = 0 } = containerStatuses(pod).find((each) => each.name === name) ?? {};
  const end = state.terminated ?? lastState?.terminated;
  if (end === undefined) return oneShotContainerProblem(pod, name);
  return restartCount >= (state.running === undefined ? 1 : 2) ? formatTermination(end, 'it') : undefined;
}
