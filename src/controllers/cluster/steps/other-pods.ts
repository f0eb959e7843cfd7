// Steps on Pods that are no members.
import { isRefusal } from '../../../errors.ts';
import { pods, type Pod } from '../../../kube/objects.ts';
import { listed } from '../../../values/sentence.ts';
import { createAgentPod } from '../../agent-pod/create.ts';
import { containersOf } from '../desired/container.ts';
import { pastScheduler, pastTaints, withoutRequests } from '../desired/image-pod.ts';
import { imagePodName, restorePodName } from '../desired/names.ts';
import { withFullRequests } from '../desired/restore-pod.ts';
import type { Member } from '../observed/member.ts';
import type { Observed } from '../observed/observed.ts';
import { at, type Definitions } from './definition.ts';

// Steps on image Pods: they try an image on the node of a member, before the member restarts with that image.

export type ImagePodStep =
  /** `unscheduledOn`: the scheduler did not put the last such Pod on this node. */
  | { readonly kind: 'CreateImagePod'; readonly member: string; readonly pod: Pod; readonly unscheduledOn?: string }
  | { readonly kind: 'StopImagePod'; readonly member: string; readonly uid: string }
  | { readonly kind: 'DeleteImagePod'; readonly member: string; readonly uid: string };

export const imagePodSteps: Definitions<ImagePodStep> = {
  CreateImagePod: {
    execute({ kube }, _, { pod, unscheduledOn }) {
      const placed = [...(unscheduledOn === undefined ? [] : [pastScheduler(pod, unscheduledOn)]), pastTaints(pod)];
      const [first = pod, ...others] = [...placed, pod].flatMap((each) => [withoutRequests(each), each]);
      return createFirst((each) => kube.create(pods, each), first, ...others);
    },
    words: ({ pod }) =>
      `creates the Pod ${pod.metadata?.name ?? ''}, which runs once on the member's node: ${listed(containersOf(pod).map(({ image }) => image ?? ''))}`,
  },
  // The kubelet ends all containers of a Pod whose deadline has passed, and keeps their logs.
  StopImagePod: {
    execute: ({ kube }, o, { member, uid }) =>
      kube.patch(pods, at(o, imagePodName(member)), { metadata: { uid }, spec: { activeDeadlineSeconds: 1 } }),
    words: ({ uid }) => `stops the containers of the image Pod with UID ${uid}`,
  },
  DeleteImagePod: {
    execute: ({ kube }, o, { member, uid }) => kube.delete(pods, at(o, imagePodName(member)), uid),
    words: ({ uid }) => `deletes the image Pod with UID ${uid}`,
  },
};

/** Creates the first form of a Pod that policies accept. A LimitRange with a minimum refuses one that requests nothing, for example. */
function createFirst(
  create: (pod: Pod) => Promise<Pod>,
  first: Pod,
  ...others: readonly (Pod | undefined)[]
): Promise<Pod> {
  const [next, ...rest] = others;
  return create(first).catch((error: unknown) => {
    if (next !== undefined && isRefusal(error)) return createFirst(create, next, ...rest);
    throw error;
  });
}

// Steps on the Pod that restores a snapshot to the volume of the first member.

export type RestorePodStep =
  | { readonly kind: 'CreateRestorePod'; readonly member: string; readonly pod: Pod }
  | { readonly kind: 'DeleteRestorePod'; readonly member: string; readonly uid: string };

/** The ServiceAccount of the current spec, for a snapshot whose own is gone. */
function accountOfToday({ restore, cluster: { spec } }: Observed): string | undefined {
  if (restore?.location?.serviceAccountName === undefined) return undefined;
  return spec.backup?.agent?.serviceAccountName ?? spec.pod?.serviceAccountName ?? 'default';
}

export const restorePodSteps: Definitions<RestorePodStep> = {
  CreateRestorePod: {
    execute: ({ kube }, o, { pod }) =>
      createFirst((each) => createAgentPod(kube, each, accountOfToday(o)), pod, withFullRequests(pod)),
    words: ({ pod }) => `creates the Pod ${pod.metadata?.name ?? ''}, which restores the snapshot to the PVC`,
  },
  DeleteRestorePod: {
    execute: ({ kube }, o, { member, uid }) => kube.delete(pods, at(o, restorePodName(member)), uid),
    words: ({ member, uid }) => `deletes the Pod ${restorePodName(member)} with UID ${uid}`,
  },
};

/** The step that deletes the member's restore Pod. None where there is no such Pod, or where it is being deleted already. */
export const deleteRestorePod = ({ name, restorePod }: Member): RestorePodStep[] =>
  restorePod === undefined || restorePod.deleting
    ? []
    : [{ kind: 'DeleteRestorePod', member: name, uid: restorePod.uid }];
