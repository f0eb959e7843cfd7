// What kubelets make of image Pods: each container runs once, and says which etcd it is.
import { containersOf } from '../../../src/controllers/cluster/desired/container.ts';
import { labels } from '../../../src/crd/labels.ts';
import { podKind, type KubeObject, type Pod } from '../../../src/kube/objects.ts';
import type { OtherClient } from './kube.ts';
import { refusedByRuntime, type PodFault } from './pod-faults.ts';

/** The version that an image reports, or why its container cannot start. */
export type ImageBehavior = { readonly version: string } | { readonly reason: string; readonly message: string };

/** Whether a Pod is an image check Pod, which pulls etcd images and prints their versions. */
export const isImagePod = ({ metadata }: Pod): boolean => metadata?.labels?.[labels.imagesFor] !== undefined;

/**
 * Simulates how image check Pods are scheduled and run: each container reports its etcd version, or fails to pull its
 * image.
 */
export class FakeImages {
  readonly #kube: OtherClient;
  /** The nodes have no place for one more Pod. */
  areNodesFull = false;
  /** The anti-affinity of the members selects image Pods. */
  areKeptApart = false;
  /** By reference. Any other is what its tag says. */
  #images = new Map<string, ImageBehavior>();

  constructor(kube: OtherClient) {
    this.#kube = kube;
  }

  fork(kube: OtherClient): FakeImages {
    const fork = new FakeImages(kube);
    fork.areNodesFull = this.areNodesFull;
    fork.areKeptApart = this.areKeptApart;
    fork.#images = new Map(this.#images);
    return fork;
  }

  is(image: string, what: ImageBehavior): void {
    this.#images.set(image, what);
  }

  /** The status of a Pod whose init container does not get its image. */
  pullFailureStatus({ spec }: Pod): Pod['status'] {
    for (const { name, image = '' } of spec?.initContainers ?? []) {
      const waiting = this.#images.get(image);
      if (waiting === undefined || 'version' in waiting) continue;
      const container = { name, image, imageID: '', ready: false, restartCount: 0, state: { waiting } };
      return { phase: 'Pending', initContainerStatuses: [container] };
    }
    return undefined;
  }

  async run(pod: Pod, fault?: PodFault): Promise<void> {
    const { namespace = '', name = '', uid } = pod.metadata ?? {};
    const { items } = await this.#kube.list(podKind, { namespace });
    // It goes with the Pod beside it, which has just been ended.
    if (!items.some(({ metadata }) => metadata?.uid === uid)) return;
    if (pod.status?.phase === 'Failed') return;
    const status = (await this.#schedule(pod, { namespace, name })) ?? this.#statusOf(pod, { namespace, name }, fault);
    await this.#kube.patch(podKind, { namespace, name }, patchOf(status), 'status');
  }

  /** The status of a Pod that cannot run on its node. */
  async #schedule(pod: Pod, at: { namespace: string; name: string }): Promise<object | undefined> {
    if (pod.spec?.nodeName !== undefined) return this.areNodesFull ? rejectedPodStatus : undefined;
    if (this.areNodesFull || this.areKeptApart) return unschedulablePodStatus;
    const bound = { metadata: {}, spec: { nodeName: nodeOf(pod) } };
    await this.#kube.patch(podKind, at, bound);
    return undefined;
  }

  /** One container after another: the next starts only when the last has ended. */
  #statusOf(pod: Pod, at: { namespace: string; name: string }, fault: PodFault | undefined): object {
    if (fault?.kind === 'runtimeRefuses')
      return { phase: 'Pending', containerStatuses: [{ name: 'etcd', state: { waiting: refusedByRuntime } }] };
    let isOver = true;
    const states = containersOf(pod).map(({ name, image = '' }) => {
      const state = isOver ? this.#stateOf(at, name, image) : { waiting: { reason: 'PodInitializing' } };
      isOver = 'terminated' in state;
      return { name, state };
    });
    const inits = pod.spec?.initContainers?.length ?? 0;
    return {
      conditions: [],
      phase: isOver ? 'Succeeded' : 'Pending',
      initContainerStatuses: states.slice(0, inits),
      containerStatuses: states.slice(inits),
    };
  }

  #stateOf(at: { namespace: string; name: string }, container: string, image: string): object {
    const what = this.#images.get(image) ?? { version: /:v([^@]+)/.exec(image)?.[1] ?? '' };
    if (!('version' in what)) return { waiting: what };
    this.#kube.writeLog(at, container, `etcd Version: ${what.version}\nGit SHA: 0\n`);
    return { terminated: { exitCode: 0, reason: 'Completed' } };
  }
}

/** The node that a Pod is bound to or, for an unscheduled image check Pod, the one that its node affinity names. */
export const nodeOf = ({ spec }: Pod): string | undefined =>
  spec?.nodeName ?? requiredNodeAffinityOf(spec)?.nodeSelectorTerms[0]?.matchFields?.[0]?.values?.[0];

const requiredNodeAffinityOf = (spec: Pod['spec']) =>
  spec?.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution;

/** The status of a Pod for which the scheduler finds no node. */
const unschedulablePodStatus = {
  conditions: [{ type: 'PodScheduled', status: 'False', reason: 'Unschedulable', message: '0/3 nodes are available' }],
};

/** The status of a Pod that its kubelet has rejected because the node is full. */
const rejectedPodStatus = { phase: 'Failed', reason: 'OutOfpods', message: 'Node did not have enough resource: pods' };

/** Wraps a Pod status in a patch. */
const patchOf = (status: object): KubeObject => {
  const patch = { metadata: {}, status };
  return patch;
};
