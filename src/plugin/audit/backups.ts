// Whether a cluster has a current backup, who can read it, and whether it can be restored. Pure.
import { encryptedSuffix } from '../../agent/protocol/names.ts';
import { snapshotTakenAt } from '../../crd/helpers/snapshot-facts.ts';
import type { EtcdSnapshot } from '../../crd/schema/etcdsnapshot.ts';
import { formatShortList } from '../../values/sentence.ts';
import { parseTimeMs, rfc3339 } from '../../values/time.ts';
import { hasBackupsOnlyInStore } from '../history-coverage.ts';
import { goodSnapshotsOf, restoreTestsOf, type RestoreTest } from '../restore-tests.ts';
import { lastBackupTimeOf } from '../status/summary.ts';
import { formatAge } from '../text.ts';
import { unknown, type AuditInput, type Finding, type Verdict } from './finding.ts';

const allowSnapshots = 'Get the permission to list EtcdSnapshots.';

export function checkBackup({ cluster, snapshots = [], now }: AuditInput): Finding & { readonly time?: string } {
  const [newest] = goodSnapshotsOf(cluster, snapshots);
  const times = [parseTimeMs(lastBackupTimeOf(cluster) ?? ''), newest ? snapshotTakenAt(newest) : NaN];
  const at = Math.max(...times.filter(Number.isFinite));
  const last = Number.isFinite(at) ? { value: `${formatAge(now - at)} ago`, time: rfc3339(at) } : { value: 'none' };
  const backedUp = cluster.status?.conditions?.find(({ type }) => type === 'BackedUp');
  if (cluster.status?.plan === undefined) return unknown('The operator has not reported this yet.');
  if (hasBackupsOnlyInStore(cluster))
    return unknown('The cluster has not started.', 'To see what its store has, run `kubectl etcdc backups`.');
  if (backedUp === undefined || backedUp.reason === 'NoSchedule')
    return {
      ...last,
      verdict: 'Unsafe',
      details: ['Nothing takes regular backups.'],
      fix: 'Set `spec.backup.destination` and `spec.backup.history: {}`, or create an EtcdSnapshotSchedule.',
    };
  const details = [backedUp.message];
  if (backedUp.status === 'True') return { ...last, verdict: 'OK', details };
  const fix = 'Repair what the condition BackedUp names: `kubectl etcdc status` shows it.';
  return { ...last, verdict: backedUp.status === 'False' ? 'Unsafe' : 'Unknown', details, fix };
}

/** By the name of the stored object: a spec only says how the next one is written. */
const isEncrypted = ({ status }: EtcdSnapshot): boolean => status?.uri?.endsWith(encryptedSuffix) === true;

export function checkEncryption({ cluster, snapshots }: AuditInput): Finding {
  const { history, encryption } = cluster.spec.backup ?? {};
  const hasRecipients = (encryption?.recipients ?? []).length > 0;
  const good = goodSnapshotsOf(cluster, snapshots ?? []);
  const [newest] = good;
  const setRecipients = 'Set `spec.backup.encryption.recipients` to a public key from `age-keygen`.';
  const exposed = (what: string, fix: string): Finding => ({
    verdict: 'Unsafe',
    value: 'off',
    details: [`Whoever can read the store can read all keys in ${what}.`],
    fix,
  });
  if (history !== undefined && !hasRecipients) return exposed('the continuous backup', setRecipients);
  if (snapshots === undefined) return unknown('You cannot list EtcdSnapshots.', allowSnapshots);
  if (newest === undefined) return { verdict: 'OK', value: '-', details: ['The cluster has no snapshot.'] };
  if (!isEncrypted(newest))
    return exposed(
      `the snapshot ${newest.metadata?.name ?? ''}`,
      hasRecipients ? 'Take a new snapshot. If its schedule has an empty `encryption`, remove that.' : setRecipients,
    );
  const plain = good.filter((each) => !isEncrypted(each));
  const details = [`The newest snapshot${history === undefined ? ' is' : ' and new writes are'} encrypted with age.`];
  if (plain.length === 0) return { verdict: 'OK', value: 'on', details };
  return {
    verdict: 'Weak',
    value: 'not all',
    details: [
      ...details,
      `Older snapshots are not: ${formatShortList(plain.map((each) => each.metadata?.name ?? ''))}.`,
    ],
    fix: 'Delete the data of the unencrypted snapshots, or wait for their retention.',
  };
}

const verifyByRestore =
  'Wait for the next run of an EtcdSnapshotSchedule with `template.spec.verify: Restore`, or create one.';

/** The worst first. */
const findingsByResult: readonly (readonly [RestoreTest['result'], Verdict, string, string?])[] = [
  ['Failed', 'Unsafe', 'failed', 'Repair the cause of the failed restore test, and take a new snapshot.'],
  ['Unknown', 'Unknown', '?', allowSnapshots],
  ['None', 'Weak', 'none', verifyByRestore],
  [
    'NotCompared',
    'Weak',
    'not compared',
    'Wait for the next restore test. Above 64 MiB, only that of `spec.backup.history` can compare.',
  ],
];

export function checkRestoreTest({ cluster, snapshots, now }: AuditInput): Finding & { tests: readonly RestoreTest[] } {
  const tests = restoreTestsOf(cluster, snapshots, now);
  const details = tests.map(({ headline, detail, result }) =>
    result === 'Compared' ? headline : `${headline} ${detail}`.trim(),
  );
  // A replay begins with a snapshot, so its hash also covers one that was too large for a comparison of its own.
  const isReplayCompared = tests.some(({ of, result }) => of === 'ContinuousBackup' && result === 'Compared');
  const counted = tests.filter(({ result }) => result !== 'NotCompared' || !isReplayCompared);
  const problem = findingsByResult.find(([result]) => counted.some((each) => each.result === result));
  if (problem !== undefined) {
    const [, verdict, value, fix] = problem;
    const isPartial = value === 'none' && tests.some(({ result }) => result !== 'None');
    return { verdict, value: isPartial ? 'not all' : value, details, fix, tests };
  }
  const oldest = Math.min(...counted.map(({ time = '' }) => parseTimeMs(time)));
  return { verdict: 'OK', value: `${formatAge(now - oldest)} ago`, details, tests };
}
