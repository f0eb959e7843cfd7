// Observations of clusters whose data differs, and of EtcdOperations that ask for something.
import type { EtcdOperationSpec } from '../../../src/crd/schema/etcdoperation.ts';
import { cluster } from '../../unit/controllers/cluster/desired/example.ts';
import { clusterID, nameOf, now, type Modifier } from './observed.ts';

/** Voters have kept different hashes of a compaction. */
export const withHashMismatch: Modifier = (o) => ({ ...o, compaction: { at: now, revision: 100, differs: true } });

/** An open EtcdOperation, which can no longer be refused. */
export const withOperation =
  (spec: Partial<EtcdOperationSpec> & Pick<EtcdOperationSpec, 'type'>): Modifier =>
  (o) => {
    const whole = { clusterName: cluster.name, ignoreWindow: false, ...spec };
    const task = { operation: 'now', createdAt: now - 60_000, accepted: true as const, spec: whole };
    return { ...o, tasks: [...(o.tasks ?? []), task] };
  };

export const withReplaceOperation = (short: string): Modifier =>
  withOperation({ type: 'ReplaceMember', member: nameOf(short), clusterID });
