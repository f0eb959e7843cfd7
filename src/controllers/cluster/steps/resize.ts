// Steps that change the CPU and memory of a running Pod. The subresource `resize` ignores metadata, so the notes are writes of their own.
import { annotations } from '../../../crd/labels.ts';
import { isRefusal, KubeError } from '../../../errors.ts';
import type { Kube } from '../../../kube/kube.ts';
import { pods } from '../../../kube/objects.ts';
import { amountsOf, type Resources } from '../desired/amounts.ts';
import { containerName } from '../desired/container.ts';
import type { Observed } from '../observed/observed.ts';
import type { OpenResize, Resized, ResizeRefusal } from '../observed/resources.ts';
import { at, pairs, type Definitions } from './definition.ts';

interface OnPod {
  readonly member: string;
  readonly uid: string;
}

/** The step that changes the resources of a running Pod through the subresource `resize`. */
interface ResizePod extends OnPod {
  readonly kind: 'ResizePod';
  readonly resources: Resources;
}

/** The step that records on the Pod that its resize is complete. */
interface FinishResize extends OnPod {
  readonly kind: 'FinishResize';
  readonly podHash: string;
  readonly resources: Resources;
  readonly resized?: Resized;
}

export type ResizeStep =
  (OnPod & { readonly kind: 'NoteResize'; readonly open: OpenResize }) | ResizePod | FinishResize;

export const resizeSteps: Definitions<ResizeStep> = {
  NoteResize: {
    execute: ({ kube }, o, step) =>
      note(kube, o, step, {
        [annotations.resize]: JSON.stringify(step.open),
        ...(step.open.sentAt === undefined ? { [annotations.resizeRefusal]: null } : {}),
      }),
    words: ({ open }) => `notes on the Pod that a resize ${open.sentAt === undefined ? 'begins' : 'was sent'}`,
  },
  ResizePod: {
    execute: ({ kube }, o, step) => resize(kube, o, step).catch((error: unknown) => noteRefusal(kube, o, step, error)),
    words: ({ resources }) => `resizes the running Pod${pairs(amountsOf(resources))}`,
  },
  FinishResize: {
    execute: ({ kube }, o, step) =>
      note(kube, o, step, {
        [annotations.podHash]: step.podHash,
        [annotations.resources]: JSON.stringify(step.resources),
        [annotations.resize]: null,
        [annotations.resizeRefusal]: null,
        ...(step.resized === undefined ? {} : { [annotations.resized]: JSON.stringify(step.resized) }),
      }),
    words: () => 'notes on the Pod that it has the resources of the spec',
  },
};

/** Resizes the Pod by server-side apply: containers are a list, and a merge patch would need the whole list. */
function resize(kube: Kube, o: Observed, { member, uid, resources }: ResizePod): Promise<unknown> {
  const spec = { containers: [{ name: containerName, resources }] };
  return kube.apply(pods, { metadata: { ...at(o, member), uid }, spec }, 'resize');
}

/**
 * Records a refused resize on the Pod instead of failing, so that the next operator process knows it too. NotFound: the API server has no such
 * subresource. If the Pod is what is missing, the note fails too.
 */
function noteRefusal(kube: Kube, o: Observed, step: OnPod, error: unknown): Promise<unknown> {
  if (!(error instanceof KubeError) || !(isRefusal(error) || error.code === 'NotFound')) throw error;
  const message = error.message.replace(namesOfPod, '').replace(/\.$/, '').slice(0, 500);
  const refusal: ResizeRefusal = { generation: o.cluster.metadata?.generation ?? 0, at: o.now, message };
  return note(kube, o, step, { [annotations.resizeRefusal]: JSON.stringify(refusal) });
}

/** Matches the start of an API error that names the Pod. The status names the member already, and without it the cause has more room. */
const namesOfPod = /^apply Pod \S+: (\S+ "[^"]+" is (forbidden|invalid): )?/;

const note = (kube: Kube, o: Observed, { member, uid }: OnPod, notes: Readonly<Record<string, string | null>>) =>
  kube.patch(pods, at(o, member), { metadata: { uid, annotations: notes } });
