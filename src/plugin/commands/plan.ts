// `kubectl etcdc plan`: what a changed EtcdCluster would do.
import type { EtcdCluster } from '../../crd/schema/etcdcluster.ts';
import { readDump } from '../../explain/dump.ts';
import { explainEdit } from '../../explain/edit.ts';
import { clusterDisplayKey, clustersInFile, type Command } from '../command.ts';
import type { Kubectl } from '../kubectl.ts';
import { fetchDebugPage } from '../operator.ts';

/** Previews an edit: Kubernetes dry-runs the file, and the rules of the operator are evaluated on the result. */
export const planCommand: Command = {
  kind: 'reads',
  group: 'Maintain',
  usage: 'FILE',
  does: 'Shows what a changed EtcdCluster would do. Applies nothing',
  examples: [{ does: 'Preview an edit before you apply it', line: 'plan shop.yaml' }],
  argCount: [1, 1],
  async run({ kubectl, args: [file = ''], say }) {
    for (const cluster of await clustersInFile(kubectl, file)) say(await explainPlannedEdit(kubectl, cluster));
  },
};

/** Describes what applying this EtcdCluster would do, by the operator's last observation. */
async function explainPlannedEdit(kubectl: Kubectl, cluster: EtcdCluster): Promise<string> {
  const isNew = (cluster.status?.observedGeneration ?? -1) === -1;
  if (isNew) return `${clusterDisplayKey(cluster)}: a new cluster of size ${String(cluster.spec.size)}.\n`;
  return explainEdit(readDump(await fetchDebugPage(kubectl, '/observed', clusterDisplayKey(cluster))), cluster);
}
