// Warns of PVCs to which admission has given another StorageClass than the spec asks for. Pure.
import { formatMemberNames } from '../../assess/members.ts';
import { formatStorageClass, isClassOverridden } from '../../assess/storage/volumes.ts';
import type { Observed } from '../../observed/observed.ts';
import type { Warning } from '../shared/warning.ts';

export function overriddenClassWarning(o: Observed): Warning | undefined {
  const members = o.members.filter((m) => m.latch.removed === undefined && isClassOverridden(o, m));
  const [first] = members;
  if (first === undefined) return undefined;
  const has = formatStorageClass(first.claim?.storageClassName ?? '');
  return {
    reason: 'FieldOverridden',
    message: `Admission has overridden \`spec.storageClassName\` in the PVC of ${formatMemberNames(members)}, which has ${has}.`,
    action: 'Set `spec.storage.storageClassName` to that class. Or correct the policy, and then replace these members.',
  };
}
