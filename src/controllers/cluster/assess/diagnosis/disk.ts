// Whether a member cannot start because of its volume, or of the files on it. Pure.
// Danger avoided: intact data is given up because of one crash, or of a crash that has another cause.
import type { DamagedFile } from '../../../../crd/helpers/recovery.ts';
import { remountTimeoutMs } from '../../../../values/platform-times.ts';
import { timeSince } from '../../../../values/time.ts';
import type { EndCause } from '../../observed/crash-log.ts';
import { notedDamageOf } from '../../observed/latch.ts';
import type { ObservedMember } from '../../observed/member.ts';
import { diskLossReason } from '../data.ts';
import { isPastStartup } from './crash.ts';
import type { Server } from './server.ts';

export interface Disk {
  /**
   * `readOnly`, `ioErrors`: the mount has failed. A new Pod can cure that, but a restarted container gets the same
   * mount. `remounting`: that new Pod has not started, because a volume with I/O errors often cannot be mounted.
   */
  readonly state: 'usable' | 'full' | 'readOnly' | 'ioErrors' | 'remounting';
  /** The member has got a new Pod because its mount had failed, and has not been healthy since. */
  readonly isRemounted: boolean;
  /** The file that two starts have found damaged. The note on the PVC outlasts a Pod. */
  readonly damagedFile: DamagedFile | undefined;
  /** The file that the last crash names as damaged. One crash is no proof. */
  readonly suspectFile: DamagedFile | undefined;
  /**
   * etcd has started since the note, or has failed for another known cause: somebody has possibly repaired the file.
   */
  readonly isDamageOutdated: boolean;
}

const stateByCause: Readonly<Partial<Record<EndCause, Disk['state']>>> = {
  DiskFull: 'full',
  WALRepairFailed: 'full',
  ReadOnly: 'readOnly',
  IOError: 'ioErrors',
};

const fileByCause: Readonly<Partial<Record<EndCause, DamagedFile>>> = {
  WALDamaged: 'WAL',
  DatabaseDamaged: 'Database',
};

export function diskOf(m: ObservedMember, { crash, reported }: Server): Disk {
  const cause = crash?.hasStartedSince === false ? crash.cause : undefined;
  const { failedMount = '' } = m.latch;
  const isRemounted = !['', m.pod?.uid].includes(failedMount);
  const state = (cause && stateByCause[cause]) ?? (isRemounted && reported === 'pending' ? 'remounting' : 'usable');
  return { state, isRemounted, ...damageOf(m, cause) };
}

function damageOf(m: ObservedMember, cause: EndCause | undefined) {
  const suspectFile = cause && fileByCause[cause];
  const isDamageOutdated = isPastStartup(m) || (cause !== undefined && suspectFile === undefined);
  const damagedFile = isDamageOutdated || diskLossReason(m) !== undefined ? undefined : notedDamageOf(m.latch);
  return { suspectFile, isDamageOutdated, damagedFile };
}

export const hasFailedMount = ({ state }: Disk): boolean => state === 'readOnly' || state === 'ioErrors';

/** Whether the member is down because of its disk, and the operator has tried what it can. */
export const hasLastingFault = (disk: Disk): boolean =>
  disk.damagedFile !== undefined || disk.state === 'remounting' || (disk.isRemounted && hasFailedMount(disk));

export const hasJustBegunToRemount = ({ state, damagedFile }: Disk, { pod }: ObservedMember, now: number): boolean =>
  state === 'remounting' && damagedFile === undefined && timeSince(now, pod?.createdAt ?? 0) < remountTimeoutMs;
