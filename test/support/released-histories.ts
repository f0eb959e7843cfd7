// The continuous backups that the recorder of bc0428a2 wrote, and what the recorded etcd contained.
import { parse } from 'yaml';
import { openStore } from '../../src/stores/open.ts';
import { releasedPath, releasedText } from './released.ts';

export type HistoryName = 'plain' | 'encrypted' | 'replaced' | 'voided';

interface PointInTime {
  readonly revision: string;
  readonly time: string;
  readonly contents: Readonly<Record<'keys' | 'leases' | 'users' | 'roles', readonly unknown[]>>;
}

/** The void marker of the history `voided` excludes all writes after `middle`. */
interface Recorded {
  readonly clusterID: string;
  readonly middle: PointInTime;
  readonly newest: PointInTime;
}

const recordedContents: Readonly<Record<HistoryName, Recorded>> = parse(
  releasedText('histories/contents.yaml', 'bc0428a2'),
);

export async function releasedHistory(name: HistoryName) {
  const volume = releasedPath(`histories/${name}`, 'bc0428a2');
  const store = await openStore({ type: 'VolumeClaim' }, { volume, credentials: '', ca: '' });
  const identities = name === 'encrypted' ? releasedPath('histories/identities', 'bc0428a2') : '';
  return { ...recordedContents[name], store, identities };
}
