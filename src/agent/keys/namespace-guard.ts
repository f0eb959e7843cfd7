// Decides whether the keys of a deleted Kubernetes namespace can be written now. Pure.
// Danger avoided: old objects get into a namespace that is still being emptied, or into a new one with the same name.
import type { KeyValueView } from '../../etcd/txn-bytes.ts';
import { AgentError } from '../failure.ts';
import type { DeletedNamespace } from './deleted-namespace.ts';
import { readKubernetesObject } from './kubernetes-object.ts';

export interface NamespaceFacts {
  /** The own key of the namespace in the running cluster. Absent: it does not exist. */
  readonly live: KeyValueView | undefined;
  /** Written or deleted since the preview. */
  readonly isTouched: boolean;
  /** Absent in a preview. */
  readonly previewRevision: number | undefined;
}

/** Throws NamespaceExists, unless the namespace is gone, or an earlier agent of the operation has brought it back. */
export function assertNamespaceGone(
  { own, status }: Pick<DeletedNamespace, 'own' | 'status'>,
  { live, isTouched, previewRevision }: NamespaceFacts,
): void {
  if (live === undefined && !isTouched) return;
  const now = live && readKubernetesObject(live.value);
  const hasOldValue = live !== undefined && Buffer.compare(live.value, own.value) === 0;
  const isSame = hasOldValue || (now?.uid !== undefined && now.uid === readKubernetesObject(own.value)?.uid);
  if (previewRevision !== undefined) {
    if (live !== undefined && isSame && live.createRevision > previewRevision) return;
    throw existsError(
      `The namespace has existed since the preview, so no further key is written. Delete this operation. When the namespace is gone, begin again with the recovery target ${status.revision}`,
    );
  }
  if (now?.state === 'Terminating')
    throw existsError('The namespace still exists, and is Terminating. Wait until Kubernetes has removed it');
  throw existsError(
    isSame
      ? 'The namespace of the recovery target exists. To bring back some of its objects, restore a prefix or a key'
      : `A namespace with this name exists. If you do not need it, delete it, and wait until it is gone. Then name the revision ${status.revision} as the recovery target: the default would be its own deletion`,
  );
}

const existsError = (text: string): AgentError => new AgentError('NamespaceExists', `${text}.`);
