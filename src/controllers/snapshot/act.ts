// The writes besides the status: our finalizer, and the Pods of agents.
import { etcdSnapshots } from '../../crd/kinds.ts';
import { snapshotFinalizer } from '../../crd/labels.ts';
import type { EtcdSnapshot } from '../../crd/etcdsnapshot.ts';
import { orAbsent } from '../../kube/absent.ts';
import type { Kube } from '../../kube/kube.ts';
import { pods } from '../../kube/objects.ts';
import type { Writer } from '../status.ts';
import { createIdentity, issueIdentity } from './identity.ts';
import type { SnapshotPlan, SnapshotStep } from './progress.ts';

/** `snapshot` has the resourceVersion of the last write. */
export async function actOnSnapshot(
  { kube, mayWrite }: Writer,
  snapshot: EtcdSnapshot,
  { steps }: SnapshotPlan,
): Promise<void> {
  for (const step of steps) {
    mayWrite(snapshot.metadata?.namespace ?? '');
    await executeSnapshotStep(kube, snapshot, step);
  }
}

const executeSnapshotStep = (kube: Kube, snapshot: EtcdSnapshot, step: SnapshotStep): Promise<unknown> => {
  if (step.kind === 'CreateAgent') return createAgent(kube, step);
  if (step.kind === 'SetFinalizer') return setFinalizer(kube, snapshot, step.present);
  const namespace = snapshot.metadata?.namespace ?? '';
  return orAbsent(kube.delete(pods, { namespace, name: step.name }, step.uid));
};

/**
 * The Secret follows the Pod at once, before the kubelet looks for it. If the operator stops in between, the Pod waits, and the next attempt has both.
 */
async function createAgent(
  kube: Kube,
  { pod, certificate }: Extract<SnapshotStep, { kind: 'CreateAgent' }>,
): Promise<void> {
  const namespace = pod.metadata?.namespace ?? '';
  const identity = certificate === undefined ? undefined : await issueIdentity(kube, namespace, certificate);
  const created = await kube.create(pods, pod);
  if (identity !== undefined) await createIdentity(kube, created, identity);
}

function setFinalizer(kube: Kube, { metadata }: EtcdSnapshot, present: boolean): Promise<unknown> {
  const { namespace = '', name = '', uid = '', resourceVersion = '', finalizers = [] } = metadata ?? {};
  const others = finalizers.filter((finalizer) => finalizer !== snapshotFinalizer);
  const next = present ? [...others, snapshotFinalizer] : others;
  return kube.patch(etcdSnapshots, { namespace, name }, { metadata: { uid, resourceVersion, finalizers: next } });
}
