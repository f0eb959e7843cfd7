// The steps that end an old member when restored data replaces that of the cluster. Pure.
import { dataLossReason } from '../../assess/data.ts';
import { diagnose } from '../../assess/diagnosis/diagnose.ts';
import { isFormerMember, wasKnown } from '../../assess/identity.ts';
import { isQuarantined, noLogEntry } from '../../observed/latch.ts';
import type { ObservedMember } from '../../observed/member.ts';
import type { Observed } from '../../observed/observed.ts';
import { stoppingReason } from '../../observed/pod.ts';
import { latchStep } from '../../steps/claim.ts';
import { deleteMemberSteps } from '../../steps/member.ts';
import { deleteService } from '../../steps/objects.ts';
import { closeGate, deletePod } from '../../steps/pod.ts';
import type { MemberObjectStep } from '../../steps/step.ts';
import { deleteTicket } from '../../steps/ticket.ts';

/**
 * The steps that mark an old member's PVC as superseded, and delete its other objects. Without the note, the PVC could
 * become part of a cluster again.
 */
export function stopMemberSteps(o: Observed, m: ObservedMember): MemberObjectStep[] {
  if (isUnusedReplacement(m)) return deleteMemberSteps(m);
  const isNoted = m.claim === undefined || isQuarantined(m.latch);
  // Only the Pod shows that a disk is empty, so this is the last chance to note it. The data of a member that was
  // removed earlier can be of any age.
  const isUsable =
    dataLossReason(o, m) === undefined && diagnose(o, m).disk.damagedFile !== 'Database' && !isFormerMember(o, m);
  const empty = isUsable ? {} : { lastEntry: noLogEntry };
  const noted = isNoted ? [] : latchStep(m, { removed: 'Superseded', ...empty });
  return [...noted, ...leaveClientService(o, m), ...deletePod(m), ...deleteTicket(m), ...deleteService(m)];
}

/**
 * Closes the readiness gate before the Pod is deleted. Without a ready Pod, kube-proxy uses terminating ones, even
 * shortly after their network is gone. A dial would then hang for a minute, long after the new cluster serves.
 */
const leaveClientService = (o: Observed, m: ObservedMember): MemberObjectStep[] =>
  m.pod?.deleting === false ? closeGate(o, m, stoppingReason, 'The operator replaces the data of the cluster.') : [];

/** Whether this is a replacement that was prepared, and that etcd never knew. No member ever ran on its PVC. */
const isUnusedReplacement = (m: ObservedMember): boolean =>
  m.latch.version !== undefined && m.latch.restored === undefined && !wasKnown(m);
