// Whether a member's data is still there, and whether it differs from that of others. Pure.
import type { Member } from '../observed/member.ts';
import type { Observed } from '../observed/observed.ts';
import { isFormer } from './identity.ts';
import { isInMemory } from './medium.ts';

/** The disk is empty, though this member had data: its ticket is voided. */
export const isEmptied = (m: Member): boolean =>
  m.ticket?.voided === true && m.pod?.container.state === 'exited' && m.pod.container.end?.cause === 'EmptyDisk';

/**
 * The kubelet starts etcd again and again on the empty disk. Meanwhile the member stays lost: otherwise each start would begin
 * `recovery.quorumLoss.after` again. With data, etcd becomes ready, also without quorum.
 */
const startsEmpty = ({ cluster: { status } }: Observed, { name, pod }: Member): boolean =>
  status?.quorumLoss?.lost.includes(name) === true &&
  pod?.container.state === 'running' &&
  pod.container.end?.cause === 'EmptyDisk' &&
  !pod.containersReady;

/** The check at boot found a difference to the data of another member. The check can't say which data is right. */
export const isInconsistent = (m: Member): boolean =>
  !m.answer.reachable && m.pod?.container.end?.cause === 'DataDiffers';

/** Why the data of a member in the membership list is lost for good. Only reads by name count as a proof, never a list. */
export const whyLost = (o: Observed, m: Member): string | undefined =>
  m.listed === undefined ? undefined : whyDataGone(o, m);

/** Why data in memory is lost. Two reads by name prove the loss: there is no Pod, and there was no PVC. */
function whyMemoryLost(m: Member): string | undefined {
  if (m.pod === undefined) {
    const isGone = m.podGone === true && m.claimGone === true;
    return isGone ? 'its data was in the memory of a Pod that no longer exists' : undefined;
  }
  return isEmptied(m) ? 'its data was in memory, and its node has restarted' : undefined;
}

/** Why the PVC or the volume of the member is lost. Undefined if neither is. */
export const whyDiskLost = (m: Member): string | undefined =>
  m.claim === undefined ? whyClaimLost(m) : whyVolumeLost(m, m.claim);
const whyClaimLost = (m: Member): string | undefined => (m.claimGone === true ? 'its PVC is deleted' : undefined);

/** Why this PVC no longer has the data of the member: its volume is lost, or PVC or volume were replaced. */
export function whyVolumeLost({ latch }: Member, claim: NonNullable<Member['claim']>): string | undefined {
  if (claim.phase === 'Lost') return 'its PVC has lost its volume';
  if (claim.volumeGone === true) return 'its volume is deleted';
  if (latch.claimUID !== undefined && latch.claimUID !== claim.uid) return 'its PVC was replaced by another one';
  const { volumeUID } = claim;
  const isOther = latch.volumeUID !== undefined && volumeUID !== undefined && latch.volumeUID !== volumeUID;
  return isOther ? 'its volume was replaced by another one' : undefined;
}

/** Why the data of a member is lost. Needs no membership list. */
export function whyDataGone(o: Observed, m: Member): string | undefined {
  if (m.answer.reachable) return undefined;
  if (isInMemory(o, m)) return whyMemoryLost(m);
  return isEmptied(m) || startsEmpty(o, m) ? 'its disk is empty' : whyDiskLost(m);
}

/** The volume gets the data of a snapshot first. */
export const awaitsRestore = ({ latch, restorePod }: Member): boolean =>
  latch.restored === 'No' || restorePod !== undefined;

/** A member gets a Pod only on the PVC and the volume that it started on, and only while it is a member. */
export const mayHavePod = (o: Observed, m: Member): boolean => !awaitsRestore(m) && hasOwnVolume(o, m);

const hasOwnVolume = (o: Observed, m: Member): boolean =>
  m.claim !== undefined && !m.claim.deleting && whyVolumeLost(m, m.claim) === undefined && !isFormer(o, m);
