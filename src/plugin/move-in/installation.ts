// What Kubernetes has of an etcd that runs as a StatefulSet or Deployment, and where the files and variables of its
// containers come from. Pure.
import type { V1Container, V1NetworkPolicy, V1StatefulSet, V1Volume } from '@kubernetes/client-node';
import type { Claim, Raw, Service } from '../../kube/objects.ts';
import { formatList } from '../../values/sentence.ts';

/** The workload of the source. `withClaimTemplates` gives a Deployment this form. */
export type StatefulSet = Raw<V1StatefulSet>;
export type Container = Raw<V1Container>;
export type Policy = Raw<V1NetworkPolicy>;

export interface DataObjectRef {
  readonly kind: 'Secret' | 'ConfigMap';
  readonly name: string;
}

export interface DataKeyRef extends DataObjectRef {
  readonly key: string;
}

/** A Secret or a ConfigMap, with its values as text. */
export interface DataObject extends DataObjectRef {
  readonly data: Readonly<Record<string, string>>;
  readonly annotations: Readonly<Record<string, string>>;
}

/**
 * A workload or ConfigMap in the namespace of the migration source, which is searched for addresses of the old etcd.
 */
export interface PossibleClient {
  readonly kind: string;
  readonly metadata: NonNullable<StatefulSet['metadata']> & { readonly name: string };
  readonly data?: Readonly<Record<string, string>>;
  readonly spec?: object;
  readonly status?: { readonly phase?: string; readonly completionTime?: string };
}

/** The Kubernetes objects and the metrics of the etcd to migrate from. */
export interface SourceInstallation {
  readonly set: StatefulSet;
  /** All Services of the namespace. */
  readonly services: readonly Service[];
  readonly policies: readonly Policy[];
  readonly possibleClients: readonly PossibleClient[];
  /** The kinds whose list has failed, mostly for lack of a permission. */
  readonly unlisted: readonly string[];
  /** The Secrets and ConfigMaps that exist, and that the user is allowed to read. */
  readonly held: readonly DataObject[];
  /** The page /metrics of a member. Empty if no member has answered. */
  readonly metrics: string;
}

/** A part of the spec that `move-in` proposes, with the remarks that the user must read about it. */
export interface SpecWithRemarks<T> {
  readonly spec: T;
  readonly remarks: readonly Remark[];
}

/** A remark for the user in the manifest that `move-in` prints. */
export interface Remark {
  /**
   * Access: more clients get in, or fewer. Do: necessary for the migration. Unknown: the plugin could not find it out.
   * Differs: the new cluster is not like the source in another way.
   */
  readonly kind: 'Access' | 'Do' | 'Unknown' | 'Differs';
  readonly text: string;
}

export const remarkIf = (holds: boolean, kind: Remark['kind'], text: string): readonly Remark[] =>
  holds ? [{ kind, text }] : [];

/** One remark for all items, or none without items. */
export const listRemark = (
  items: readonly string[],
  kind: Remark['kind'],
  text: (list: string) => string,
): readonly Remark[] => remarkIf(items.length > 0, kind, text(formatList([...new Set(items)])));

export const metadataNameOf = ({ metadata }: StatefulSet | Service | Policy): string => metadata?.name ?? '';
export const namespaceOf = ({ metadata }: StatefulSet): string => metadata?.namespace ?? '';
export const podTemplateSpecOf = ({ spec }: StatefulSet) => spec?.template.spec ?? { containers: [] };

export const workloadKindOf = ({ kind = 'StatefulSet' }: StatefulSet): string => kind;

/** Turns the volumes that name one of these PVCs into claim templates, where a StatefulSet has its storage. */
export function withClaimTemplates(deployment: StatefulSet, claims: readonly Claim[]): StatefulSet {
  const { spec } = deployment;
  if (spec === undefined) return deployment;
  const { volumes = [], ...pod } = podTemplateSpecOf(deployment);
  const volumeClaimTemplates = volumes.flatMap(({ name, persistentVolumeClaim }) => {
    const found = claims.find(({ metadata }) => metadata?.name === persistentVolumeClaim?.claimName);
    const { volumeName: _, ...requested } = found?.spec ?? {};
    return found === undefined ? [] : [{ metadata: { name }, spec: requested }];
  });
  const others = volumes.filter(({ name }) => !volumeClaimTemplates.some(({ metadata }) => metadata.name === name));
  const template = { ...spec.template, spec: { ...pod, volumes: others } };
  return { ...deployment, spec: { ...spec, template, volumeClaimTemplates } };
}

