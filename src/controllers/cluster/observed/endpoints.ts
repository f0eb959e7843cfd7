// Compares the EndpointSlices of the client Service with the Pods that belong in them. Pure.
import { findPodCondition, hasLabels, type EndpointSlice, type Pod, type Service } from '../../../kube/objects.ts';

export const serviceNameLabel = 'kubernetes.io/service-name';

export interface EndpointFacts {
  /** The `endpointKey` of each Pod that belongs in the EndpointSlices, and is a ready endpoint. */
  readonly present: readonly string[];
  /** The UIDs of the other Pods that belong there. */
  readonly missing: readonly string[];
  /** When the operator was not allowed to read them; milliseconds since the epoch. Both lists are empty then. */
  readonly deniedAt?: number;
}

/** Identifies an endpoint by UID and address: a Pod can get another address, as after a reboot of its node. */
export const endpointKey = ({ metadata, status }: Pod): string => `${metadata?.uid ?? ''} ${status?.podIP ?? ''}`;

/** The Pods that Kubernetes has to list as ready endpoints. Other rules report a wrong selector or label. */
export function expectedEndpoints(service: Service | undefined, pods: readonly Pod[]): readonly Pod[] {
  const selector = service?.spec?.selector ?? {};
  if (Object.keys(selector).length === 0) return [];
  return pods
    .filter((pod) => hasLabels(pod, selector))
    .filter(
      (pod) => pod.metadata?.deletionTimestamp === undefined && findPodCondition(pod, 'Ready')?.status === 'True',
    );
}

export function endpointFacts(expected: readonly Pod[], slices: readonly EndpointSlice[]): EndpointFacts {
  const missing = expected.filter((pod) => !isReadyEndpoint(pod, slices));
  return {
    present: expected.filter((pod) => !missing.includes(pod)).map(endpointKey),
    missing: missing.map(({ metadata }) => metadata?.uid ?? ''),
  };
}

/** Proxies go by the address. The UID decides only if the Service lacks the IP family of the Pod's first address. */
function isReadyEndpoint({ metadata, status }: Pod, slices: readonly EndpointSlice[]): boolean {
  const ip = status?.podIP ?? '';
  const hasFamily = slices.some(({ addressType }) => addressType === (ip.includes(':') ? 'IPv6' : 'IPv4'));
  return slices
    .flatMap(({ endpoints }) => endpoints ?? [])
    .filter(({ conditions }) => conditions?.ready !== false)
    .some(({ addresses, targetRef }) => (hasFamily ? addresses.includes(ip) : targetRef?.uid === metadata?.uid));
}
