// The EndpointSlice controller. The fake API server derives the slices when they are listed, so they are never late,
// and no watch reports them.
import { serviceNameLabel } from '../../../src/controllers/cluster/observed/endpoints.ts';
import { endpointSliceKind, findPodCondition, type Pod, type Service } from '../../../src/kube/objects.ts';

type PodState = Pick<Pod, 'metadata' | 'status'>;

/** The EndpointSlice of a Service, as Kubernetes would write it now. */
export function endpointSliceOf(
  { metadata = {}, spec }: Pick<Service, 'metadata' | 'spec'>,
  pods: readonly PodState[],
) {
  const { name = '', namespace = '', labels } = metadata;
  const selector = Object.entries(spec?.selector ?? {});
  const isSelected = ({ metadata: own }: PodState) =>
    own?.namespace === namespace && selector.every(([label, value]) => own.labels?.[label] === value);
  return {
    apiVersion: endpointSliceKind.apiVersion,
    kind: endpointSliceKind.kind,
    metadata: { name, namespace, labels: { ...labels, [serviceNameLabel]: name } },
    addressType: 'IPv4',
    endpoints: pods.filter(isSelected).flatMap(endpointOf),
  };
}

function endpointOf(pod: PodState) {
  const { uid, deletionTimestamp } = pod.metadata ?? {};
  const ready = deletionTimestamp === undefined && findPodCondition(pod, 'Ready')?.status === 'True';
  const ip = pod.status?.podIP;
  return ip === undefined ? [] : [{ addresses: [ip], conditions: { ready }, targetRef: { uid } }];
}
