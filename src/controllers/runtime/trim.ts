// What the operator keeps of an object that the API server sends. Users can add 256 KiB of annotations to each object, and `managedFields`
// are up to half of its bytes. Pure.
import { apiVersion } from '../../crd/kinds.ts';
import { annotations } from '../../crd/labels.ts';
import { exportedOrigin } from '../../crd/helpers/origin.ts';
import type { KubeObject } from '../../kube/objects.ts';
import { withoutManagedFields } from '../../kube/trimmed.ts';

const operatorAnnotations: ReadonlySet<string> = new Set(Object.values(annotations));

/** Drops `managedFields`, and from our own kinds the annotations of others. Other kinds keep theirs: the spec can set them, so they are compared. */
export function trimObject<T extends KubeObject>(object: T): T {
  // The times in the managedFields of a Lease are the only ones of the API server's own clock.
  if (object.kind === 'Lease') return object;
  const lean = withoutManagedFields(object);
  const { annotations: all, ...metadata } = lean.metadata ?? {};
  if (object.apiVersion !== apiVersion || all === undefined) return lean;
  const ours = Object.entries(all).filter(([name]) => operatorAnnotations.has(name));
  return { ...lean, metadata: { ...metadata, annotations: { ...Object.fromEntries(ours), ...exportedOrigin(all) } } };
}