export const statefulSetPodNames = (set: StatefulSet): readonly string[] =>
  Array.from(
    { length: set.spec?.replicas ?? 1 },
    (_, i) => `${metadataNameOf(set)}-${String(i + (set.spec?.ordinals?.start ?? 0))}`,
  );

export const findDataObject = ({ held }: SourceInstallation, { kind, name }: DataObjectRef): DataObject | undefined =>
  held.find((each) => each.kind === kind && each.name === name);

/** The value of one key of a Secret or ConfigMap of the migration source. */
export const textAt = (installation: SourceInstallation, ref: DataKeyRef | undefined): string | undefined =>
  ref && findDataObject(installation, ref)?.data[ref.key];

/** A Secret or ConfigMap that a volume mounts, with its mapping from keys to paths. */
interface Projection extends DataObjectRef {
  readonly items?: readonly { readonly key: string; readonly path: string }[] | undefined;
}

/** A mounted Secret or ConfigMap as a list of one. Empty without a name. */
const projection = (kind: DataObjectRef['kind'], name: string | undefined, items?: Projection['items']): Projection[] =>
  name === undefined ? [] : [{ kind, name, items }];

const projectionsOf = ({ secret, configMap, projected }: Raw<V1Volume>): readonly Projection[] => [
  ...projection('Secret', secret?.secretName, secret?.items),
  ...projection('ConfigMap', configMap?.name, configMap?.items),
  ...(projected?.sources ?? []).flatMap(({ secret, configMap }) => [
    ...projection('Secret', secret?.name, secret?.items),
    ...projection('ConfigMap', configMap?.name, configMap?.items),
  ]),
];

export const mountedObjectsOf = (set: StatefulSet): readonly DataObjectRef[] =>
  (podTemplateSpecOf(set).volumes ?? []).flatMap(projectionsOf);

/** The Secrets and ConfigMaps in a container's `envFrom`, each with its prefix. */
export const envFromObjectsOf = ({
  envFrom = [],
}: Container): readonly (DataObjectRef & { readonly prefix: string })[] =>
  envFrom.flatMap(({ secretRef, configMapRef, prefix = '' }) =>
    [...projection('Secret', secretRef?.name), ...projection('ConfigMap', configMapRef?.name)].map(
      ({ kind, name }) => ({ kind, name, prefix }),
    ),
  );

export function keyRefOfVariable({ valueFrom = {} }: NonNullable<Container['env']>[number]): DataKeyRef | undefined {
  const { secretKeyRef, configMapKeyRef } = valueFrom;
  const reference = secretKeyRef ?? configMapKeyRef;
  return reference && { kind: secretKeyRef ? 'Secret' : 'ConfigMap', name: reference.name ?? '', key: reference.key };
}

/**
 * The key of a Secret or ConfigMap that is mounted as this file. Undefined for a file of the image or of another kind
 * of volume.
 */
export function keyRefOfFile(
  installation: SourceInstallation,
  { volumeMounts = [] }: Container,
  path: string,
): DataKeyRef | undefined {
  const [mount] = volumeMounts
    .map((each) => ({ ...each, folder: each.mountPath.replace(/\/*$/, '/') }))
    .filter(({ folder }) => `${path}/`.startsWith(folder))
    .sort((a, b) => b.folder.length - a.folder.length);
  const volume = podTemplateSpecOf(installation.set).volumes?.find(({ name }) => name === mount?.name);
  if (mount === undefined || volume === undefined) return undefined;
  const inside = [mount.subPath ?? '', ...path.slice(mount.folder.length).split('/')]
    .filter((each) => each !== '')
    .join('/');
  const places = projectionsOf(volume).flatMap(({ kind, name, items }) => {
    const key = items === undefined ? inside : items.find((item) => item.path === inside)?.key;
    return key === undefined ? [] : [{ kind, name, key }];
  });
  return places.find((place) => textAt(installation, place) !== undefined) ?? places[0];
}
