// Which deletions of an EtcdSnapshot take its data in the store with them. Pure.
import { annotations, isHistoryBase } from '../labels.ts';
import type { EtcdSnapshot } from '../schema/etcdsnapshot.ts';

/**
 * When the data is deleted with the object. The policy Delete of a base snapshot is not a person's choice, and the
 * recorded writes are useless without its data, so only the retention follows it.
 */
export function dataDeletionOf(snapshot: EtcdSnapshot): 'Never' | 'ByRetention' | 'Always' {
  const { deletionPolicy } = snapshot.spec;
  if (deletionPolicy === 'Retain') return 'Never';
  return deletionPolicy === undefined || isHistoryBase(snapshot) ? 'ByRetention' : 'Always';
}

export const isMarkedAsExpired = ({ metadata }: EtcdSnapshot): boolean =>
  metadata?.annotations?.[annotations.expired] !== undefined;

/** Whether a deletion of the EtcdSnapshot as it is now deletes its data, unless something protects that. */
export function deletesDataWithObject(snapshot: EtcdSnapshot): boolean {
  const when = dataDeletionOf(snapshot);
  return when === 'Always' || (when === 'ByRetention' && isMarkedAsExpired(snapshot));
}
