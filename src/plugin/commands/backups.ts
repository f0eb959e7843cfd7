// The command `backups`: what the store has of a cluster, also of one that is lost.
import type { ClusterInventory } from '../../agent/protocol/inventory-task.ts';
import type { EtcdCluster } from '../../crd/schema/etcdcluster.ts';
import { printableLines } from '../../values/printable.ts';
import { formatBytes } from '../../values/quantity.ts';
import { formatTable, indented } from '../../values/table.ts';
import { readInventory } from '../backups/read-inventory.ts';
import { resolveBackupCluster, storeOptions } from '../backups/saved-cluster.ts';
import { nothingStoredError } from '../backups/stored-restore.ts';
import { pluginCommandFor, type Command } from '../command.ts';

/** `kubectl etcdc backups`: lists a cluster's snapshots and recovery windows in the store. */
export const backupsCommand: Command = {
  usage: '[NAME]',
  does: 'Lists the snapshots and recovery windows in the store',
  argCount: [0, 1],
  options: storeOptions,
  async run(call) {
    const cluster = await resolveBackupCluster(call);
    const inventory = await readInventory(call, cluster);
    if (inventory.length === 0) throw nothingStoredError(cluster);
    const where = cluster.metadata?.resourceVersion === undefined ? '-f FILE' : '--in-place';
    call.say(
      printableLines([
        ...inventory.flatMap((each) => clusterBackupLines(each, cluster)),
        `To restore the newest state of one: ${pluginCommandFor(cluster, 'restore')} ${where} --cluster-id ID`,
        'For an earlier state, add --at TIME, or write --snapshot MANIFEST instead of --cluster-id.',
      ]),
    );
  },
};

/** The output of `kubectl etcdc backups` for one etcd cluster ID: its recovery windows and snapshots. */
function clusterBackupLines(
  { clusterID, revision, windows, snapshots }: ClusterInventory,
  { status }: EtcdCluster,
): readonly string[] {
  const rows = snapshots.map((each) => [
    each.time,
    each.revision,
    formatBytes(each.bytes),
    each.version,
    each.isEncrypted ? 'yes' : 'no',
    each.manifest,
  ]);
  return [
    `Cluster ID ${clusterID}${clusterID === status?.clusterID ? ' (the current one)' : ''}, up to revision ${revision}`,
    ...indented([
      ...windows.map(({ from, until }) => `Recovery window: ${from} to ${until}`),
      ...(rows.length === 0
        ? ['No snapshot, so nothing can be restored.']
        : formatTable([['SNAPSHOT', 'REVISION', 'SIZE', 'ETCD', 'ENCRYPTED', 'MANIFEST'], ...rows])),
    ]),
    '',
  ];
}
