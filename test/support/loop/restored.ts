// What a restore needs around it: the Pod of the operator, and an EtcdSnapshot that is complete.
import type { EtcdSnapshot } from '../../../src/crd/schema/etcdsnapshot.ts';
import { etcdSnapshots } from '../../../src/crd/kinds.ts';
import { pods } from '../../../src/kube/objects.ts';
import { answered } from '../fakes/restore.ts';
import { found } from '../builders/from-snapshot.ts';
import { untilTrue } from './loop-end.ts';
import { at, type Ground, type Operator } from './loop.ts';
import { snapshotSpec } from './snapshots.ts';

export async function addSnapshot(
  { others }: Ground,
  name = 'nightly',
  labels: Record<string, string> = {},
  clusterName = 'shop',
): Promise<void> {
  const { destination, manifest = '' } = found.location;
  const status: EtcdSnapshot['status'] = {
    observedGeneration: 1,
    result: 'Succeeded',
    location: { destination, manifest },
  };
  const reported = { metadata: {}, status };
  const metadata = { namespace: at.namespace, name, labels };
  await others.create(etcdSnapshots, { metadata, spec: snapshotSpec({ clusterName }) });
  await others.patch(etcdSnapshots, metadata, reported, 'status');
}

/** The operator finds its own image there. */
export async function addOperator({ others }: Ground): Promise<void> {
  const container = { name: 'operator', image: 'operator:1' };
  await others.create(pods, { metadata: { namespace: 'operators', name: 'op' }, spec: { containers: [container] } });
}

/** From now on, each Pod that fetches a snapshot fails. Resolves when the status says why. */
export async function failFetching(ground: Ground, operator: Operator, reason: string, message = 'No.'): Promise<void> {
  ground.kubelet.brokenRestore = answered('fetch', { ok: false, reason, message }, 'Failed');
  await untilTrue(ground, operator, async () => (await ground.cluster()).status?.plan?.reason === reason);
}
