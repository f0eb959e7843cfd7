// The progress of a RotateCertificates. The controller of certificates creates other CAs, because the operation exists. The operation is complete
// when members trust no CA that is older than the operation: a certificate that somebody has copied then no longer works. Pure.
import type { EtcdCluster } from '../../../crd/etcdcluster.ts';
import { milliseconds } from '../../../values/time.ts';
import type { ObservedOperation } from '../observed.ts';
import { inProgress, withPlan, type OperationProgress } from '../progress.ts';

export function rotateCertificates(
  { operation, trustingSince }: ObservedOperation,
  cluster: EtcdCluster,
): OperationProgress {
  if (cluster.spec.tls === undefined && cluster.status?.tls === undefined) {
    const name = cluster.metadata?.name ?? '';
    return inProgress(
      'WaitingForTLS',
      `EtcdCluster ${name} has no certificates. Set spec.tls, or delete this operation.`,
    );
  }
  const asked = milliseconds(operation.metadata?.creationTimestamp ?? '');
  return trustingSince !== undefined && trustingSince >= asked
    ? { kind: 'succeeded', reason: 'Succeeded', message: 'Members trust only the new CAs.' }
    : withPlan(cluster, 'RotatingCertificates', twoRestarts);
}

const twoRestarts = 'Members restart twice: to trust the new CAs, and about half an hour later to forget the old ones.';
