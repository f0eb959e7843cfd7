// Resolves `restore --at`: the recovery target, and the history that has it.
import type { EtcdCluster } from '../../crd/schema/etcdcluster.ts';
import type { EtcdSnapshot } from '../../crd/schema/etcdsnapshot.ts';
import { etcdSnapshots, group } from '../../crd/kinds.ts';
import type { Restore } from '../../crd/schema/restore.ts';
import { getNamedCluster, clusterDisplayKey, namedOrOnlyCluster, type Invocation } from '../command.ts';
import { hasBackupsOnlyInStore, noHistoryMessage, whyNotCovered } from '../history-coverage.ts';
import { CliError } from '../kubectl.ts';
import { nameOf } from '../names.ts';
import {
  formatExactUTC,
  localZone,
  parseRecoveryTarget,
  formatRecoveryTarget,
  rejectUnquotedTime,
  type ParsedRecoveryTarget,
} from '../recovery-target.ts';

export interface CliRestoreSource {
  /** The cluster that was saved. */
  readonly cluster: EtcdCluster;
  readonly restore: Restore;
  /** The EtcdSnapshot that `restore` names. */
  readonly snapshot?: EtcdSnapshot | undefined;
  /** The plugin has listed the store, and has found the backup there. */
  readonly isChosenInStore?: true;
  /** Completes "the data of". */
  readonly data: string;
}

/**
 * Resolves `restore --at` to a restore spec, and prints the recovery target. Changes nothing. Throws a CliError if the
 * continuous backup does not cover it. Undefined if only the store knows the backups of the cluster.
 */
export async function resolvePointInTimeSource(call: Invocation, at: string): Promise<CliRestoreSource | undefined> {
  const clock = { now: Date.now(), zone: localZone };
  rejectUnquotedTime(at, call.args, clock);
  const target = parseRecoveryTarget(at, clock);
  const { cluster, snapshot } = await findSavedCluster(call);
  const snapshotName = snapshot && nameOf(call.args[0] ?? '', etcdSnapshots);
  if (snapshotName === undefined && hasBackupsOnlyInStore(cluster)) return undefined;
  call.say(
    `Recovery target: ${formatRecoveryTarget(target, clock)}, in the history of ${clusterDisplayKey(cluster)}.\n`,
  );
  // The history beside a snapshot can be in another store than the one that the status describes.
  const why = snapshotName === undefined ? whyNotCovered(cluster, target, clock) : undefined;
  if (why !== undefined) throw new CliError(why);
  const source =
    snapshotName === undefined ? restoreFromLocation(cluster) : ({ source: 'Snapshot', snapshotName } as const);
  const restore = { ...source, ...restoreTargetFields(target), ...requireDecryption(call, cluster) };
  return { cluster, snapshot, restore, data: 'that point in time' };
}

/**
 * The decryption Secret from the command-line options. Throws a CliError if the continuous backup is encrypted, and the
 * user names none.
 */
export function requireDecryption(call: Invocation, cluster: EtcdCluster): Pick<Restore, 'decryptionSecret'> {
  const decryption = decryptionOf(call);
  if (decryption.decryptionSecret !== undefined || !isEncrypted(cluster)) return decryption;
  throw new CliError(
    'The history is encrypted. Add --decryption-secret with the name of a Secret that has the private key.',
  );
}

const isEncrypted = ({ spec }: EtcdCluster): boolean => (spec.backup?.encryption?.recipients ?? []).length > 0;

/** Gets the EtcdCluster whose backup is to be restored. The first argument names it, or one of its EtcdSnapshots. */
async function findSavedCluster(
  call: Invocation,
): Promise<{ readonly cluster: EtcdCluster; readonly snapshot?: EtcdSnapshot }> {
  try {
    return { cluster: await namedOrOnlyCluster(call) };
  } catch (error) {
    const [snapshotName] = call.args;
    if (!(error instanceof CliError) || snapshotName === undefined) throw error;
    const snapshot = await findSnapshot(call, snapshotName, { quiet: true }).catch(() => {
      throw error;
    });
    if (snapshot === undefined) throw error;
    return { cluster: await getNamedCluster({ ...call, args: [snapshot.spec.clusterName] }), snapshot };
  }
}

/** Gets the EtcdSnapshot that this argument names. Undefined if there is none. */
export async function findSnapshot(
  { kubectl }: Invocation,
  word: string,
  options: { readonly quiet?: true } = {},
): Promise<EtcdSnapshot | undefined> {
  const get = [
    'get',
    `${etcdSnapshots.plural}.${group}`,
    nameOf(word, etcdSnapshots),
    '--ignore-not-found',
    '--output=json',
  ];
  const found = await kubectl.read(get, options);
  return found === '' ? undefined : JSON.parse(found);
}

/**
 * A restore from the cluster's backup destination. It needs no EtcdSnapshot, and also covers the time before an earlier
 * restore.
 */
function restoreFromLocation(cluster: EtcdCluster): Restore {
  const { namespace = '', name = '' } = cluster.metadata ?? {};
  const destination = cluster.spec.backup?.destination;
  if (destination === undefined) throw new CliError(noHistoryMessage(cluster));
  return { source: 'Location', location: { destination, cluster: { namespace, name } } };
}

export const restoreTargetFields = (target: ParsedRecoveryTarget): Pick<Restore, 'target' | 'time' | 'revision'> =>
  target.target === 'Time' ? { target: 'Time', time: formatExactUTC(target.time) } : target;

/** The field `decryptionSecret` of a restore, from --decryption-secret. */
export function decryptionOf({ options }: Invocation): Pick<Restore, 'decryptionSecret'> {
  const decryptionSecret = options['decryption-secret'];
  return typeof decryptionSecret === 'string' ? { decryptionSecret } : {};
}
