// One observation of an EtcdSnapshot: everything that a decision can use.
import type { EtcdCluster } from '../../crd/schema/etcdcluster.ts';
import type { EtcdSnapshot } from '../../crd/schema/etcdsnapshot.ts';
import type { ConfigMap } from '../../kube/objects.ts';
import type { Program } from '../agent-pod/container.ts';
import type { AgentSeen } from '../agent-pod/seen.ts';
import type { Restriction } from '../../crd/helpers/destination-policy.ts';
import type { MemberSeen } from '../shared/healthy-members.ts';

export type { AgentSeen, MemberSeen };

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
  /** Only without the cluster: what restricts the destination instead. */
  readonly restrictions?: readonly Restriction[];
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

/** Why a deletion leaves the data in the store. Unknown: the operator is not allowed to read the namespace or the CRD. */
export type Keeps = 'Namespace' | 'Kind' | 'Newest' | 'Copy' | 'Unknown';
