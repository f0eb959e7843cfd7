// A cluster that is being deleted, and its finalizers, for tables.
import { withSpec, type Modifier } from './observed.ts';

/** The name of the operator's retention finalizer on an EtcdCluster. */
export const ourFinalizer = 'etcdoperator.dev/retention';

/** Fixture modifier: sets the finalizers of the EtcdCluster. */
export const withFinalizers =
  (...finalizers: readonly string[]): Modifier =>
  (o) => ({ ...o, cluster: { ...o.cluster, metadata: { ...o.cluster.metadata, finalizers: [...finalizers] } } });

/** Fixture modifier: the user has deleted the EtcdCluster, and these finalizers keep the object. */
export const deleting =
  (...finalizers: readonly string[]): Modifier =>
  (o) => {
    const held = withFinalizers(...finalizers)(o);
    const metadata = { ...held.cluster.metadata, deletionTimestamp: '2026-01-01T00:00:00Z' };
    return { ...held, cluster: { ...held.cluster, metadata } };
  };

/** Fixture modifier: sets whether PVCs are retained or deleted when the EtcdCluster is deleted. */
export const whenDeleted = (is: 'Retain' | 'Delete'): Modifier =>
  withSpec({ storage: { retention: { whenDeleted: is, whenScaled: 'Delete', whenReplaced: 'Delete' } } });
