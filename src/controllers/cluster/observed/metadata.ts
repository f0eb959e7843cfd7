// The metadata of objects of any kind. Pure.
import { annotations } from '../../../crd/labels.ts';
import { isReservedAnnotation, isReservedLabel } from '../../../crd/schema/patterns.ts';
import { hasNoOwner, type KubeObject } from '../../../kube/objects.ts';
import { withoutUndefined } from '../../../values/without-undefined.ts';

export interface LabelsAndAnnotations {
  readonly labels?: Readonly<Record<string, string>>;
  readonly annotations?: Readonly<Record<string, string>>;
}

/**
 * An object's labels and annotations that are not reserved for the operator, plus the annotation that lists which of
 * them come from the spec.
 */
export const unreservedMetadata = ({ metadata }: KubeObject): LabelsAndAnnotations =>
  withoutUndefined<LabelsAndAnnotations>({
    labels: filterByKey(metadata?.labels, (name) => !isReservedLabel(name)),
    annotations: filterByKey(
      metadata?.annotations,
      (name) => name === annotations.given || !isReservedAnnotation(name),
    ),
  });

/** The entries whose key matches. Undefined if there are none. */
export function filterByKey(all: Readonly<Record<string, string>> = {}, isPicked: (name: string) => boolean) {
  const entries = Object.entries(all).filter(([name]) => isPicked(name));
  return entries.length === 0 ? undefined : Object.fromEntries(entries);
}

/** Sets `orphaned` if an object has no owner. The operator gives one to all objects except PVCs. */
export const orphanFacts = (object: KubeObject): { orphaned?: true } => (hasNoOwner(object) ? { orphaned: true } : {});

/** An object that the cluster owns, and whose label has another UID. */
export interface MislabelledObject {
  readonly on: 'Pod' | 'ConfigMap' | 'Service' | 'PodDisruptionBudget';
  readonly name: string;
  readonly uid: string;
}
