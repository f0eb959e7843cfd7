// Reasons while a cluster is the copy of another etcd.
import { row } from './reason.ts';

const work = row('work');
const waiting = row('waiting');
const purpose = row('purpose');
const person = row('person');

export const standbyReasons = {
  StartingFeeder: work('The operator starts the feeder, the Pod that replicates the source to the members.'),
  DeletingFeeder: work('The operator deletes the feeder, because nothing is to be replicated.'),
  Copying: work('The members of the standby get a snapshot of the source.'),
  BeginningAgain: work(
    'The standby begins again on new PVCs. The old PVCs stay until the new standby has at least their revision.',
  ),
  WaitingForFeeder: waiting('The feeder starts. The standby gets no data meanwhile.'),
  CopyInterrupted: waiting(
    'The standby does not follow, because the source or a member does not answer.',
    'Nothing, while one of them restarts. Otherwise do what `plan.action` says.',
  ),
  CopyBehind: waiting(
    'The standby does not have the last writes of the source yet.',
    'Usually nothing. If `status.standby.behind` grows, give the feeder more CPU, or the members faster volumes.',
  ),
  Following: purpose(
    'The cluster is a standby, and gets each write of the source. Clients cannot use it yet.',
    'To take over, create an EtcdOperation of type Switch. The condition `ReadyToSwitch` says what is missing.',
  ),
  FeederStuck: person(
    'The Pod of the feeder does not start, or does not answer the operator.',
    'Correct `backup.agent`, or let the operator reach port 2390 of the Pod.',
  ),
  CannotFollow: person(
    'The feeder cannot read the source, or cannot replicate to the members.',
    'Do what `plan.action` says: mostly, correct a field of `standby.endpoints`. The feeder tries again by itself.',
  ),
  SourceUnfit: person(
    'The members cannot take the data of the source: its version, its size or its users do not fit the spec.',
    'Correct the field that `plan.action` names.',
  ),
  SourceChanged: person(
    'The source is another etcd cluster than before, or has lost writes. The standby keeps its data, which is possibly the last.',
    'Correct `standby.endpoints.urls`. To replicate the new source instead, delete the PVCs of the standby.',
  ),
  NotOnlyCopy: person(
    'A PVC lacks the annotation `etcdoperator.dev/standby: Follows`, so it possibly has writes of its own. The operator never replaces it.',
    'Find out where the PVC comes from. `plan.action` has the command that sets the annotation.',
  ),
} as const;
