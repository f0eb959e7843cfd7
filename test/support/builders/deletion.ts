// A cluster that is being deleted, and its finalizers, for tables.
import { withSpec, type Modifier } from './observed.ts';

export const ourFinalizer = 'etcdoperator.dev/retention';

export const withFinalizers =
  (...finalizers: readonly string[]): Modifier =>
  (o) => ({ ...o, cluster: { ...o.cluster, metadata: { ...o.cluster.metadata, finalizers: [...finalizers] } } });

/** The user has deleted the cluster, and these finalizers keep the object. */
export const deleting =
  (...finalizers: readonly string[]): Modifier =>
  (o) => {
    const held = withFinalizers(...finalizers)(o);
    const metadata = { ...held.cluster.metadata, deletionTimestamp: '2026-01-01T00:00:00Z' };
    return { ...held, cluster: { ...held.cluster, metadata } };
  };

export const whenDeleted = (is: 'Retain' | 'Delete'): Modifier =>
  withSpec({ storage: { retention: { whenDeleted: is, whenScaled: 'Delete', whenReplaced: 'Delete' } } });
