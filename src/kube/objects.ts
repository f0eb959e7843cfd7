// The Kubernetes objects that we read and write, as raw JSON: the types of client-node with times as strings.
import type {
  EventsV1Event,
  V1ConfigMap,
  V1EndpointSlice,
  V1Lease,
  V1Namespace,
  V1NetworkPolicy,
  V1Node,
  V1ObjectMeta,
  V1PersistentVolume,
  V1PersistentVolumeClaim,
  V1Pod,
  V1PodDisruptionBudget,
  V1Secret,
  V1Service,
  V1ServiceAccount,
  V1StorageClass,
  V1ValidatingAdmissionPolicy,
  V1ValidatingAdmissionPolicyBinding,
} from '@kubernetes/client-node';

/** A client-node type as raw JSON: a Date becomes an RFC 3339 string. */
export type Raw<T> = T extends Date ? string : T extends object ? { [K in keyof T]: Raw<T[K]> } : T;

export type ObjectMeta = Raw<V1ObjectMeta>;

/** Any object of the API. Before an object is sent, the fields of the server are absent. */
export interface KubeObject {
  apiVersion?: string | undefined;
  kind?: string | undefined;
  metadata?: ObjectMeta | undefined;
}

export type Pod = Raw<V1Pod>;
export type Claim = Raw<V1PersistentVolumeClaim>;
export type Volume = Raw<V1PersistentVolume>;
export type ConfigMap = Raw<V1ConfigMap>;
/** A Secret. Its values are base64. */
export type Secret = Raw<V1Secret>;
export type Service = Raw<V1Service>;
export type EndpointSlice = Raw<V1EndpointSlice>;
export type ServiceAccount = Raw<V1ServiceAccount>;
export type DisruptionBudgetObject = Raw<V1PodDisruptionBudget>;
export type NetworkPolicy = Raw<V1NetworkPolicy>;
export type Node = Raw<V1Node>;
export type Namespace = Raw<V1Namespace>;
export type Lease = Raw<V1Lease>;
export type KubeEvent = Raw<EventsV1Event>;
export type StorageClass = Raw<V1StorageClass>;
export type AdmissionPolicy = Raw<V1ValidatingAdmissionPolicy>;
export type AdmissionPolicyBinding = Raw<V1ValidatingAdmissionPolicyBinding>;
export type CustomResourceDefinition = KubeObject & {
  readonly spec?: { readonly versions: readonly CrdVersion[] } | undefined;
};

/** A Kubernetes kind, with what its URL needs. `T` is only for the compiler. */
export interface Kind<T extends KubeObject> {
  readonly apiVersion: string;
  readonly kind: string;
  readonly plural: string;
  readonly namespaced: boolean;
  readonly example?: T;
}

export const podKind: Kind<Pod> = { apiVersion: 'v1', kind: 'Pod', plural: 'pods', namespaced: true };
export const claimKind: Kind<Claim> = {
  apiVersion: 'v1',
  kind: 'PersistentVolumeClaim',
  plural: 'persistentvolumeclaims',
  namespaced: true,
};

export const volumeKind: Kind<Volume> = {
  apiVersion: 'v1',
  kind: 'PersistentVolume',
  plural: 'persistentvolumes',
  namespaced: false,
};

export const storageClassKind: Kind<StorageClass> = {
  apiVersion: 'storage.k8s.io/v1',
  kind: 'StorageClass',
  plural: 'storageclasses',
  namespaced: false,
};

export const configMapKind: Kind<ConfigMap> = {
  apiVersion: 'v1',
  kind: 'ConfigMap',
  plural: 'configmaps',
  namespaced: true,
};

export const secretKind: Kind<Secret> = { apiVersion: 'v1', kind: 'Secret', plural: 'secrets', namespaced: true };
export const serviceAccountKind: Kind<ServiceAccount> = {
  apiVersion: 'v1',
  kind: 'ServiceAccount',
  plural: 'serviceaccounts',
  namespaced: true,
};

export const serviceKind: Kind<Service> = { apiVersion: 'v1', kind: 'Service', plural: 'services', namespaced: true };
export const endpointSliceKind: Kind<EndpointSlice> = {
  apiVersion: 'discovery.k8s.io/v1',
  kind: 'EndpointSlice',
  plural: 'endpointslices',
  namespaced: true,
};

