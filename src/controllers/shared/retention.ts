// How the retention of a schedule or of a continuous backup deletes an EtcdSnapshot together with its data. A deletion
// does not say who asked for it, so the retention marks the object first.
// Danger avoided: `kubectl delete etcdsnap --all` deletes the backups.
import { dataDeletionOf, isMarkedAsExpired } from '../../crd/helpers/deletion-policy.ts';
import { etcdSnapshots } from '../../crd/kinds.ts';
import { annotations, snapshotFinalizer } from '../../crd/labels.ts';
import type { EtcdSnapshot } from '../../crd/schema/etcdsnapshot.ts';
import type { Kube } from '../../kube/kube.ts';

export interface RetentionStep {
  readonly kind: 'markExpired' | 'unmarkExpired' | 'delete';
  readonly snapshot: EtcdSnapshot;
}

/**
 * The next write towards the deletion of `expired`. The mark decides nothing: after an interruption, a snapshot that is
 * no longer the one to delete loses it. Pure.
 */
export function retentionStep(all: readonly EtcdSnapshot[], expired?: EtcdSnapshot): RetentionStep | undefined {
  const spared = all.find(
    (each) => each !== expired && isMarkedAsExpired(each) && each.metadata?.deletionTimestamp === undefined,
  );
  if (spared !== undefined) return { kind: 'unmarkExpired', snapshot: spared };
  if (expired === undefined) return undefined;
  const isMarked = isMarkedAsExpired(expired) && expired.metadata?.finalizers?.includes(snapshotFinalizer) === true;
  return { kind: dataDeletionOf(expired) === 'ByRetention' && !isMarked ? 'markExpired' : 'delete', snapshot: expired };
}

/** The metadata that marks a snapshot. The finalizer comes in the same write, because the deletion follows at once. */
export const expiryMarkOf = ({ metadata }: EtcdSnapshot) => ({
  annotations: { [annotations.expired]: 'true' },
  finalizers: [...new Set([...(metadata?.finalizers ?? []), snapshotFinalizer])],
});

export async function executeRetentionStep(kube: Kube, { kind, snapshot }: RetentionStep): Promise<void> {
  const { namespace = '', name = '', uid = '', resourceVersion = '' } = snapshot.metadata ?? {};
  if (kind === 'delete') return kube.delete(etcdSnapshots, { namespace, name }, uid);
  const change = kind === 'markExpired' ? expiryMarkOf(snapshot) : { annotations: { [annotations.expired]: null } };
  await kube.patch(etcdSnapshots, { namespace, name }, { metadata: { uid, resourceVersion, ...change } });
}
