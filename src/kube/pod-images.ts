// Admission can change the images of a Pod in any patch, also in one of a label. The kubelet then restarts these
// containers, whatever the disruption budget allows. The subresources `status` and `resize` cannot change an image.
import type { Kube, Name, Patch } from './kube.ts';
import { podKind, type Pod } from './objects.ts';

/** The image of each container, by its name. */
export type PodImages = Readonly<Record<string, string>>;

export const imagesOf = ({ spec }: Pod): PodImages =>
  Object.fromEntries(
    [...(spec?.initContainers ?? []), ...(spec?.containers ?? [])].map((c) => [c.name, c.image ?? '']),
  );

/** Sends the patch as a dry run. Resolves to the first container that would get another image than in `images`. */
export async function containerRestartedBy(
  kube: Kube,
  at: Name,
  patch: Patch,
  images: PodImages,
): Promise<string | undefined> {
  const after = imagesOf(await kube.patch(podKind, at, { ...patch, dryRun: true }));
  return Object.keys(after).find((name) => after[name] !== images[name]);
}
