// A store on a ReadWriteOnce volume can be mounted on one node only, and a recorder has it mounted all the time. Pure.
// Danger avoided: a snapshot, a deletion or a restore waits on another node for a volume that never comes.
import { labels } from '../../crd/labels.ts';
import type { Pod } from '../../kube/objects.ts';
import { hash } from '../../values/hash.ts';

/** The name of the PVC that is the Pod's store. Undefined if the Pod uses another kind of store, or none. */
export const storeClaimOf = ({ spec }: Pod): string | undefined =>
  spec?.volumes?.find(({ name }) => name === 'store')?.persistentVolumeClaim?.claimName;

/** The labels of all Pods that must share a node for this PVC. Hashed, because its name can be too long for a label. */
export const colocationLabels = (claim: string): Record<string, string> => ({ [labels.storeVolume]: hash(claim) });

/**
 * Adds an affinity to the other Pods of this PVC. The Pod matches its own term, so it gets the node of the others, or
 * any node if none runs.
 */
export function withColocationAffinity(pod: Pod, claim: string): Pod {
  const { metadata, spec = { containers: [] } } = pod;
  const { podAffinity = {} } = spec.affinity ?? {};
  const term = { labelSelector: { matchLabels: colocationLabels(claim) }, topologyKey: 'kubernetes.io/hostname' };
  const terms = [...(podAffinity.requiredDuringSchedulingIgnoredDuringExecution ?? []), term];
  return {
    ...pod,
    metadata: { ...metadata, labels: { ...metadata?.labels, ...colocationLabels(claim) } },
    spec: {
      ...spec,
      affinity: {
        ...spec.affinity,
        podAffinity: { ...podAffinity, requiredDuringSchedulingIgnoredDuringExecution: terms },
      },
    },
  };
}
