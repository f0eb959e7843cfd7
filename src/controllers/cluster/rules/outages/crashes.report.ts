// The warning about members that crash. Between two crashes they are healthy, and nothing else shows them. Pure.
import { hasCrashedAfterRestart, isCrashLooping, lastCrashOf } from '../../assess/crashes.ts';
import { isDamaged } from '../../assess/disk-faults.ts';
import { isForLackOfSpace } from '../../assess/full-volume.ts';
import { isFormerMember } from '../../assess/identity.ts';
import type { ObservedMember } from '../../observed/member.ts';
import type { Observed } from '../../observed/observed.ts';
import type { Warning } from '../shared/warning.ts';
import { explainCrashes } from './crashes.ts';

const warningMs = 3_600_000;

/** Warns of crash loops, and of recent crashes that are likely to repeat. The plan reports damaged members. */
export function crashWarning(o: Observed): Warning | undefined {
  const members = o.members.filter(
    (m) => (isCrashLooping(o, m) || canCrashAgain(o, m)) && !isFormerMember(o, m) && !isDamaged(m),
  );
  const crashes = explainCrashes(o, members);
  return crashes && { reason: 'MemberCrashed', message: crashes.cause, action: crashes.action };
}

/** Whether etcd has crashed lately: at its present memory limit, or after a restart, unless its volume was full. */
function canCrashAgain({ now }: Observed, m: ObservedMember): boolean {
  const { cause, at = 0 } = { ...lastCrashOf(m) };
  if (now - at >= warningMs) return false;
  if (cause === 'OutOfMemory') return at > (m.pod?.resources?.resized?.at ?? 0);
  return !isForLackOfSpace(lastCrashOf(m)) && hasCrashedAfterRestart(m);
}
