// Which objects the watches report. Lists select by the name of the cluster, and so can find more. Pure.
import { labels } from '../../../crd/labels.ts';
import { hasLabels } from '../../../kube/objects.ts';
import { allPodsOf, type LabelledObjects } from './kube.ts';

/** The selector of the watches for the objects of all clusters. */
export const watchedLabels = { [labels.managedBy]: 'etcd-operator' };

/** Whether a watch would report a change of each listed object. A policy can override the label that they select by. */
export function areWatched(reads: LabelledObjects): boolean {
  const { claims, configMaps, services, budget } = reads;
  return [...allPodsOf(reads), ...claims, ...configMaps, ...services, ...(budget === undefined ? [] : [budget])]
    .filter(({ metadata }) => metadata?.labels?.[labels.cluster] !== undefined)
    .every((object) => hasLabels(object, watchedLabels));
}
