// What can be wrong with a Pod of the fake kubelet, and the details of a Pod status that show it: times, restart
// counts, and the containers beside etcd.
import type { V1ContainerStatus, V1PodCondition } from '@kubernetes/client-node';
import type { Pod, Raw } from '../../../src/kube/objects.ts';
import type { Sandbox } from './sandbox.ts';

export type PodFault =
  /** etcd exits at each start. */
  | { readonly kind: 'exits'; readonly message?: string }
  /** etcd runs, fails its probes, and answers nobody. */
  | { readonly kind: 'hangs' }
  /** etcd passes its probes and answers clients, but reaches no peer, and no peer reaches it. */
  | { readonly kind: 'neverConnects' }
  /** etcd can dial no peer, as behind a proxy. It works through the peers that dial it. */
  | { readonly kind: 'cannotDial' }
  /** Any container of the Pod. While an init container does not run, etcd does not start. One that runs needs no creation. */
  | { readonly kind: 'containerUnready' | 'containerCrashes' | 'containerNotCreated'; readonly container: string }
  /** The container runtime refuses the container of etcd. A member's Pod gets that far only with its ticket. */
  | { readonly kind: 'runtimeRefuses' }
  /** Only for a Pod that has no node yet. */
  | { readonly kind: 'noNode' }
  /** No scheduler looks at the Pod, as with a scheduling gate. */
  | { readonly kind: 'notScheduled' }
  /** The kubelet does not admit the Pod, which ends at once. Only for a Pod that it has not started on. */
  | { readonly kind: 'rejected' }
  /** The kubelet ends the Pod for good when it is this old. As after a clean exit of etcd, it gives no reason. */
  | { readonly kind: 'evicted'; readonly afterMs: number }
  /** The Pod terminates for so long. etcd runs until the end of the grace period. */
  | { readonly kind: 'stopsSlowly'; readonly ms: number };

/** Asked for each Pod at each sync, so a fault can follow from the spec, the name or the time. */
export type FaultOf = (pod: Pod) => PodFault | undefined;

type ContainerStatus = Raw<V1ContainerStatus>;

export const timestamp = (ms: number): string => new Date(ms).toISOString().replace(/\.\d+Z$/, 'Z');

const notCreated = { reason: 'CreateContainerConfigError', message: 'secret "missing" not found' };
export const refusedByRuntime = {
  reason: 'CreateContainerError',
  message: 'failed to create containerd container: cannot load seccomp profile "/var/lib/kubelet/seccomp/missing.json"',
};
const backOff = { reason: 'CrashLoopBackOff', message: 'back-off 10s restarting failed container' };

/** Why the kubelet does not create the container of etcd. */
export function etcdWaitOf({ spec }: Pod, fault: PodFault | undefined): { reason: string } | undefined {
  if (fault?.kind !== 'containerNotCreated' && fault?.kind !== 'containerCrashes') return undefined;
  if (fault.container === 'etcd') return fault.kind === 'containerNotCreated' ? notCreated : undefined;
  return spec?.initContainers?.some(({ name }) => name === fault.container) === true
    ? { reason: 'PodInitializing' }
    : undefined;
}

/** When etcd ends in a terminating Pod, and when the Pod is gone; milliseconds since the epoch. */
export function terminationOf({ metadata }: Pod, fault: PodFault | undefined) {
  if (fault?.kind !== 'stopsSlowly') return { etcdEndsAt: 0, podEndsAt: 0 };
  const graceEndsAt = Date.parse(metadata?.deletionTimestamp ?? '');
  const podEndsAt = graceEndsAt - (metadata?.deletionGracePeriodSeconds ?? 0) * 1000 + fault.ms;
  return { etcdEndsAt: Math.min(graceEndsAt, podEndsAt), podEndsAt };
}

/** Completes the status of a member's Pod to what a real kubelet reports. */
export function withDetails(
  pod: Pod,
  status: Pod['status'],
  { sandbox, fault, now }: { sandbox: Sandbox; fault: PodFault | undefined; now: number },
): Pod['status'] {
  const { containers = [], initContainers = [] } = { ...pod.spec };
  const other = ({ name }: { name: string }) => otherContainerStatus(pod, name, fault, now);
  const etcd = (status?.containerStatuses ?? []).map((each) => etcdStatus(each, sandbox, fault));
  const containerStatuses = [...etcd, ...containers.filter(({ name }) => name !== 'etcd').map(other)];
  const initContainerStatuses = initContainers.map(other);
  const all = [...initContainerStatuses, ...containerStatuses];
  const isCreated = ({ state, lastState }: ContainerStatus) => state?.running ?? lastState?.terminated;
  return {
    ...status,
    phase: all.every(isCreated) ? 'Running' : 'Pending',
    conditions: conditionsOf(pod, status?.conditions ?? [], all, now),
    containerStatuses,
    ...(initContainerStatuses.length > 0 && { initContainerStatuses }),
  };
}

function etcdStatus(brief: ContainerStatus, sandbox: Sandbox, fault: PodFault | undefined): ContainerStatus {
  const runs = brief.state?.running !== undefined;
  const isUnready = fault?.kind === 'hangs' || (fault?.kind === 'containerUnready' && fault.container === 'etcd');
  return {
    ...brief,
    ready: brief.ready && !isUnready,
    started: runs && sandbox.hangsAtStart !== true,
    restartCount: Math.max(0, sandbox.started - 1),
    ...(runs && { state: { running: { startedAt: timestamp(sandbox.startedAt ?? 0) } } }),
  };
}

function otherContainerStatus(pod: Pod, name: string, fault: PodFault | undefined, now: number): ContainerStatus {
  const kind = fault !== undefined && 'container' in fault && fault.container === name ? fault.kind : undefined;
  const base = { name, image: '', imageID: '', ready: false, started: false, restartCount: 0 };
  const before = reportedStatusOf(pod, name);
  if (kind === 'containerNotCreated' && before.started !== true) return { ...base, state: { waiting: notCreated } };
  if (kind === 'containerCrashes') {
    const terminated = { exitCode: 1, reason: 'Error', message: 'no configuration', finishedAt: timestamp(now) };
    return { ...base, restartCount: 2, state: { waiting: backOff }, lastState: before.lastState ?? { terminated } };
  }
  const running = before.state?.running ?? { startedAt: timestamp(now) };
  return { ...base, ready: kind !== 'containerUnready', started: true, state: { running } };
}

function reportedStatusOf({ status }: Pod, name: string): Partial<ContainerStatus> {
  const all = [...(status?.initContainerStatuses ?? []), ...(status?.containerStatuses ?? [])];
  return all.find((each) => each.name === name) ?? {};
}

/** A Pod is Ready if all its containers are ready, and all its readiness gates are open. */
function conditionsOf(
  pod: Pod,
  brief: readonly Raw<V1PodCondition>[],
  containers: readonly ContainerStatus[],
  now: number,
): Raw<V1PodCondition>[] {
  const areReady = containers.every(({ ready }) => ready);
  const areOpen = (pod.spec?.readinessGates ?? []).every(({ conditionType }) =>
    brief.some(({ type, status }) => type === conditionType && status === 'True'),
  );
  const own = Object.entries({ ContainersReady: areReady, Ready: areReady && areOpen }).map(([type, isSo]) => {
    const status = isSo ? 'True' : 'False';
    const before = pod.status?.conditions?.find((each) => each.type === type && each.status === status);
    return { type, status, lastTransitionTime: before?.lastTransitionTime ?? timestamp(now) };
  });
  return [...brief.filter((each) => !own.some(({ type }) => type === each.type)), ...own];
}
