// What a restore needs around it: the Pod of the operator, and an EtcdSnapshot that is complete.
import type { EtcdSnapshot } from '../../../src/crd/schema/etcdsnapshot.ts';
import { etcdSnapshots } from '../../../src/crd/kinds.ts';
import { labels } from '../../../src/crd/labels.ts';
import { configMapKind, podKind } from '../../../src/kube/objects.ts';
import { agentExitStatus } from '../fakes/restore.ts';
import { foundSnapshot } from '../builders/from-snapshot.ts';
import { reconcileUntil } from './loop-end.ts';
import { at, TestOperator, type TestEnv } from './loop.ts';
import { OperationControllerHarness, withOperations } from './operations.ts';
import { snapshotSpec } from './snapshots.ts';

/** Creates an EtcdSnapshot that has succeeded, for a test to restore from. */
export async function addSnapshot(
  { others }: TestEnv,
  name = 'nightly',
  snapshotLabels: Record<string, string> = {},
  clusterName = 'shop',
): Promise<void> {
  const { destination, manifest = '' } = foundSnapshot.location;
  const status: EtcdSnapshot['status'] = {
    observedGeneration: 1,
    result: 'Succeeded',
    location: { destination, manifest },
  };
  const reported = { metadata: {}, status };
  const metadata = { namespace: at.namespace, name, labels: snapshotLabels };
  await others.create(etcdSnapshots, { metadata, spec: snapshotSpec({ clusterName }) });
  await others.patch(etcdSnapshots, metadata, reported, 'status');
}

/** Creates the operator's own Pod in the fake API server. The operator finds its image there. */
export async function addOperatorPod({ others }: TestEnv): Promise<void> {
  const container = { name: 'operator', image: 'operator:1' };
  await others.create(podKind, { metadata: { namespace: 'operators', name: 'op' }, spec: { containers: [container] } });
}

/** Makes each Pod that fetches a snapshot fail from now on. Reconciles until the cluster's status has this reason. */
export async function failFetching(
  env: TestEnv,
  operator: TestOperator,
  reason: string,
  message = 'No.',
): Promise<void> {
  env.kubelet.brokenRestore = agentExitStatus('fetch', { ok: false, reason, message }, 'Failed');
  await reconcileUntil(env, operator, async () => (await env.cluster()).status?.plan?.reason === reason);
}

/**
 * Works on a restore or recovery until the first new member may start. Resolves to its name. The operator has not seen
 * it run.
 */
export async function untilFirstMemberHasTicket(env: TestEnv, except = ''): Promise<string> {
  let name = '';
  await reconcileUntil(env, withOperations(new TestOperator(env), new OperationControllerHarness(env)), async () => {
    const { clusterID, bootstrap } = (await env.cluster()).status ?? {};
    const { items } = await env.others.list(configMapKind, { namespace: at.namespace });
    name = bootstrap?.members[0] ?? '';
    return (
      clusterID === undefined &&
      name !== except &&
      items.some(({ metadata }) => metadata?.labels?.[labels.member] === name)
    );
  });
  return name;
}
