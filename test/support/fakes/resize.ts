// The subresource `resize` of the fake apiserver, and what a fake kubelet does with a resize.
import type { V1PodCondition } from '@kubernetes/client-node';
import { flattenResources, qosClassOf, type Resources } from '../../../src/controllers/cluster/desired/amounts.ts';
import type { Pod, Raw } from '../../../src/kube/objects.ts';
import { jsonEquals, jsonClone } from './fields.ts';
import { kubeRefusal, type StoredObject } from './apiserver-rules.ts';
import type { Sandbox } from './sandbox.ts';

/** The resource requests and limits of a Pod's first container. */
const resourcesIn = ({ spec }: Pod): Resources => spec?.containers[0]?.resources ?? {};

/**
 * The Pod after a write to its `resize` subresource: only the first container's resources are taken from `next`. Throws
 * if the QoS class would change.
 */
export function resized(live: StoredObject, next: StoredObject): StoredObject {
  const pod: Pod = jsonClone(live);
  const resources = resourcesIn(jsonClone(next));
  if (qosClassOf(flattenResources(resourcesIn(pod))) !== qosClassOf(flattenResources(resources)))
    throw kubeRefusal('Invalid', 'spec: Invalid value: Pod QOS Class may not change as a result of resizing');
  const [first, ...others] = pod.spec?.containers ?? [];
  return jsonClone({ ...pod, spec: { ...pod.spec, containers: [{ ...first, resources }, ...others] } });
}

/** How the fake kubelet answers each in-place Pod resize. `never`: not at all, as before Kubernetes 1.33. */
export type ResizeBehavior = 'never' | 'done' | 'Deferred' | 'Infeasible';

/**
 * Adds the outcome of an in-place resize to a Pod status: the container's actual resources, and PodResizePending if
 * they differ from the spec.
 */
export function withResources(pod: Pod, status: Pod['status'], sandbox: Sandbox, how: ResizeBehavior): Pod['status'] {
  if (how === 'never') return status;
  const asked = resourcesIn(pod);
  const resources = how === 'done' ? asked : (sandbox.resources ?? asked);
  sandbox.resources = resources;
  const pending: Raw<V1PodCondition> = { type: 'PodResizePending', status: 'True', reason: how, message: 'no room' };
  const others = (status?.conditions ?? []).filter(({ type }) => type !== pending.type);
  return {
    ...status,
    conditions: jsonEquals(resources, asked) ? others : [...others, pending],
    containerStatuses: (status?.containerStatuses ?? []).map((each) => ({ ...each, resources })),
  };
}
