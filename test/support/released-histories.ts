// The continuous backups that the recorder of bc0428a2 wrote, and what the recorded etcd contained.
import { parse } from 'yaml';
import { openStore } from '../../src/stores/open.ts';
import { releasedPath, releasedText } from './released.ts';

/** The name of a continuous backup fixture that an earlier release recorded. */
export type HistoryName = 'plain' | 'encrypted' | 'replaced' | 'voided';

/** What the recorded etcd contained at one revision and time: keys, leases, users and roles. */
interface PointInTime {
  readonly revision: string;
  readonly time: string;
  readonly contents: Readonly<Record<'keys' | 'leases' | 'users' | 'roles', readonly unknown[]>>;
}

/** What restores of a continuous backup fixture must give at its middle and newest point. The void marker of `voided` excludes all writes after `middle`. */
interface RecordedHistory {
  readonly clusterID: string;
  readonly middle: PointInTime;
  readonly newest: PointInTime;
}

/** The expected etcd contents for each continuous backup fixture of bc0428a2. */
const recordedContents: Readonly<Record<HistoryName, RecordedHistory>> = parse(
  releasedText('histories/contents.yaml', 'bc0428a2'),
);

/** Opens a continuous backup fixture that bc0428a2 recorded: its store, its decryption keys, and the expected etcd contents. */
export async function releasedHistory(name: HistoryName) {
  const volume = releasedPath(`histories/${name}`, 'bc0428a2');
  const store = await openStore({ type: 'VolumeClaim' }, { volume, credentials: '', ca: '' });
  const identities = name === 'encrypted' ? releasedPath('histories/identities', 'bc0428a2') : '';
  return { ...recordedContents[name], store, identities };
}
