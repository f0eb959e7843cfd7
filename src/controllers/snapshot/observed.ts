// One observation of an EtcdSnapshot: everything that a decision can use.
import type { Answer } from '../../agent/task.ts';
import type { EtcdCluster } from '../../crd/etcdcluster.ts';
import type { EtcdSnapshot } from '../../crd/etcdsnapshot.ts';
import type { ConfigMap } from '../../kube/objects.ts';
import type { Program } from '../agent-container.ts';
import type { Wait } from '../agent-state.ts';

export interface ObservedSnapshot {
  /** Milliseconds since the epoch: the only clock of a decision. */
  readonly now: number;
  readonly snapshot: EtcdSnapshot;
  /** The Pods that work for this snapshot, also those of earlier attempts. */
  readonly agents: readonly AgentSeen[];
  /** Absent if it does not exist. */
  readonly cluster?: EtcdCluster;
  /** The settings of the agents for the time after the cluster. */
  readonly keptSettings?: ConfigMap;
  /** Healthy voters that can be asked, the leader last. */
  readonly members: readonly MemberSeen[];
  /** How to run an agent. Absent if the operator does not know its own image. */
  readonly program?: Program;
  /** The EtcdSnapshot came back without its status, and its data is not found yet. */
  readonly isSought?: true;
  /** The namespace has enough agents. Never for a snapshot that is to be taken. */
  readonly isCrowded?: true;
  /** The EtcdSnapshot is being deleted, but a restore still needs its data. */
  readonly isRestored?: true;
  /** Kubernetes accepts no new Pod there. */
  readonly isNamespaceEnding?: true;
  /** Why the data stays in the store when the EtcdSnapshot is deleted. Absent: nothing speaks against the deletion policy. */
  readonly keeps?: Keeps;
  /** The deletion of an older snapshot is not decided yet. Without this EtcdSnapshot, that one would count as the newest. */
  readonly isNeededAsNewest?: true;
}

/** Unknown: the operator is not allowed to read the namespace or the CRD. */
export type Keeps = 'Namespace' | 'Kind' | 'Newest' | 'Copy' | 'Unknown';

export interface AgentSeen {
  readonly name: string;
  readonly uid: string;
  /** Milliseconds since the epoch. */
  readonly createdAt: number;
  /** When its deletion should be over at the latest. Absent if the Pod is not being deleted. */
  readonly endsAt?: number;
  /** What the agent was asked for: `contentHash` of that moment. */
  readonly content: string;
  /** Absent while one of our containers runs, and after the end. */
  readonly wait?: Wait;
  /** How the Pod has ended, in the words of Kubernetes. Absent until then. */
  readonly end?: string;
  readonly answer?: Answer;
  readonly progressPercent?: number;
}

export interface MemberSeen {
  readonly name: string;
  readonly host: string;
  readonly serverName: string;
  /** The member ID of etcd, in hexadecimal. */
  readonly id: string;
  readonly isLeader: boolean;
  /** The member accepts clients with TLS only. */
  readonly hasTLS: boolean;
  /** X.Y.Z that the member runs. */
  readonly version: string;
  /** The image of its container. */
  readonly image: string;
}
