// What a file would change, before it is applied. Kubernetes checks the file, and the rules of the operator answer for the result.
import { text } from 'node:stream/consumers';
import type { EtcdCluster } from '../../crd/etcdcluster.ts';
import { apiVersion, etcdClusters } from '../../crd/kinds.ts';
import { readDump } from '../../explain/dump.ts';
import { explainEdit } from '../../explain/edit.ts';
import type { KubeObject } from '../../kube/objects.ts';
import { keyOf, type Command } from '../command.ts';
import { Complaint, type Kubectl } from '../kubectl.ts';
import { askOperator } from '../operator.ts';

export const planCommand: Command = {
  usage: 'FILE',
  does: 'Shows what a changed EtcdCluster would do. Applies nothing',
  words: [1, 1],
  async run({ kubectl, words: [file = ''], say }) {
    const input = file === '-' ? { input: await text(process.stdin) } : {};
    const args = ['apply', '--dry-run=server', `--filename=${file}`];
    const applied = await kubectl.json<KubeObject & { readonly items?: readonly KubeObject[] }>(args, {
      ...input,
      withoutObjects: true,
    });
    const clusters = (applied.items ?? [applied]).filter(isCluster);
    if (clusters.length === 0) throw new Complaint(`${file} has no EtcdCluster.`);
    for (const cluster of clusters) say(await explained(kubectl, cluster));
  },
};

const isCluster = (object: KubeObject): object is EtcdCluster =>
  object.apiVersion === apiVersion && object.kind === etcdClusters.kind;

async function explained(kubectl: Kubectl, cluster: EtcdCluster): Promise<string> {
  const isNew = (cluster.status?.observedGeneration ?? -1) === -1;
  if (isNew) return `${keyOf(cluster)}: a new cluster of size ${String(cluster.spec.size)}.\n`;
  return explainEdit(readDump(await askOperator(kubectl, '/observed', keyOf(cluster))), cluster);
}
