// Finds the EtcdCluster whose backups a command is about: in Kubernetes, or with --filename in a manifest.
import { etcdClusters } from '../../crd/kinds.ts';
import type { Destination } from '../../crd/schema/destination.ts';
import type { EtcdCluster } from '../../crd/schema/etcdcluster.ts';
import { clusterDisplayKey, namedOrOnlyCluster, type Invocation } from '../command.ts';
import { CliError } from '../kubectl.ts';
import { clustersInFile, editAsDryRun } from '../manifest-file.ts';
import { nameOf } from '../names.ts';

export const storeOptions = {
  filename: { type: 'string', short: 'f', does: 'the manifest of the cluster, which need not exist any more' },
  'operator-namespace': { type: 'string', does: 'where the operator runs. Default: etcd-operator-system' },
  'agent-image': { type: 'string', does: 'the image that reads the store. Default: that of the operator' },
} as const;

/** The EtcdCluster whose backup store a command reads: from the manifest in --filename, or else from Kubernetes. */
export async function resolveBackupCluster(call: Invocation): Promise<EtcdCluster> {
  const { filename } = call.options;
  if (typeof filename !== 'string') return namedOrOnlyCluster(call);
  const [name] = call.args.slice(0, 1).map((word) => nameOf(word, etcdClusters));
  const all = await clustersInFile(call.kubectl, filename);
  const [only, other] = all.filter(({ metadata }) => name === undefined || metadata?.name === name);
  if (only !== undefined && other === undefined) return (await editAsDryRun(call.kubectl, only)).cluster;
  throw new CliError(
    `Name one cluster of ${filename} first. It has ${all.map(({ metadata }) => metadata?.name).join(', ')}.`,
  );
}

/** The cluster's `spec.backup.destination`. Throws a CliError if it has none. */
export function destinationOf(cluster: EtcdCluster): Destination {
  const destination = cluster.spec.backup?.destination;
  if (destination === undefined)
    throw new CliError(
      `${clusterDisplayKey(cluster)} has no spec.backup.destination. If a schedule names the store, copy its destination there, and try again.`,
    );
  return destination;
}
