// Verifies a stored snapshot by a restore in a temporary Pod. The snapshot is complete only after that. Pure.
import type { CompareTask } from '../../../agent/protocol/task.ts';
import type { EtcdCluster } from '../../../crd/schema/etcdcluster.ts';
import { proofURL } from '../../../etcd/restore.ts';
import { hash } from '../../../values/hash.ts';
import { agentPods } from '../desired/agent-pod.ts';
import { proofWork } from '../desired/proof-pod.ts';
import type { ObservedSnapshot } from '../observed.ts';
import type { SnapshotPlan, Stored } from '../progress.ts';
import { attempt, remove, waiting, working, type Work } from './attempt.ts';

export function verifying(o: ObservedSnapshot, cluster: EtcdCluster, location: Stored['location']): SnapshotPlan {
  // An edit can end the verification.
  if (o.snapshot.spec.verify !== 'Restore')
    return proven(o, 'Checksum', 'The snapshot is complete, without a restore.');
  const decided = attempt(o, workOf(o, cluster, location));
  const { progress } = decided;
  if (progress?.failure?.reason !== 'VerificationFailed') return decided;
  const { message } = progress.failure;
  return { progress: { ...progress, kind: 'failed', reason: 'VerificationFailed', message }, steps: remove(o.agents) };
}

function workOf(o: ObservedSnapshot, cluster: EtcdCluster, location: Stored['location']): Work {
  const { decryptionSecret } = o.snapshot.spec;
  const work: Work = {
    kind: 'Compare',
    content: hash(decryptionSecret === undefined ? location : [location, decryptionSecret]),
    reason: 'VerifyingSnapshot',
    doing: 'The operator restores the snapshot to a temporary volume, and compares the data.',
    done: () => proven(o, 'Restore', 'The snapshot is complete. A restore had the same data as the cluster.'),
    begin: (name) => begin(o, { cluster, location, work, name }),
  };
  return work;
}

interface Begun {
  readonly cluster: EtcdCluster;
  readonly location: Stored['location'];
  readonly work: Work;
  readonly name: string;
}

function begin(
  { snapshot, program, members }: ObservedSnapshot,
  { cluster, location, work, name }: Begun,
): SnapshotPlan {
  const [member] = members;
  if (member === undefined)
    return waiting('NoHealthyMember', 'The operator needs a healthy member to choose the image.');
  if (program === undefined) return waiting('UnknownImage', 'The operator does not know its own image.');
  const { destination, manifest, serviceAccountName } = location;
  const task: CompareTask = { kind: 'Compare', destination, manifest, peerURL: proofURL };
  const input = { snapshot, spec: cluster.spec, program, name, content: work.content, task, serviceAccountName };
  return working(work, '', [{ kind: 'CreateAgent', ...agentPods(input, proofWork({ ...input, cluster, member })) }]);
}

const proven = (o: ObservedSnapshot, verified: 'Checksum' | 'Restore', message: string): SnapshotPlan => ({
  progress: { kind: 'succeeded', reason: 'SnapshotComplete', message, verified },
  steps: remove(o.agents),
});
