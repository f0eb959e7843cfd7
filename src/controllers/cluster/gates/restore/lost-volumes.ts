// A volume is lost after the old members were stopped, and before the new etcd cluster has an ID. No client Service has reached that cluster, so the
// operator repeats the work, or abandons it if its source is lost too. Pure.
// Danger avoided: the cluster stays without an ID for ever, and an EtcdOperation needs one to restore a backup.
import { dataLossReason } from '../../assess/data.ts';
import { usableSurvivors } from '../../assess/survivor.ts';
import type { ObservedMember } from '../../observed/member.ts';
import type { Observed } from '../../observed/observed.ts';
import type { Bootstrap } from '../../steps/cluster.ts';
import { deleteMemberSteps, unusedMemberNames } from '../../steps/member.ts';
import { act, actIfAny, wait, type RuleVerdict } from '../rule.ts';
import { explainStuckPods } from '../terminating.ts';

/** Handles a lost volume of the first new member, or of the survivors that it is copied from. Undefined if the data is still there. */
export function handleLostVolumes(o: Observed, record: Bootstrap): RuleVerdict | undefined {
  const [name = ''] = record.members;
  const first = o.members.find((m) => m.name === name);
  if (first !== undefined && hasLostVolume(o, first))
    return discardFirstMember(o, record, first, `The new cluster does not start yet: ${name} has lost its volume.`);
  const isRestore = record.survivors === undefined;
  if (isRestore ? first !== undefined : usableSurvivors(o, record).length > 0 || !needsSource(first)) return undefined;
  const message = `The new cluster does not start: the ${isRestore ? 'restored data' : 'data that was left'} is lost with its volume.`;
  // With the old cluster ID, an open Restore begins again, or the rule `quorum` says how to restore a backup.
  return (
    (first && discardFirstMember(o, record, first, message)) ??
    act('ReplacingData', message, [{ kind: 'AbandonRecovery' }])
  );
}

/** Whether the member has no volume that it can start on. Once it has a ticket, it can run on a PVC that is being deleted. */
const hasLostVolume = (o: Observed, m: ObservedMember): boolean =>
  dataLossReason(o, m) !== undefined || (m.ticket === undefined && m.claim?.deleting !== false);

/** Whether the copy has yet to open the volume of a survivor. A Pod that has it mounted can still finish, and then has the last copy. */
function needsSource(first: ObservedMember | undefined): boolean {
  if (first === undefined) return true;
  const { latch, restorePod } = first;
  if (latch.restored !== 'No') return false;
  if (restorePod === undefined || restorePod.state === 'failed') return true;
  return restorePod.state === 'working' && restorePod.wait?.hasBegun === false;
}

/**
 * Deletes the objects of the member, and waits until they are gone. One that has possibly run only loses its place in the status: it is then stopped like
 * an old member, its PVC stays, and its ID is never used again.
 */
function discardFirstMember(
  o: Observed,
  record: Bootstrap,
  m: ObservedMember,
  message: string,
): RuleVerdict | undefined {
  if (m.ticket !== undefined) {
    const bootstrap = { ...record, token: o.freshToken, members: [...unusedMemberNames(o, 1)] };
    return act('ReplacingData', message, [{ kind: 'RecordBootstrap', bootstrap }]);
  }
  const deleting = actIfAny('ReplacingData', message, deleteMemberSteps(m));
  if (deleting !== undefined) return { ...deleting, lacks: 'everything' };
  if ((m.pod ?? m.restorePod ?? m.claim) === undefined) return undefined;
  return wait('ReplacingData', message, {
    next: `The operator goes on when the Pod and the PVC of ${m.name} are gone.`,
    ...explainStuckPods(o, [m, { pod: m.restorePod }]),
    lacks: 'everything',
  });
}
