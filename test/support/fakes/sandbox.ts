// The state of a member's container in the fake kubelet, and the Pod status that it reports.
import type { V1ContainerStatus, V1PodCondition } from '@kubernetes/client-node';
import { withoutUndefined } from '../../../src/values/without-undefined.ts';
import type { Resources } from '../../../src/controllers/cluster/desired/amounts.ts';
import { inQuorumGate } from '../../../src/crd/labels.ts';
import type { Pod, Raw } from '../../../src/kube/objects.ts';
import type { PeerNetwork } from './raft.ts';

/** The fake kubelet's runtime state for a member Pod: its IP, and its container's image, resources and state. */
export interface Sandbox {
  readonly name: string;
  readonly ip: string;
  /** The last touch that it has followed. */
  touched?: string | undefined;
  /** When it last looked for the ticket; milliseconds since the epoch. */
  triedAt?: number;
  hasRun: boolean;
  /** What its container was started from, and how often one was started. */
  image?: string | undefined;
  started: number;
  /** Of its last container; milliseconds since the epoch. */
  startedAt?: number;
  /** Its container runs, and etcd has got nowhere. */
  hangsAtStart?: boolean;
  /** What a fault has done to its network. */
  network?: PeerNetwork | 'silent';
  /** What its cgroup has. */
  resources?: Resources;
  state: Raw<V1ContainerStatus>['state'];
  last: Raw<V1ContainerStatus>['lastState'];
}

/** How a container ended, and the last line that it wrote. */
export interface ContainerExit {
  readonly message: string;
  readonly exitCode?: number;
  readonly reason?: string;
}

/** Puts a fake container into CrashLoopBackOff, with this exit as its last state. */
export function enterCrashLoop(sandbox: Sandbox, { message, exitCode, reason }: ContainerExit): void {
  sandbox.last = terminatedState(message, exitCode, reason);
  sandbox.state = { waiting: { reason: 'CrashLoopBackOff', message: 'back-off restarting failed container' } };
}

/** A container state `terminated` with this message, exit code and reason. */
export const terminatedState = (
  message: string,
  exitCode = 1,
  reason = 'Error',
): Raw<V1ContainerStatus>['lastState'] => ({
  terminated: { exitCode, reason, message },
});

/** Whether a Pod's sandbox exists: its container is not waiting in ContainerCreating. */
const hasSandbox = (state: Sandbox['state']): boolean => state?.waiting?.reason !== 'ContainerCreating';

/** The Pod status that the fake kubelet reports for a member. Ready also needs the quorum readiness gate. */
export function statusOf(pod: Pod, { ip, started, state, last }: Sandbox, isReady: boolean): Pod['status'] {
  const runs = state?.running !== undefined;
  const before = pod.status?.conditions ?? [];
  const inQuorum = before.some((each) => each.type === inQuorumGate && each.status === 'True');
  const ready = isReady && inQuorum ? 'True' : 'False';
  const own: Raw<V1PodCondition>[] = [
    { type: 'PodScheduled', status: 'True' },
    { type: 'PodReadyToStartContainers', status: hasSandbox(state) ? 'True' : 'False' },
    { type: 'ContainersReady', status: isReady ? 'True' : 'False' },
    { ...before.find(({ type, status }) => type === 'Ready' && status === ready), type: 'Ready', status: ready },
  ];
  return {
    phase: runs ? 'Running' : 'Pending',
    podIP: ip,
    conditions: [...before.filter((each) => !own.some(({ type }) => type === each.type)), ...own],
    containerStatuses: [
      {
        name: 'etcd',
        image: '',
        imageID: '',
        ready: isReady,
        restartCount: 0,
        ...withoutUndefined({
          state,
          lastState: last,
          containerID: started > 0 ? `fake://${uidOf(pod)}-${String(started)}` : undefined,
        }),
      },
    ],
  };
}

/** The UID of a Pod. */
const uidOf = ({ metadata }: Pod): string => metadata?.uid ?? '';
