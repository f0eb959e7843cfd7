// The progress of a CheckIntegrity. The controller of clusters compares the data at its next look, because the operation exists. The status of the
// cluster then has the result. Pure.
import type { EtcdCluster } from '../../../crd/etcdcluster.ts';
import { isMadeSince, milliseconds } from '../../../values/time.ts';
import { isFirstLook, whyNotNow } from '../first-look.ts';
import type { ObservedOperation } from '../observed.ts';
import { inProgress, type OperationProgress } from '../progress.ts';

export function checkIntegrity(o: ObservedOperation, cluster: EtcdCluster): OperationProgress {
  const refusal = isFirstLook(o) ? whyNotNow(cluster) : undefined;
  const words = 'The operator compares the data. This takes about 3 s for each GB.';
  return finished(o, cluster) ?? refusal ?? inProgress('ComparingData', words);
}

function finished({ operation: { metadata } }: ObservedOperation, cluster: EtcdCluster): OperationProgress | undefined {
  const { comparedTime = '', members = [] } = cluster.status?.integrity ?? {};
  const asked = milliseconds(metadata?.creationTimestamp ?? '');
  if (!isMadeSince(milliseconds(comparedTime), asked)) return undefined;
  return { kind: 'succeeded', reason: 'Succeeded', message: result(cluster, members) };
}

type Compared = readonly { readonly name: string; readonly hash: string }[];

function result({ status }: EtcdCluster, compared: Compared): string {
  const hashes = new Set(compared.map(({ hash }) => hash));
  const found = hashes.size === 1 ? 'The data is the same' : 'The data differs';
  const each = compared.map(({ name, hash }) => `${name} ${hash}`).join(', ');
  const voters = (status?.members ?? []).filter(({ role }) => role === 'voter').map(({ name }) => name);
  const missing = voters.filter((voter) => !compared.some(({ name }) => name === voter));
  return `${found}: ${each}.${missing.length === 0 ? '' : ` Not compared: ${missing.join(', ')}.`}`;
}
