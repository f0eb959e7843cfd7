// Warns of PVCs to which admission has given another StorageClass or size than the spec asks for. Pure.
import { formatBytes } from '../../../../values/quantity.ts';
import { formatMemberNames } from '../../assess/members.ts';
import { isSizeOverridden } from '../../assess/storage/shrink.ts';
import { formatStorageClass, isClassOverridden } from '../../assess/storage/volumes.ts';
import type { ClaimFacts } from '../../observed/claim.ts';
import type { Observed } from '../../observed/observed.ts';
import type { Warning } from '../shared/warning.ts';

const fields = [
  {
    ofClaim: 'storageClassName',
    ofSpec: 'storageClassName',
    isOverridden: isClassOverridden,
    format: ({ storageClassName = '' }: ClaimFacts) => formatStorageClass(storageClassName),
  },
  {
    ofClaim: 'resources.requests.storage',
    ofSpec: 'size',
    isOverridden: isSizeOverridden,
    format: ({ requested = 0 }: ClaimFacts) => formatBytes(requested),
  },
];

export function overriddenVolumeWarning(o: Observed): Warning | undefined {
  for (const { ofClaim, ofSpec, isOverridden, format } of fields) {
    const members = o.members.filter((m) => m.latch.removed === undefined && isOverridden(o, m));
    const claim = members[0]?.claim;
    if (claim !== undefined)
      return {
        reason: 'FieldOverridden',
        message: `Admission has overridden \`spec.${ofClaim}\` in the PVC of ${formatMemberNames(members)}, which has ${format(claim)}.`,
        action: `Set \`spec.storage.${ofSpec}\` to that value. Or correct the policy, and then replace these members.`,
      };
  }
  return undefined;
}
