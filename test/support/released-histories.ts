// The continuous backups that the recorders of earlier releases wrote, and what the recorded etcd contained.
import { parse } from 'yaml';
import { openStore } from '../../src/stores/open.ts';
import { releasedPath, releasedText } from './released.ts';

/** The release that recorded each fixture. */
const recordedBy = {
  plain: 'bc0428a2',
  encrypted: 'bc0428a2',
  replaced: 'bc0428a2',
  voided: 'bc0428a2',
  rekeyed: '492795a5',
  'clock-step': '492795a5',
  backlog: 'd08fb86c',
  'early-base': 'e83b45fb',
  summarized: '63d94ddaf',
} as const;

/** The name of a continuous backup fixture that an earlier release recorded. */
export type HistoryName = keyof typeof recordedBy;

/** What the recorded etcd contained at one revision and time: keys, leases, users and roles. */
interface PointInTime {
  readonly revision: string;
  readonly time: string;
  readonly contents: Readonly<Record<'keys' | 'leases' | 'users' | 'roles', readonly unknown[]>>;
}

/**
 * What restores of a continuous backup fixture must give at its middle and newest point. The void marker of `voided`
 * excludes all writes after `middle`.
 */
interface RecordedHistory {
  readonly clusterID: string;
  readonly middle: PointInTime;
  readonly newest: PointInTime;
}

/** Opens a continuous backup fixture: its store, its decryption keys, and the expected etcd contents. */
export async function releasedHistory(name: HistoryName) {
  const release = recordedBy[name];
  const recordedContents: Record<HistoryName, RecordedHistory> = parse(
    releasedText('histories/contents.yaml', release),
  );
  const volume = releasedPath(`histories/${name}`, release);
  const store = await openStore({ type: 'VolumeClaim' }, { volume, credentials: '', ca: '' });
  const identities = ['encrypted', 'rekeyed'].includes(name) ? releasedPath('histories/identities', release) : '';
  return { ...recordedContents[name], store, identities };
}
