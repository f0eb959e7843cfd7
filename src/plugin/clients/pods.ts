// What `clients` keeps of a Pod: its addresses, the Secrets that it reads, and how to restart it. Pure.
import { labels } from '../../crd/labels.ts';
import { isObjectName } from '../../crd/schema/patterns.ts';
import type { Pod } from '../../kube/objects.ts';
import { parseTimeMs } from '../../values/time.ts';

export interface PodSummary {
  readonly namespace: string;
  readonly name: string;
  /** A member, an agent, or the operator itself. */
  readonly isOfOperator: boolean;
  /** Empty with `hostNetwork`, where several Pods share the address of the node. */
  readonly addresses: readonly string[];
  readonly node: { readonly name: string | undefined; readonly addresses: readonly string[] };
  /** Milliseconds since the epoch. */
  readonly createdAt: number;
  /** When the last container of a finished Pod ended. Another Pod can have its address since. */
  readonly endedAt: number | undefined;
  readonly secretUses: readonly SecretUse[];
  readonly restartCommand: string;
}

/** One volume mount or variable of one container. */
export interface SecretUse {
  readonly secret: string;
  /** Undefined: all keys. */
  readonly keys: readonly string[] | undefined;
  /** Where the container has the keys as files with their own names. */
  readonly folder: string | undefined;
  /** When the container got the content. Undefined while it waits for its next start. */
  readonly startedAt: number | undefined;
}

type PodSpec = NonNullable<Pod['spec']>;
type Container = PodSpec['containers'][number];

export function summarizePod(pod: Pod): PodSummary {
  const { metadata: { namespace = '', name = '', labels: given = {}, creationTimestamp = '' } = {} } = pod;
  const { spec, status: { podIPs = [], hostIPs = [] } = {} } = pod;
  return {
    namespace,
    name,
    isOfOperator: given[labels.managedBy] === 'etcd-operator' || given[labels.name] === 'etcd-operator',
    addresses: spec?.hostNetwork === true ? [] : podIPs.map(({ ip }) => ip),
    node: { name: spec?.nodeName, addresses: hostIPs.map(({ ip }) => ip) },
    createdAt: parseTimeMs(creationTimestamp),
    endedAt: endOf(pod),
    secretUses: secretUsesOf(pod),
    restartCommand: restartCommandOf(pod),
  };
}

function endOf({ status: { phase, containerStatuses = [], initContainerStatuses = [] } = {} }: Pod) {
  if (phase !== 'Succeeded' && phase !== 'Failed') return undefined;
  const ends = [...initContainerStatuses, ...containerStatuses].flatMap(
    ({ state }) => state?.terminated?.finishedAt ?? [],
  );
  return Math.max(0, ...ends.map(parseTimeMs));
}

/**
 * An init container that has ended counts only for a Secret that no other container reads: it has probably copied the
 * files for them.
 */
function secretUsesOf({ spec, status }: Pod): readonly SecretUse[] {
  const { containers = [], initContainers = [], volumes = [] } = spec ?? {};
  const statuses = [...(status?.initContainerStatuses ?? []), ...(status?.containerStatuses ?? [])];
  const usesOf = (container: Container, state: 'running' | 'terminated'): readonly SecretUse[] => {
    const time = statuses.find(({ name }) => name === container.name)?.state?.[state]?.startedAt;
    const startedAt = time ? parseTimeMs(time) : undefined;
    return [...mountedSecrets(container, volumes), ...secretsInEnv(container)].map((use) => ({ ...use, startedAt }));
  };
  const isSidecar = ({ restartPolicy }: Container): boolean => restartPolicy === 'Always';
  const lasting = [...containers, ...initContainers.filter(isSidecar)].flatMap((each) => usesOf(each, 'running'));
  const copied = initContainers.filter((each) => !isSidecar(each)).flatMap((each) => usesOf(each, 'terminated'));
  return [...lasting, ...copied.filter(({ secret }) => !lasting.some((use) => use.secret === secret))];
}

type SecretReference = Omit<SecretUse, 'startedAt'>;

function mountedSecrets({ volumeMounts = [] }: Container, volumes: NonNullable<PodSpec['volumes']>) {
  return volumeMounts.flatMap(({ name, mountPath, subPath }): readonly SecretReference[] => {
    const { secret, projected } = volumes.find((volume) => volume.name === name) ?? {};
    const sources = secret
      ? [{ name: secret.secretName, items: secret.items }]
      : (projected?.sources ?? []).flatMap((source) => source.secret ?? []);
    return sources.map(({ name = '', items }) => {
      if (!subPath) return { secret: name, keys: items?.map(({ key }) => key), folder: items ? undefined : mountPath };
      const mounted = items?.filter(({ path }) => `${path}/`.startsWith(`${subPath}/`));
      return { secret: name, keys: mounted?.map(({ key }) => key) ?? [subPath], folder: undefined };
    });
  });
}

const secretsInEnv = ({ env = [], envFrom = [] }: Container): readonly SecretReference[] => [
  ...env
    .flatMap(({ valueFrom }) => valueFrom?.secretKeyRef ?? [])
    .map(({ name = '', key }) => ({ secret: name, keys: [key], folder: undefined })),
  ...envFrom
    .flatMap(({ secretRef }) => secretRef ?? [])
    .map(({ name = '' }) => ({ secret: name, keys: undefined, folder: undefined })),
];

/** The author of a Pod chooses its owner references and labels, so the name of the workload can be any text. */
function restartCommandOf({ metadata: { namespace = '', name = '', ownerReferences = [], labels = {} } = {} }: Pod) {
  const owner = ownerReferences.find(({ controller }) => controller === true);
  if (owner === undefined) return `kubectl get pod ${name} -n ${namespace} -o yaml | kubectl replace --force -f -`;
  // A Deployment appends this hash to its name, to name its ReplicaSets.
  const suffix = `-${labels['pod-template-hash'] ?? ''}`;
  const [kind, workload] =
    owner.kind === 'ReplicaSet' && owner.name.endsWith(suffix)
      ? ['Deployment', owner.name.slice(0, -suffix.length)]
      : [owner.kind, owner.name];
  const canRollOut = owner.apiVersion === 'apps/v1' && ['Deployment', 'StatefulSet', 'DaemonSet'].includes(kind);
  return canRollOut && isObjectName(workload)
    ? `kubectl rollout restart ${kind.toLowerCase()}/${workload} -n ${namespace}`
    : `kubectl delete pod ${name} -n ${namespace}`;
}
