// What backup tools make of an object when they bring it back: another UID, and no status.
import { annotations } from '../../../src/crd/labels.ts';
import type { KubeObject, ObjectMeta } from '../../../src/kube/objects.ts';

type BackedUpObject = KubeObject & { readonly spec: object };
type RestoredObject<T extends BackedUpObject> = { readonly metadata: ObjectMeta; readonly spec: T['spec'] };
export type BackupTool = <T extends BackedUpObject>(saved: T, changes?: ObjectMeta) => RestoredObject<T>;

/** Keeps only labels and annotations, and leaves no sign of its own. */
export const plainTool: BackupTool = ({ metadata, spec }, changes) => {
  const { namespace = '', name = '', labels = {}, annotations = {} } = metadata ?? {};
  return { metadata: { namespace, name, labels, annotations, ...changes }, spec };
};

export const withFinalizers: BackupTool = (saved, changes) =>
  plainTool(saved, { finalizers: saved.metadata?.finalizers ?? [], ...changes });

export const velero: BackupTool = (saved, changes) => {
  const own = { 'velero.io/backup-name': 'all', 'velero.io/restore-name': 'all-again' };
  return plainTool(saved, { labels: { ...saved.metadata?.labels, ...own }, ...changes });
};

/** `kubectl get -o yaml | kubectl apply -f -` keeps the whole input in an annotation. */
export const kubectlApply: BackupTool = (saved, changes) => {
  const input = JSON.stringify({ ...saved, metadata: { ...saved.metadata, ...changes } });
  const notes = { ...saved.metadata?.annotations, 'kubectl.kubernetes.io/last-applied-configuration': input };
  return plainTool(saved, { annotations: notes, ...changes });
};

/** As version 0.1.0 has left the object. */
export function withoutOriginAnnotation<T extends KubeObject>(object: T): T {
  const { [annotations.origin]: _, ...others } = object.metadata?.annotations ?? {};
  return { ...object, metadata: { ...object.metadata, annotations: others } };
}
