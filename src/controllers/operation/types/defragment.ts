// The progress of a Defragment. The rules `defragmentation` and `space` of the cluster do the work, because the operation exists. They note on
// the PVC of each member when it was defragmented. Pure.
import type { EtcdCluster, MemberStatus } from '../../../crd/etcdcluster.ts';
import { milliseconds } from '../../../values/time.ts';
import { refusedAtFirstLook } from '../first-look.ts';
import type { ObservedOperation } from '../observed.ts';
import { refused, withPlan, type OperationProgress } from '../progress.ts';

export function defragment(o: ObservedOperation, cluster: EtcdCluster): OperationProgress {
  const { member } = o.operation.spec;
  const members = (cluster.status?.members ?? []).filter(
    ({ name, role }) => role === 'voter' && [undefined, name].includes(member),
  );
  const refusal = refusedAtFirstLook(o, cluster);
  if (refusal !== undefined) return refusal;
  if (members.length === 0 && member !== undefined) return refused('MemberLeft', `${member} is no longer a voter`);
  const done = members.filter((m) => isDone(o, m));
  const count = `${String(done.length)} of ${String(members.length)} members defragmented.`;
  return done.length === members.length && !awaitsWrites(o, cluster)
    ? { kind: 'succeeded', reason: 'Succeeded', message: count }
    : withPlan(cluster, 'Defragmenting', count);
}

const isDone = (
  { operation: { metadata } }: ObservedOperation,
  { healthy, defragmentedTime = '' }: MemberStatus,
): boolean => healthy && milliseconds(defragmentedTime) >= milliseconds(metadata?.creationTimestamp ?? '');

/** With `compact`, the operation is the whole cure of a full database. */
const awaitsWrites = ({ operation: { spec } }: ObservedOperation, { status }: EtcdCluster): boolean =>
  spec.compact === true && (status?.alarms ?? []).some((alarm) => alarm.startsWith('NOSPACE'));
