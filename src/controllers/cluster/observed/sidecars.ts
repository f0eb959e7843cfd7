// The containers that run beside etcd in the Pod of a member, and count for its readiness. Pure.
import { annotations } from '../../../crd/labels.ts';
import type { Pod } from '../../../kube/objects.ts';
import { parseTimeMs } from '../../../values/time.ts';
import { withoutUndefined } from '../../../values/without-undefined.ts';
import { etcdContainerName } from '../desired/container.ts';
import {
  containerStateByName,
  containerStatuses,
  formatTermination,
  isTransient,
  oneShotContainerProblem,
} from './container.ts';

export interface SidecarFacts {
  readonly name: string;
  /** Admission has added it: it is not in `spec.pod.sidecars`. */
  readonly injected?: true;
  /** The kubelet reports it as not ready. */
  readonly unready?: true;
  /** By the clock of the node; milliseconds since the epoch. Absent: it does not run. */
  readonly runningSince?: number;
  /** Why the kubelet cannot start it, or how it ended last if it has ended twice. */
  readonly problem?: string;
  /** The problem is transient, so the next attempt of the kubelet can succeed. */
  readonly timedOut?: true;
}

/** Undefined for a Pod without sidecars. */
export function sidecarFacts(pod: Pod): readonly SidecarFacts[] | undefined {
  const specified = pod.metadata?.annotations?.[annotations.sidecars]?.split(',') ?? [];
  const all = [...new Set([...specified, ...sidecarNamesOf(pod)])].map((name) => {
    const state = containerStateByName(pod, name);
    const startedAt = state.running?.startedAt;
    return withoutUndefined<SidecarFacts>({
      name,
      injected: specified.includes(name) ? undefined : true,
      unready: containerStatuses(pod).some((each) => each.name === name && !each.ready) ? true : undefined,
      runningSince: startedAt === undefined ? undefined : parseTimeMs(startedAt),
      problem: sidecarProblem(pod, name),
      timedOut: isTransient(state.waiting?.message ?? '') ? true : undefined,
    });
  });
  return all.length === 0 ? undefined : all;
}

/** Native sidecars, which are init containers that keep running, and all containers but etcd. */
const sidecarNamesOf = ({ spec }: Pod): readonly string[] =>
  [
    ...(spec?.initContainers ?? []).filter(({ restartPolicy }) => restartPolicy === 'Always'),
    ...(spec?.containers ?? []),
  ]
    .map(({ name }) => name)
    .filter((name) => name !== etcdContainerName);

/** A single exit is no problem: the kubelet starts the container again at once. */
function sidecarProblem(pod: Pod, name: string): string | undefined {
  const { state = {}, lastState, restartCount = 0 } = containerStatuses(pod).find((each) => each.name === name) ?? {};
  const end = state.terminated ?? lastState?.terminated;
  if (end === undefined) return oneShotContainerProblem(pod, name);
  return restartCount >= (state.running === undefined ? 1 : 2) ? formatTermination(end, 'it') : undefined;
}
