// The Pod that reads the history for RestoreKeys and ListChanges, and its task. Pure.
import type { V1PodSpec } from '@kubernetes/client-node';
import type { KeysTask, HistoryTaskFields, RestoreKeysTask } from '../../agent/protocol/keys-task.ts';
import { agentContainer, identitiesFolder } from '../../agent/protocol/task.ts';
import { withPreviewTarget } from '../../crd/helpers/kubernetes-keys.ts';
import { earlierClusterIDs } from '../../crd/helpers/recovery.ts';
import type { EtcdCluster } from '../../crd/schema/etcdcluster.ts';
import type { EtcdOperation } from '../../crd/schema/etcdoperation.ts';
import type { RestoreKeys } from '../../crd/schema/keys.ts';
import { annotations } from '../../crd/labels.ts';
import type { Pod, Raw } from '../../kube/objects.ts';
import { durationMs } from '../../values/duration.ts';
import { hash } from '../../values/hash.ts';
import { wholeQuantity } from '../../values/quantity.ts';
import { agentContainerOf, storeMountsOf, secretMount, type AgentProgram } from '../agent-pod/container.ts';
import { clientServiceUrlOf, operatorCredentialMounts } from '../agent-pod/member.ts';
import { buildAgentPod, podVariantsOf, withRoomForSnapshot, type PodVariants } from '../agent-pod/pod.ts';
import { ownedByOperation, scratchVolume } from './agent.ts';
import { namesSecretMounts } from './names-secret.ts';

/**
 * The revision of a RestoreKeys' preview: keys that were written after it stay as they are. Undefined while the
 * operation only reads.
 */
const previewRevisionOf = ({ spec: { restoreKeys }, status }: EtcdOperation): number | undefined =>
  restoreKeys?.dryRun === true ? undefined : (restoreKeys?.previewRevision ?? status?.preview?.comparedRevision);

/** The agent's task for a RestoreKeys or ListChanges operation. Undefined if the cluster has no continuous backup. */
export function keysTask(operation: EtcdOperation, cluster: EtcdCluster): KeysTask | undefined {
  const history = historySourceOf(operation, cluster);
  const { restoreKeys, listChanges = { key: '' } } = operation.spec;
  if (history === undefined) return undefined;
  const { decryptionSecret: _, ...asked } = listChanges;
  if (restoreKeys === undefined) return { kind: 'ListChanges', ...history, ...asked };
  const previewRevision = previewRevisionOf(operation);
  return {
    kind: 'RestoreKeys',
    ...history,
    ...keySelectionOf(withPreviewTarget(restoreKeys, operation.status?.preview)),
    ...clusterAccessOf(cluster),
    ...(previewRevision === undefined ? {} : { previewRevision }),
    folder: `${scratchVolume.mount.mountPath}/keys`,
  };
}

/**
 * The task fields that tell a RestoreKeys or ListChanges agent which continuous backup to read. Undefined if the
 * cluster has none.
 */
function historySourceOf({ metadata = {} }: EtcdOperation, cluster: EtcdCluster): HistoryTaskFields | undefined {
  const { history, destination } = cluster.spec.backup ?? {};
  if (history === undefined || destination === undefined) return undefined;
  return {
    cluster: idOf(cluster),
    earlierIDs: earlierClusterIDs(cluster),
    destination,
    askedTime: metadata.creationTimestamp ?? '',
    delayMs: durationMs(history.interval) + 2_000,
  };
}

const idOf = ({ metadata: { namespace = '', name = '' } = {}, status }: EtcdCluster): HistoryTaskFields['cluster'] => ({
  namespace,
  name,
  id: status?.clusterID ?? '',
});

type KeySelection = Pick<RestoreKeysTask, 'keys' | 'moment' | 'overwrite'>;

function keySelectionOf(asked: RestoreKeys): KeySelection {
  const { prefix, key = '', kubernetesNamespace, etcdPrefix, time, revision, overwrite = false } = asked;
  const range = prefix === undefined ? { key } : { prefix };
  return {
    keys:
      kubernetesNamespace === undefined
        ? range
        : { kubernetesNamespace, ...(etcdPrefix !== undefined && { etcdPrefix }) },
    ...(time !== undefined && { moment: { target: 'Time', time } }),
    ...(revision !== undefined && { moment: { target: 'Revision', revision: String(revision) } }),
    overwrite,
  };
}

/** etcd's own default quota. */
const defaultQuotaBytes = 2 ** 31;

/**
 * What a RestoreKeys agent needs to know of the live cluster: its endpoint, the divergent members to avoid, and its
 * quota.
 */
function clusterAccessOf(cluster: EtcdCluster) {
  const { integrity, quota = '' } = cluster.status ?? {};
  return {
    endpoints: [clientServiceUrlOf(cluster)],
    shunned: (integrity?.divergent ?? []).map(({ id }) => id),
    quota: wholeQuantity(quota) ?? defaultQuotaBytes,
  };
}

/** The phase of a RestoreKeys or ListChanges: `read` or `write`. The preview and the writes have an agent each. */
export const keysPhaseOf = (operation: EtcdOperation): string =>
  previewRevisionOf(operation) === undefined ? 'read' : 'write';

export interface KeysPodInput {
  readonly operation: EtcdOperation;
  readonly cluster: EtcdCluster;
  readonly program: AgentProgram;
  readonly task: KeysTask;
  /** Names of the Pods of the operation that still exist. One on a dead node must not hold up the next one. */
  readonly earlier: readonly string[];
}

export function keysPods(input: KeysPodInput): PodVariants {
  const { operation, cluster, program, earlier } = input;
  const { name = '', uid = '' } = operation.metadata ?? {};
  const metadata = {
    ...ownedByOperation(
      operation,
      `${name}-${hash([uid, keysPhaseOf(operation), earlier.toSorted()]).slice(0, 8)}`,
      'etcd-keys',
    ),
    annotations: { [annotations.podHash]: keysPhaseOf(operation) },
  };
  const { spec } = cluster;
  const work = keysPodSpec(input);
  const variants = podVariantsOf(spec, (placement) =>
    buildAgentPod({ spec, metadata, work, pullSecrets: program.pullSecrets, placement }),
  );
  const bytes = wholeQuantity(cluster.status?.dbSize ?? '') ?? 0;
  return input.task.kind === 'RestoreKeys' ? withRoomForSnapshot(variants, spec, bytes) : variants;
}

/** Whether the agent Pod belongs to the operation's current phase: reading the continuous backup, or writing keys. */
export const isOfCurrentPhase = ({ metadata }: Pod, operation: EtcdOperation): boolean =>
  metadata?.annotations?.[annotations.podHash] === keysPhaseOf(operation);

export const isWritingAgent = ({ metadata }: Pod): boolean => metadata?.annotations?.[annotations.podHash] === 'write';

export const decryptionSecretOf = ({ spec }: EtcdOperation): string | undefined =>
  (spec.restoreKeys ?? spec.listChanges)?.decryptionSecret;

function keysPodSpec({ operation, cluster, program, task }: KeysPodInput): Raw<V1PodSpec> {
  const mounted = [
    ...storeMountsOf(task.destination),
    ...secretMount('identities', decryptionSecretOf(operation), identitiesFolder),
    ...(task.kind === 'RestoreKeys' ? [scratchVolume, ...operatorCredentialMounts(cluster)] : []),
    ...namesSecretMounts(operation),
  ];
  const mounts = mounted.map(({ mount }) => mount);
  return {
    volumes: mounted.map(({ volume }) => volume),
    containers: [agentContainerOf({ name: agentContainer, program, spec: cluster.spec, task, mounts })],
  };
}
