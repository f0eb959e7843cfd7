// The command `audit`: what is unsafe in each cluster, and the line that fixes it.
import { etcdSnapshots } from '../../crd/kinds.ts';
import { joinKey } from '../../values/object-key.ts';
import { auditOf } from '../audit/audit.ts';
import { auditOverview, auditScreen } from '../audit/screen.ts';
import { clusterDisplayKey, type Command } from '../command.ts';
import { tryListObjects } from '../list.ts';
import { allNamespacesOption, readClusters, scopeOf, showClusters } from '../read-clusters.ts';
import { paint } from '../terminal.ts';

export const auditCommand: Command = {
  kind: 'reads',
  group: 'Inspect',
  usage: '[NAME]',
  does: 'Checks version, TLS, access and backups, and gives the fixes',
  examples: [
    { does: 'Check the clusters of all namespaces', line: 'audit -A' },
    { does: 'Show each finding of one cluster', line: 'audit shop' },
  ],
  argCount: [0, 1],
  options: allNamespacesOption,
  async run(call) {
    const [clusters, snapshots] = await Promise.all([
      readClusters(call),
      tryListObjects(call.kubectl, etcdSnapshots, scopeOf(call)),
    ]);
    const byCluster =
      snapshots && Map.groupBy(snapshots, ({ metadata, spec }) => joinKey(metadata?.namespace ?? '', spec.clusterName));
    const audits = clusters.map((each) =>
      auditOf({ ...each, snapshots: byCluster && (byCluster.get(clusterDisplayKey(each.cluster)) ?? []) }),
    );
    const terminal = { paint, width: process.stdout.columns };
    const [only, other] = audits;
    await showClusters(call, audits, () =>
      only === undefined || other !== undefined ? auditOverview(audits, terminal) : auditScreen(only, terminal),
    );
  },
};
