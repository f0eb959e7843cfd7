// Resolves `restore --at`: the recovery target, and the history that has it.
import type { EtcdCluster } from '../../crd/schema/etcdcluster.ts';
import type { EtcdSnapshot } from '../../crd/schema/etcdsnapshot.ts';
import { etcdSnapshots, group } from '../../crd/kinds.ts';
import type { Restore } from '../../crd/schema/restore.ts';
import { clusterOf, keyOf, namedOrOnlyCluster, type Call } from '../command.ts';
import { hasNoHistory, whyNotCovered } from '../covered.ts';
import { Complaint, nameArgument } from '../kubectl.ts';
import { exactly, localZone, momentIn, momentInWords, refuseUnquoted, type Moment } from '../moment.ts';

export interface Source {
  /** The cluster that was saved. */
  readonly cluster: EtcdCluster;
  readonly restore: Restore;
  /** Completes "the data of". */
  readonly data: string;
}

/** Resolves and prints the recovery target, and changes nothing. Throws a CliError if the history does not cover it. */
export async function sourceAt(call: Call, at: string): Promise<Source> {
  const clock = { now: Date.now(), zone: localZone };
  refuseUnquoted(at, call.words, clock);
  const moment = momentIn(at, clock);
  const { cluster, snapshotName } = await savedIn(call);
  call.say(`Moment: ${momentInWords(moment, clock)}, in the history of ${keyOf(cluster)}.\n`);
  // The history beside a snapshot can be in another store than the one that the status describes.
  const why = snapshotName === undefined ? whyNotCovered(cluster, moment, clock) : undefined;
  if (why !== undefined) throw new Complaint(why);
  const source = snapshotName === undefined ? historyOf(cluster) : ({ source: 'Snapshot', snapshotName } as const);
  const restore = { ...source, ...targetOf(moment), ...neededDecryption(call, cluster) };
  return { cluster, restore, data: 'that moment' };
}

/** The decryption Secret from the options. Throws a CliError if the history is encrypted, and the user names none. */
export function neededDecryption(call: Call, cluster: EtcdCluster): Pick<Restore, 'decryptionSecret'> {
  const decryption = decryptionOf(call);
  if (decryption.decryptionSecret !== undefined || !isEncrypted(cluster)) return decryption;
  throw new Complaint(
    'The history is encrypted. Add --decryption-secret with the name of a Secret that has the private key.',
  );
}

const isEncrypted = ({ spec }: EtcdCluster): boolean => (spec.backup?.encryption?.recipients ?? []).length > 0;

/** The cluster that the first argument names, directly or else through an EtcdSnapshot. */
async function savedIn(call: Call): Promise<{ readonly cluster: EtcdCluster; readonly snapshotName?: string }> {
  try {
    return { cluster: await namedOrOnlyCluster(call) };
  } catch (error) {
    const [snapshotName] = call.words;
    if (!(error instanceof Complaint) || snapshotName === undefined) throw error;
    const found = await call.kubectl.ifAllowed([
      'get',
      `${etcdSnapshots.plural}.${group}`,
      nameArgument(snapshotName),
      '--output=json',
    ]);
    if (found === undefined) throw error;
    const { spec }: EtcdSnapshot = JSON.parse(found);
    return { cluster: await clusterOf({ ...call, words: [spec.clusterName] }), snapshotName };
  }
}

/** A restore from the cluster's backup destination. It needs no EtcdSnapshot, and also covers the time before an earlier restore. */
function historyOf(cluster: EtcdCluster): Restore {
  const { namespace = '', name = '' } = cluster.metadata ?? {};
  const destination = cluster.spec.backup?.destination;
  if (destination === undefined) throw new Complaint(hasNoHistory(cluster));
  return { source: 'Location', location: { destination, cluster: { namespace, name } } };
}

export const targetOf = (moment: Moment): Pick<Restore, 'target' | 'time' | 'revision'> =>
  moment.target === 'Time' ? { target: 'Time', time: exactly(moment.time) } : moment;

export function decryptionOf({ options }: Call): Pick<Restore, 'decryptionSecret'> {
  const decryptionSecret = options['decryption-secret'];
  return typeof decryptionSecret === 'string' ? { decryptionSecret } : {};
}
