// What `bootstrap.fromBackup` means for the first members. The agent of the restore decides what the store has. Pure.
// Danger avoided: a cluster starts empty because of an answer about another location, or against the policy Required.
import { bootstrapRestoreOf, fromBackupPolicy, startsFromBackup } from '../../../../crd/helpers/from-backup.ts';
import type { Restore } from '../../../../crd/schema/restore.ts';
import { hash } from '../../../../values/hash.ts';
import type { Observed } from '../../observed/observed.ts';
import type { Bootstrap } from '../../steps/cluster.ts';

/** The hash of the location, if the spec lets the cluster start empty when that has no backup. */
export const optionalBackupHash = ({ cluster }: Observed): string | undefined =>
  startsFromBackup(cluster.spec) && fromBackupPolicy(cluster.spec) === 'IfPresent'
    ? hash({ ...bootstrapRestoreOf(cluster)?.location })
    : undefined;

/** The restore that the first members of this record need. Undefined: they start empty. */
export const restoreNeededBy = (o: Observed, { noBackupIn }: Pick<Bootstrap, 'noBackupIn'>): Restore | undefined =>
  noBackupIn !== undefined && noBackupIn === optionalBackupHash(o) ? undefined : bootstrapRestoreOf(o.cluster);

/** Whether the restore in progress is that of `fromBackup`, and not one in place or a recovery of quorum. */
export const isRestoringFromBackup = ({ cluster: { spec, status } }: Observed): boolean =>
  startsFromBackup(spec) && status?.restore === undefined && status?.bootstrap?.startTime === undefined;
