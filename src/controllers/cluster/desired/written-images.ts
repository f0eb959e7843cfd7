// The images of a Pod as the operator wrote them. Webhooks of others replace images when a Pod is created, for example by those of a mirror. So
// the operator never compares the images in a live Pod with the spec.
import type { V1Container } from '@kubernetes/client-node';
import { annotations } from '../../../crd/labels.ts';
import type { Pod, Raw } from '../../../kube/objects.ts';

export const imagesNote = (containers: readonly Raw<V1Container>[]): Record<string, string> => ({
  [annotations.images]: containers.map(({ name, image = '' }) => `${name}=${image}`).join(','),
});

/** Undefined for containers that others added, and in Pods of older operators. */
export function writtenImage({ metadata }: Pod, container: string): string | undefined {
  const entries = metadata?.annotations?.[annotations.images]?.split(',') ?? [];
  return entries.find((entry) => entry.startsWith(`${container}=`))?.slice(container.length + 1);
}

/** The init containers too, in the order in which they run. */
export const containersOf = ({ spec }: Pod): readonly Raw<V1Container>[] => [
  ...(spec?.initContainers ?? []),
  ...(spec?.containers ?? []),
];

export const hasReplacedImage = (pod: Pod): boolean =>
  containersOf(pod).some(({ name, image }) => ![image, undefined].includes(writtenImage(pod, name)));
