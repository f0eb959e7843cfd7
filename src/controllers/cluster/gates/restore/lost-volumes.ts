// A volume is lost after the old members were stopped, and before the new etcd cluster has an ID. No client Service has reached that cluster, so the
// operator repeats the work, or abandons it if its source is lost too. It deletes no PVC for that. Pure.
// Danger avoided: the cluster stays without an ID for ever, and an EtcdOperation needs one to restore a backup.
import { dataLossReason } from '../../assess/data.ts';
import { survivorOf, usableSurvivors } from '../../assess/survivor.ts';
import type { ObservedMember } from '../../observed/member.ts';
import type { Observed } from '../../observed/observed.ts';
import type { Bootstrap } from '../../steps/cluster.ts';
import { unusedMemberNames } from '../../steps/member.ts';
import { deleteRestorePod } from '../../steps/other-pods.ts';
import { kubectl } from '../commands.ts';
import { act, actIfAny, stalled, wait, type Held, type RuleVerdict } from '../rule.ts';
import { explainStuckPods } from '../terminating.ts';

/** Handles a lost volume of the first new member, or of the survivor that it is copied from. Undefined if the data is still there. */
export function handleLostVolumes(o: Observed, record: Bootstrap): RuleVerdict | undefined {
  const first = o.members.find(({ name }) => name === record.members[0]);
  if (first === undefined || !hasLostVolume(o, first)) return handleLostSource(o, record, first);
  return (
    stallOnLastCopy(o, record, first) ??
    stallOnRepeatedLoss(o, first) ??
    discardFirstMember(o, record, first, `The new cluster does not start yet: ${first.name} has lost its volume.`)
  );
}

/** Whether the member has no volume that it can start on. Once it has a ticket, it can run on a PVC that is being deleted. */
const hasLostVolume = (o: Observed, m: ObservedMember): boolean =>
  dataLossReason(o, m) !== undefined || (m.ticket === undefined && m.claim?.deleting !== false);

/** Goes on with the other survivors, or abandons the recovery. A restore has no source here: its first member exists from the start. */
function handleLostSource(o: Observed, record: Bootstrap, first: ObservedMember | undefined): RuleVerdict | undefined {
  const source = survivorOf(o, record);
  const survivors = [...usableSurvivors(o, record)];
  if (source === undefined)
    return first === undefined ? abandon('The restored data is lost with its volume.') : undefined;
  if (survivors.includes(source) || !needsSource(first)) return undefined;
  const cause = `The PVC ${source} with the data that was left is gone, or has lost its volume.`;
  if (first !== undefined) return discardFirstMember(o, record, first, cause);
  return survivors.length === 0
    ? abandon(cause)
    : act('RecoveringQuorum', cause, [{ kind: 'RecordBootstrap', bootstrap: { ...record, survivors } }]);
}

/** Returns to the old cluster ID. An open Restore then begins again, or the rule `quorum` says which data is left. */
const abandon = (cause: string): RuleVerdict =>
  act('ReplacingData', `The new cluster does not start. ${cause}`, [{ kind: 'AbandonRecovery' }]);

/** Whether the copy has yet to open the volume of the survivor. A Pod that has it mounted can still finish, and then has the last copy. */
function needsSource(first: ObservedMember | undefined): boolean {
  if (first === undefined) return true;
  const { latch, restorePod } = first;
  if (latch.restored !== 'No') return false;
  if (restorePod === undefined || restorePod.state === 'failed') return true;
  return restorePod.state === 'working' && restorePod.wait?.hasBegun === false;
}

/** Stalls if the new PVC is being deleted, and that of the survivor too, or is gone. Only a Pod of the new member keeps the data then. */
function stallOnLastCopy(o: Observed, record: Bootstrap, m: ObservedMember): Held | undefined {
  const source = survivorOf(o, record);
  if (source === undefined || m.claim?.deleting !== true || (m.pod ?? m.restorePod) === undefined) return undefined;
  if (o.retained.some((r) => r.name === source && !r.deleting && r.volumeLost !== true)) return undefined;
  const pod = m.pod === undefined ? `${m.name}-restore` : m.name;
  return stalled(
    'RestoreFailed',
    `The new cluster does not start: the PVCs ${source} and ${m.name} are deleted. Their data is lost when Pod ${pod} ends.`,
    {
      action: `To keep the data, set persistentVolumeReclaimPolicy of their volumes to Retain. To go on without it, run ${kubectl(o, `delete pod ${pod}`)}.`,
      lacks: 'everything',
    },
  );
}

/** After so many discarded first members, the storage is at fault, and each further attempt would only leave one more PVC. */
const maxDiscardedMembers = 3;

/** Stalls if first members lose their volumes again and again. */
function stallOnRepeatedLoss(o: Observed, m: ObservedMember): Held | undefined {
  const discarded = o.retained.filter(
    ({ latch, deleting }) => !deleting && latch.removed === 'Superseded' && latch.clusterID === undefined,
  );
  if (discarded.length < maxDiscardedMembers) return undefined;
  const pvcs = discarded.map(({ name }) => name).join(' ');
  return stalled('RestoreFailed', `The new cluster does not start: ${m.name} has lost its volume, as others before.`, {
    action: `Check that a volume of this StorageClass keeps its data between Pods. To try again, run ${kubectl(o, `delete pvc ${pvcs}`)}.`,
    lacks: 'everything',
  });
}

/**
 * Ends the restore Pod, and gives the member's place in the status to another name and token. The member is then stopped like an old one: its PVC stays,
 * and its ID is never used again.
 */
function discardFirstMember(o: Observed, record: Bootstrap, m: ObservedMember, message: string): RuleVerdict {
  const bootstrap = { ...record, token: o.freshToken, members: [...unusedMemberNames(o, 1)] };
  if (m.restorePod === undefined) return act('ReplacingData', message, [{ kind: 'RecordBootstrap', bootstrap }]);
  return (
    actIfAny('ReplacingData', message, deleteRestorePod(m)) ??
    wait('ReplacingData', message, {
      next: `The operator goes on when Pod ${m.name}-restore is gone.`,
      ...explainStuckPods(o, [{ pod: m.restorePod }]),
      lacks: 'everything',
    })
  );
}
