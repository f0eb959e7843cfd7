// The progress of a Switch. The rule `switch` does the work, and notes each stage in `status.switch` of the cluster. Pure.
import type { EtcdCluster } from '../../crd/schema/etcdcluster.ts';
import { identityOf, isOwnSwitch, type OperationIdentity } from '../../crd/helpers/operation-note.ts';
import type { SwitchStatus } from '../../crd/schema/switch.ts';
import { lateWrites, switchBeginsWithinMs } from '../../crd/helpers/switching.ts';
import { isMadeSince, milliseconds } from '../../values/time.ts';
import type { ObservedOperation } from './observed.ts';
import { inProgress, refused, withPlan, type OperationProgress } from './progress.ts';
import { whyOtherCluster } from './refusals.ts';

export function switchProgress(o: ObservedOperation, cluster: EtcdCluster): OperationProgress {
  const asking = identityOf(o.operation);
  const note = cluster.status?.switch;
  if (note !== undefined && isOwnSwitch(note, asking))
    return note.cause === undefined ? forward(cluster, note) : back(cluster, note, note.cause);
  return whyOtherCluster(o, cluster) ?? whyNever(cluster, asking) ?? notBegun(o, cluster);
}

function forward(cluster: EtcdCluster, note: SwitchStatus): OperationProgress {
  if (note.takeoverTime === undefined) return withPlan(cluster, 'Switching', 'The switch has begun.');
  const done = `This cluster has taken over at revision ${String(note.revision)}.`;
  if (note.completionTime === undefined) return withPlan(cluster, 'Switching', done);
  return { kind: 'succeeded', reason: 'Succeeded', message: `${done} ${lateWrites(note) ?? ''}`.trimEnd() };
}

function back(cluster: EtcdCluster, { completionTime }: SwitchStatus, cause: string): OperationProgress {
  if (completionTime === undefined) return withPlan(cluster, 'TakingBack', cause);
  const message = `The switch has failed, and the operator has taken it back. ${cause} To try again, create another operation.`;
  return { kind: 'refused', reason: 'TakenBack', message };
}

function whyNever({ metadata, status }: EtcdCluster, asking: OperationIdentity): OperationProgress | undefined {
  const other = status?.switch;
  if (metadata?.deletionTimestamp !== undefined) return refused('ClusterDeleting', 'the cluster is being deleted');
  if (other === undefined) return undefined;
  const isNamesake = other.operation === asking.operation;
  // The operator takes back the switch of a deleted operation, unless the takeover has begun.
  const isTakenBack = other.cause !== undefined || (isNamesake && other.revision === undefined);
  if (isTakenBack && isMadeSince(asking.createdAt, milliseconds(other.askedTime))) return undefined;
  const first = isNamesake ? 'a deleted operation with the same name' : `EtcdOperation ${other.operation}`;
  return refused('OtherSwitch', `${first} came first. status.switch of the cluster has its result`);
}

/** How long a Switch waits to begin. Longer than the rule waits, so the rule never begins an operation that is refused at the same time. */
const patienceMs = switchBeginsWithinMs + 5_000;

function notBegun({ operation, now }: ObservedOperation, { status }: EtcdCluster): OperationProgress {
  const ready = status?.conditions?.find(({ type }) => type === 'ReadyToSwitch');
  if (ready === undefined) return refused('NoStandby', 'the cluster follows no source (spec.standby)');
  const missing = ready.status === 'True' ? refusalIn(status) : ` ${ready.message}`;
  const { startTime } = operation.status ?? {};
  if (startTime === undefined || now - milliseconds(startTime) < patienceMs)
    return inProgress('WaitingToSwitch', `The switch begins if ReadyToSwitch is True within a minute.${missing}`);
  const late = refused('NotReadyToSwitch', 'the switch could not begin within a minute. Create another operation');
  return { ...late, message: `${late.message}${missing || ' The Events of the cluster say why.'}` };
}

/** The message of the condition Degraded, if it is True: for example the refusal of a Service's dry run. */
function refusalIn(status: EtcdCluster['status']): string {
  const degraded = status?.conditions?.find(({ type }) => type === 'Degraded');
  return degraded?.status === 'True' ? ` ${degraded.message}` : '';
}
