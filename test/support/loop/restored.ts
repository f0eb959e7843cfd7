// What a restore needs around it: the Pod of the operator, and an EtcdSnapshot that is complete.
import type { EtcdSnapshot } from '../../../src/crd/schema/etcdsnapshot.ts';
import { etcdSnapshots } from '../../../src/crd/kinds.ts';
import { podKind } from '../../../src/kube/objects.ts';
import { agentExitStatus } from '../fakes/restore.ts';
import { foundSnapshot } from '../builders/from-snapshot.ts';
import { reconcileUntil } from './loop-end.ts';
import { at, type TestEnv, type TestOperator } from './loop.ts';
import { snapshotSpec } from './snapshots.ts';

export async function addSnapshot(
  { others }: TestEnv,
  name = 'nightly',
  labels: Record<string, string> = {},
  clusterName = 'shop',
): Promise<void> {
  const { destination, manifest = '' } = foundSnapshot.location;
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
export async function addOperatorPod({ others }: TestEnv): Promise<void> {
  const container = { name: 'operator', image: 'operator:1' };
  await others.create(podKind, { metadata: { namespace: 'operators', name: 'op' }, spec: { containers: [container] } });
}

/** From now on, each Pod that fetches a snapshot fails. Resolves when the status says why. */
export async function failFetching(
  env: TestEnv,
  operator: TestOperator,
  reason: string,
  message = 'No.',
): Promise<void> {
  env.kubelet.brokenRestore = agentExitStatus('fetch', { ok: false, reason, message }, 'Failed');
  await reconcileUntil(env, operator, async () => (await env.cluster()).status?.plan?.reason === reason);
}
