// The Pod that reads the history for RestoreKeys and ListChanges, and its task. Pure.
import type { V1PodSpec } from '@kubernetes/client-node';
import type { KeysTask, OfHistory, RestoreKeysTask } from '../../agent/protocol/keys-task.ts';
import { agentContainer, identitiesFolder } from '../../agent/protocol/task.ts';
import type { EtcdCluster } from '../../crd/schema/etcdcluster.ts';
import type { EtcdOperation } from '../../crd/schema/etcdoperation.ts';
import type { RestoreKeys } from '../../crd/schema/keys.ts';
import { annotations } from '../../crd/labels.ts';
import type { Pod, Raw } from '../../kube/objects.ts';
import { durationMs } from '../../values/duration.ts';
import { hash } from '../../values/hash.ts';
import { wholeQuantity } from '../../values/quantity.ts';
import { agentContainerOf, mountsOf, secret, type Mounted, type Program } from '../agent-pod/container.ts';
import { endpointOf, identityOf } from '../agent-pod/member.ts';
import { agentPod, variantsOf, type PodVariants } from '../agent-pod/pod.ts';
import { earlierIDs } from '../shared/bases.ts';
import { ownedByOperation } from './agent.ts';

/** The revision after which keys stay as they are. Undefined while the operation only reads. */
const previewRevisionOf = ({ spec: { restoreKeys }, status }: EtcdOperation): number | undefined =>
  restoreKeys?.dryRun === true ? undefined : (restoreKeys?.previewRevision ?? status?.preview?.comparedRevision);

/** The agent's task for a RestoreKeys or ListChanges. Undefined without a history. */
export function keysTask(operation: EtcdOperation, cluster: EtcdCluster): KeysTask | undefined {
  const history = historyOf(operation, cluster);
  const { restoreKeys, listChanges = { key: '' } } = operation.spec;
  if (history === undefined) return undefined;
  const { decryptionSecret: _, ...asked } = listChanges;
  if (restoreKeys === undefined) return { kind: 'ListChanges', ...history, ...asked };
  const previewRevision = previewRevisionOf(operation);
  return {
    kind: 'RestoreKeys',
    ...history,
    ...wishIn(restoreKeys),
    ...membersOf(cluster),
    ...(previewRevision === undefined ? {} : { previewRevision }),
    folder: `${scratch.mount.mountPath}/keys`,
  };
}

function historyOf({ metadata = {} }: EtcdOperation, cluster: EtcdCluster): OfHistory | undefined {
  const { history, destination } = cluster.spec.backup ?? {};
  if (history === undefined || destination === undefined) return undefined;
  return {
    cluster: idOf(cluster),
    earlierIDs: earlierIDs(cluster),
    destination,
    askedTime: metadata.creationTimestamp ?? '',
    delayMs: durationMs(history.interval) + 2_000,
  };
}

const idOf = ({ metadata: { namespace = '', name = '' } = {}, status }: EtcdCluster): OfHistory['cluster'] => ({
  namespace,
  name,
  id: status?.clusterID ?? '',
});

type Wish = Pick<RestoreKeysTask, 'keys' | 'moment' | 'overwrite'>;

const wishIn = ({ prefix, key = '', time, revision, overwrite = false }: RestoreKeys): Wish => ({
  keys: prefix === undefined ? { key } : { prefix },
  moment: time === undefined ? { target: 'Revision', revision: String(revision) } : { target: 'Time', time },
  overwrite,
});

/** etcd's own default quota. */
const usualQuota = 2 ** 31;

function membersOf(cluster: EtcdCluster) {
  const { integrity, quota = '' } = cluster.status ?? {};
  return {
    endpoints: [endpointOf(cluster)],
    shunned: (integrity?.divergent ?? []).map(({ id }) => id),
    quota: wholeQuantity(quota) ?? usualQuota,
  };
}

/** Whether the operation reads or writes now. The preview and the writes have an agent each. */
export const stepOf = (operation: EtcdOperation): string =>
  previewRevisionOf(operation) === undefined ? 'read' : 'write';

export interface KeysPodInput {
  readonly operation: EtcdOperation;
  readonly cluster: EtcdCluster;
  readonly program: Program;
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
      `${name}-${hash([uid, stepOf(operation), earlier.toSorted()]).slice(0, 8)}`,
      'etcd-keys',
    ),
    annotations: { [annotations.podHash]: stepOf(operation) },
  };
  const { spec } = cluster;
  const work = workOf(input);
  return variantsOf(spec, (stands) => agentPod({ spec, metadata, work, pullSecrets: program.pullSecrets, stands }));
}

export const isOfStep = ({ metadata }: Pod, operation: EtcdOperation): boolean =>
  metadata?.annotations?.[annotations.podHash] === stepOf(operation);

export const isWriter = ({ metadata }: Pod): boolean => metadata?.annotations?.[annotations.podHash] === 'write';

export const decryptionSecretOf = ({ spec }: EtcdOperation): string | undefined =>
  (spec.restoreKeys ?? spec.listChanges)?.decryptionSecret;

const scratch: Mounted = {
  volume: { name: 'scratch', emptyDir: {} },
  mount: { name: 'scratch', mountPath: '/var/lib/etcd-operator' },
};

function workOf({ operation, cluster, program, task }: KeysPodInput): Raw<V1PodSpec> {
  const mounted = [
    ...mountsOf(task.destination),
    ...secret('identities', decryptionSecretOf(operation), identitiesFolder),
    ...(task.kind === 'RestoreKeys' ? [scratch, ...identityOf(cluster)] : []),
  ];
  const mounts = mounted.map(({ mount }) => mount);
  return {
    volumes: mounted.map(({ volume }) => volume),
    containers: [agentContainerOf({ name: agentContainer, program, spec: cluster.spec, task, mounts })],
  };
}
