// Admission policies and webhooks of others, for the fake API server.
import type { Subresource } from '../../../src/kube/kube.ts';
import { podKind, type Kind, type KubeObject } from '../../../src/kube/objects.ts';
import { kubeRefusal, type StoredObject } from './apiserver-rules.ts';
import { jsonClone } from './fields.ts';

/** A create or update of an object, also as a dry run. Writes of a status, and the binding of a Pod, are none. */
export interface AdmissionRequest {
  /** The whole object, with the patch applied. */
  readonly object: StoredObject;
  /** Absent in a create. */
  readonly old?: StoredObject | undefined;
  readonly subresource?: Subresource | undefined;
}

/**
 * Answers the object to store, or throws. As in Kubernetes, it also sees an update that changes nothing, and the server
 * validates its result.
 */
export type AdmissionPolicy = (request: AdmissionRequest) => StoredObject;

export const admitsAll: AdmissionPolicy = ({ object }) => object;

/** A policy that edits a copy of each object of this kind. Its rule names no subresource. */
export const mutating =
  <T extends KubeObject>({ kind }: Kind<T>, edit: (copy: T, request: AdmissionRequest) => void): AdmissionPolicy =>
  (request) => {
    if (request.object.kind !== kind || request.subresource !== undefined) return request.object;
    const copy = jsonClone(request.object);
    edit(copy, request);
    return copy;
  };

/** A validating policy that denies the writes of this kind that match. */
export const refusing =
  ({ kind }: Kind<KubeObject>, matches: (request: AdmissionRequest) => boolean = () => true): AdmissionPolicy =>
  (request) => {
    if (request.object.kind !== kind || !matches(request)) return request.object;
    const why = "ValidatingAdmissionPolicy 'company' with binding 'company' denied request: not allowed here";
    throw kubeRefusal('Forbidden', `"${request.object.metadata.name ?? ''}" is forbidden: ${why}`);
  };

export const mirror = 'mirror.example/';

/** Moves each image to a mirror. In an update of an older Pod, that restarts its containers. */
export const rewritesImages = mutating(podKind, ({ spec }) => {
  for (const container of [...(spec?.initContainers ?? []), ...(spec?.containers ?? [])])
    if (container.image?.startsWith(mirror) === false) container.image = `${mirror}${container.image}`;
});

/** Adds a variable to each container. So Kubernetes refuses each update of an older Pod. */
export const injectsVariable = mutating(podKind, ({ spec }) => {
  for (const container of spec?.containers ?? [])
    if (container.env?.some(({ name }) => name === 'REGION') !== true)
      container.env = [...(container.env ?? []), { name: 'REGION', value: 'north' }];
});

/** Adds a container to each new Pod, as a service mesh does. `native`: as an init container that keeps running. */
export const injectsSidecar = (name: string, how: 'native' | 'ordinary' = 'native'): AdmissionPolicy =>
  mutating(podKind, ({ spec }, { old }) => {
    if (old !== undefined || spec === undefined) return;
    const sidecar = { name, image: `${name}:1` };
    if (how === 'ordinary') spec.containers.push(sidecar);
    else spec.initContainers = [{ ...sidecar, restartPolicy: 'Always' }, ...(spec.initContainers ?? [])];
  });

/** Adds a readiness gate to each new Pod. It stays closed until a test sets its condition. */
export const injectsGate = (conditionType: string): AdmissionPolicy =>
  mutating(podKind, ({ spec }, { old }) => {
    if (old === undefined && spec !== undefined)
      spec.readinessGates = [...(spec.readinessGates ?? []), { conditionType }];
  });

/** Applies the policies one after another. */
export const allOf =
  (...policies: readonly AdmissionPolicy[]): AdmissionPolicy =>
  (request) =>
    policies.reduce((object, policy) => policy({ ...request, object }), request.object);