export const disruptionBudgetKind: Kind<DisruptionBudgetObject> = {
  apiVersion: 'policy/v1',
  kind: 'PodDisruptionBudget',
  plural: 'poddisruptionbudgets',
  namespaced: true,
};

export const networkPolicyKind: Kind<NetworkPolicy> = {
  apiVersion: 'networking.k8s.io/v1',
  kind: 'NetworkPolicy',
  plural: 'networkpolicies',
  namespaced: true,
};

export const nodeKind: Kind<Node> = { apiVersion: 'v1', kind: 'Node', plural: 'nodes', namespaced: false };
export const namespaceKind: Kind<Namespace> = {
  apiVersion: 'v1',
  kind: 'Namespace',
  plural: 'namespaces',
  namespaced: false,
};

export const leaseKind: Kind<Lease> = {
  apiVersion: 'coordination.k8s.io/v1',
  kind: 'Lease',
  plural: 'leases',
  namespaced: true,
};

export const kubeEventKind: Kind<KubeEvent> = {
  apiVersion: 'events.k8s.io/v1',
  kind: 'Event',
  plural: 'events',
  namespaced: true,
};

export const admissionPolicyKind: Kind<AdmissionPolicy> = {
  apiVersion: 'admissionregistration.k8s.io/v1',
  kind: 'ValidatingAdmissionPolicy',
  plural: 'validatingadmissionpolicies',
  namespaced: false,
};

export const admissionPolicyBindingKind: Kind<AdmissionPolicyBinding> = {
  apiVersion: 'admissionregistration.k8s.io/v1',
  kind: 'ValidatingAdmissionPolicyBinding',
  plural: 'validatingadmissionpolicybindings',
  namespaced: false,
};

export const crdKind: Kind<CustomResourceDefinition> = {
  apiVersion: 'apiextensions.k8s.io/v1',
  kind: 'CustomResourceDefinition',
  plural: 'customresourcedefinitions',
  namespaced: false,
};

/** The part of a CRD's OpenAPI schema that the operator reads: fields and enum values. */
export interface OpenApiSchema {
  readonly properties?: Readonly<Record<string, OpenApiSchema>> | undefined;
  readonly items?: OpenApiSchema | undefined;
  readonly enum?: readonly string[] | undefined;
}

export interface CrdVersion {
  readonly name: string;
  readonly served: boolean;
  readonly schema?: { readonly openAPIV3Schema?: OpenApiSchema | undefined } | undefined;
}

/** Whether an object has no owner, as after a deletion with cascade=orphan, or a restore by a backup tool. */
export const hasNoOwner = ({ metadata }: KubeObject): boolean => (metadata?.ownerReferences ?? []).length === 0;

export const hasLabels = ({ metadata }: KubeObject, wanted: Readonly<Record<string, string>>): boolean =>
  Object.entries(wanted).every(([name, value]) => metadata?.labels?.[name] === value);

export const findPodCondition = (pod: Pod, type: string) => pod.status?.conditions?.find((c) => c.type === type);

/** Whether init containers have yet to finish. Velero adds one that waits until the files are back in the volumes. */
export const isInitializing = (pod: Pod): boolean =>
  (pod.spec?.initContainers ?? []).length > 0 && findPodCondition(pod, 'Initialized')?.status !== 'True';

/** The image of each container, by its name. */
export type PodImages = Readonly<Record<string, string>>;

export const imagesOf = ({ spec }: Pod): PodImages =>
  Object.fromEntries(
    [...(spec?.initContainers ?? []), ...(spec?.containers ?? [])].map((c) => [c.name, c.image ?? '']),
  );

/**
 * The first container that has another image in the result of a patch, and that the kubelet would restart. Admission
 * can change images in any patch, except in one of the subresources `status` and `resize`.
 */
export const restartedContainer = (before: PodImages, patched: Pod): string | undefined =>
  Object.entries(imagesOf(patched)).find(([name, image]) => image !== before[name])?.[0];

/** Whether a patch gives the Pod another `activeDeadlineSeconds`: beside images, the one field that can stop it. */
export const hasNewDeadline = (before: number | undefined, { spec }: Pod): boolean =>
  (spec?.activeDeadlineSeconds ?? before) !== before;
