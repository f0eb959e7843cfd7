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
import { show } from '../output.ts';

export const backupsCommand: Command = {
  kind: 'reads',
  group: 'Back up and recover',
  usage: '[NAME]',
  does: 'Lists the snapshots and recovery windows in the store',
  examples: [
    { does: 'List the backups of shop', line: 'backups shop' },
    { does: 'List those of a lost cluster, by its manifest', line: 'backups -f shop.yaml' },
  ],
  argCount: [0, 1],
  options: storeOptions,
  async run(call) {
    const cluster = await resolveBackupCluster(call);
    const inventory = await readInventory(call, cluster);
    if (inventory.length === 0) throw nothingStoredError(cluster);
    const items = inventory.map((each) => ({ ...each, isCurrent: each.clusterID === cluster.status?.clusterID }));
    show(call, { items }, () =>
      printableLines([...items.flatMap(clusterBackupLines), ...restoreAdvice(cluster, items)]),
    );
  },
};

/** How to restore. The command discards no data, because people copy it. */
function restoreAdvice(cluster: EtcdCluster, inventory: readonly ClusterInventory[]): readonly string[] {
  const isLost = cluster.metadata?.resourceVersion === undefined;
  const at = inventory.some(({ windows }) => windows.length > 0) ? 'add --at TIME, or ' : '';
  return [
    `To restore the newest state of one: ${pluginCommandFor(cluster, 'restore')} ${isLost ? '-f FILE' : 'NEW'} --cluster-id ID`,
    `For an earlier state, ${at}write --snapshot MANIFEST instead of --cluster-id.`,
    ...(isLost ? [] : ['NEW names a new cluster. To replace the data of this one, write --in-place instead.']),
  ];
}

function clusterBackupLines({
  clusterID,
  revision,
  windows,
  snapshots,
  isCurrent,
}: ClusterInventory & { readonly isCurrent: boolean }): readonly string[] {
  const rows = snapshots.map((each) => [
    each.time,
    each.completionTime,
    each.revision,
    formatBytes(each.bytes),
    each.version,
    each.isEncrypted ? 'yes' : 'no',
    each.manifest,
  ]);
  return [
    `Cluster ID ${clusterID}${isCurrent ? ' (the current one)' : ''}, up to revision ${revision}`,
    ...indented([
      ...windows.map(({ from, until }) => `Recovery window: ${from} to ${until}`),
      ...(rows.length === 0
        ? ['No snapshot, so nothing can be restored.']
        : formatTable([['SNAPSHOT', 'COMPLETED', 'REVISION', 'SIZE', 'ETCD', 'ENCRYPTED', 'MANIFEST'], ...rows])),
    ]),
    '',
  ];
}
