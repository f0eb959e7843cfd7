// Writes the status of an object under the resourceVersion that was read. This protects two operators from each other:
// the one with the older view gets a Conflict, and observes again.
import { annotations } from '../../crd/labels.ts';
import { KubeError } from '../../errors.ts';
import { orAbsent, ignoreRefusal } from '../../kube/absent.ts';
import type { Kube } from '../../kube/kube.ts';
import type { Kind, KubeObject, ObjectMeta } from '../../kube/objects.ts';
import { withoutManagedFields } from '../../kube/trimmed.ts';
import { deepEqual } from '../../values/deep-equal.ts';
import { withoutUndefined } from '../../values/without-undefined.ts';

/** A Kubernetes client for writes, with the check that this replica is still allowed to write. */
export interface GuardedWriter {
  /** For writes. */
  readonly kube: Kube;
  /** Throws when a Lease is about to pass to another replica or operator. */
  readonly mayWrite: (namespace: string) => void;
}

/** Applies the status. Resolves to the object with the status and the resourceVersion that this write made. */
export async function writeStatus<T extends KubeObject & { readonly status?: unknown }>(
  { kube, mayWrite }: GuardedWriter,
  kind: Kind<T>,
  object: T,
  status: T['status'],
): Promise<T> {
  const { name, namespace, resourceVersion } = object.metadata ?? {};
  mayWrite(namespace ?? '');
  const written = await kube.apply<KubeObject & { readonly status?: T['status'] }>(
    kind,
    {
      apiVersion: kind.apiVersion,
      kind: kind.kind,
      metadata: withoutUndefined<ObjectMeta>({ name, namespace, resourceVersion }),
      status,
    },
    'status',
  );
  return withoutManagedFields({ ...object, metadata: written.metadata, status: written.status });
}

/**
 * Writes the status, and retries with one fallback after another if it is invalid. An operator that is not allowed to read CRDs
 * can run on those of an earlier release.
 */
export async function writeStatusWithCRDFallback<
  T extends KubeObject & { readonly status?: unknown },
  S extends T['status'],
>(writer: GuardedWriter, kind: Kind<T>, object: T, status: S, fallbacks: readonly ((status: S) => S)[]): Promise<T> {
  try {
    return await writeStatus(writer, kind, object, status);
  } catch (error) {
    const older = fallbacks.map((withoutFields) => withoutFields(status)).find((each) => !deepEqual(each, status));
    if (!(error instanceof KubeError) || error.code !== 'Invalid' || older === undefined) throw error;
    return writeStatusWithCRDFallback(writer, kind, object, older, fallbacks);
  }
}

/**
 * Writes an annotation, by default the part of the status that a backup of the object keeps (crd/helpers/origin.ts). A
 * policy or an older role that refuses this stops no work.
 */
export async function writeAnnotation<T extends KubeObject>(
  kube: Kube,
  kind: Kind<T>,
  object: T,
  note: string,
  annotation: string = annotations.origin,
): Promise<void> {
  const { namespace = '', name = '', uid = '' } = object.metadata ?? {};
  const metadata = { uid, annotations: { [annotation]: note } };
  await ignoreRefusal(orAbsent(kube.patch(kind, { namespace, name }, { metadata })));
}
