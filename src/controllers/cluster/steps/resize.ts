// Steps that change the CPU and memory of a running Pod. The subresource `resize` ignores metadata, so the annotations
// about a resize are writes of their own.
import { annotations } from '../../../crd/labels.ts';
import { isKubeRejection, KubeError } from '../../../errors.ts';
import type { Kube } from '../../../kube/kube.ts';
import { podKind } from '../../../kube/objects.ts';
import { flattenResources, type Resources } from '../desired/amounts.ts';
import { etcdContainerName } from '../desired/container.ts';
import type { Observed } from '../observed/observed.ts';
import type { OpenResize, LastMemoryResize, ResizeRefusal } from '../observed/resources.ts';
import { namespacedName, formatKeyValues, type StepDefinitions, type WhenBlocked } from './definition.ts';
import { definePodPatch, podRefusalCause, type MemberPodRef, type PodPatchClients } from './pod-patch.ts';

/** The step that changes the resources of a running Pod through the subresource `resize`. */
interface ResizePod extends MemberPodRef {
  readonly kind: 'ResizePod';
  readonly resources: Resources;
}

/** The step that records on the Pod that its resize is complete. */
interface FinishResize extends MemberPodRef {
  readonly kind: 'FinishResize';
  readonly podHash: string;
  readonly resources: Resources;
  readonly resized?: LastMemoryResize;
}

export type ResizeStep =
  | (MemberPodRef & { readonly kind: 'NoteResize'; readonly open: OpenResize })
  | ResizePod
  | FinishResize;

/** A new Pod has the resources of the spec from its start. */
const whenBlocked = (): WhenBlocked => ({ restart: 'inWindow', newPod: 'inRollout' });

export const resizeSteps: StepDefinitions<ResizeStep> = {
  NoteResize: definePodPatch({
    execute: (clients, _, step) =>
      annotatePod(clients, step, {
        [annotations.resize]: JSON.stringify(step.open),
        ...(step.open.sentAt === undefined ? { [annotations.resizeRefusal]: null } : {}),
      }),
    describe: ({ open }) => `notes on the Pod that a resize ${open.sentAt === undefined ? 'begins' : 'was sent'}`,
    whenBlocked,
  }),
  ResizePod: definePodPatch({
    execute: (clients, o, step) =>
      applyResize(clients.kube, o, step).catch((error: unknown) => recordResizeRefusal(clients, o, step, error)),
    describe: ({ resources }) => `resizes the running Pod${formatKeyValues(flattenResources(resources))}`,
    whenBlocked,
  }),
  FinishResize: definePodPatch({
    execute: (clients, _, step) =>
      annotatePod(clients, step, {
        [annotations.podHash]: step.podHash,
        [annotations.resources]: JSON.stringify(step.resources),
        [annotations.resize]: null,
        [annotations.resizeRefusal]: null,
        ...(step.resized === undefined ? {} : { [annotations.resized]: JSON.stringify(step.resized) }),
      }),
    describe: () => 'notes on the Pod that it has the resources of the spec',
    whenBlocked,
  }),
};

/** Resizes the Pod by server-side apply: containers are a list, and a merge patch would need the whole list. */
function applyResize(kube: Kube, o: Observed, { member, uid, resources }: ResizePod): Promise<unknown> {
  const spec = { containers: [{ name: etcdContainerName, resources }] };
  return kube.apply(podKind, { metadata: { ...namespacedName(o, member), uid }, spec }, 'resize');
}

/**
 * Records a refused resize on the Pod instead of failing, so that the next operator process knows it too. NotFound: the
 * API server has no such subresource. If the Pod is what is missing, the annotation fails too.
 */
function recordResizeRefusal(
  clients: PodPatchClients,
  o: Observed,
  step: MemberPodRef,
  error: unknown,
): Promise<unknown> {
  if (!(error instanceof KubeError) || !(isKubeRejection(error) || error.code === 'NotFound')) throw error;
  const message = podRefusalCause(error);
  const refusal: ResizeRefusal = { generation: o.cluster.metadata?.generation ?? 0, at: o.now, message };
  return annotatePod(clients, step, { [annotations.resizeRefusal]: JSON.stringify(refusal) });
}

const annotatePod = (
  { patchPod }: PodPatchClients,
  pod: MemberPodRef,
  values: Readonly<Record<string, string | null>>,
) => patchPod(pod, { metadata: { annotations: values } });
