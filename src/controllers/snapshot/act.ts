// The writes besides the status: our finalizer and note, the Pods of agents, and their settings.
import { restrictionKey, settingsAt } from '../../crd/helpers/agent-settings.ts';
import { etcdSnapshots } from '../../crd/kinds.ts';
import { annotations, snapshotFinalizer } from '../../crd/labels.ts';
import type { EtcdSnapshot } from '../../crd/schema/etcdsnapshot.ts';
import { orAbsent, unlessRefused } from '../../kube/absent.ts';
import type { Kube } from '../../kube/kube.ts';
import { configMaps, pods } from '../../kube/objects.ts';
import { createOneOf } from '../agent-pod/create.ts';
import { writeNote, type Writer } from '../runtime/status.ts';
import { createIdentity, issueIdentity } from './identity.ts';
import { hasSnapshot } from './others.ts';
import type { SnapshotPlan, SnapshotStep } from './progress.ts';

/** Executes the steps of a snapshot's plan. `snapshot` has the resourceVersion of the last write. */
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
  if (step.kind === 'KeepSettings') return keepSettings(kube, snapshot, step);
  if (step.kind === 'ForgetSettings') return forgetSettings(kube, snapshot, step.uid);
  if (step.kind === 'NoteOrigin') return writeNote(kube, etcdSnapshots, snapshot, step.note);
  if (step.kind === 'NoteSettings')
    return writeNote(kube, etcdSnapshots, snapshot, step.hash, annotations.settingsHash);
  if (step.kind === 'SetFinalizer') return setFinalizer(kube, snapshot, step.present);
  const namespace = snapshot.metadata?.namespace ?? '';
  return orAbsent(kube.delete(pods, { namespace, name: step.name }, step.uid));
};

/**
 * Creates the agent's Pod, and at once its Secret, before the kubelet looks for it. If the operator stops in between, the Pod waits, and the next attempt has
 * both.
 */
async function createAgent(kube: Kube, step: Extract<SnapshotStep, { kind: 'CreateAgent' }>): Promise<void> {
  const { pod, certificate } = step;
  const namespace = pod.metadata?.namespace ?? '';
  const identity = certificate === undefined ? undefined : await issueIdentity(kube, namespace, certificate);
  const created = await createOneOf(kube, step);
  if (identity === undefined) return;
  await createIdentity(kube, created, identity).catch(async (error: unknown) => {
    // Without its Secret, the Pod would look like an agent that starts, also after the refusal has ended.
    const { name = '', uid = '' } = created.metadata ?? {};
    await orAbsent(kube.delete(pods, { namespace, name }, uid));
    throw error;
  });
}

/** Writes the ConfigMap with the agents' settings. A quota or a policy that refuses it stops no snapshot. */
async function keepSettings(
  kube: Kube,
  snapshot: EtcdSnapshot,
  { kept, uid }: Extract<SnapshotStep, { kind: 'KeepSettings' }>,
): Promise<void> {
  // In a merge patch, null removes a key.
  const data = { [restrictionKey]: null, ...kept.data };
  await unlessRefused(
    uid === undefined
      ? kube.create(configMaps, kept)
      : kube.patch(configMaps, settingsAt(snapshot), { metadata: { ...kept.metadata, uid }, data }),
  );
}

/**
 * Deletes the ConfigMap if the cluster has no other EtcdSnapshot. Reads after the end of this one: of two that end together, the later one then finds no other.
 */
async function forgetSettings(kube: Kube, snapshot: EtcdSnapshot, uid: string): Promise<void> {
  const at = settingsAt(snapshot);
  const { clusterName } = snapshot.spec;
  const isOther = ({ metadata, spec }: EtcdSnapshot): boolean =>
    metadata?.uid !== snapshot.metadata?.uid && spec.clusterName === clusterName;
  if (await hasSnapshot(kube, at.namespace, `name ${clusterName}`, isOther)) return;
  await orAbsent(kube.delete(configMaps, at, uid));
}

function setFinalizer(kube: Kube, { metadata }: EtcdSnapshot, present: boolean): Promise<unknown> {
  const { namespace = '', name = '', uid = '', resourceVersion = '', finalizers = [] } = metadata ?? {};
  const others = finalizers.filter((finalizer) => finalizer !== snapshotFinalizer);
  const next = present ? [...others, snapshotFinalizer] : others;
  return kube.patch(etcdSnapshots, { namespace, name }, { metadata: { uid, resourceVersion, finalizers: next } });
}
