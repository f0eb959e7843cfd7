// A store on a ReadWriteOnce volume can be mounted on one node only, and a recorder has it mounted all the time. Pure.
// Danger avoided: a snapshot, a deletion or a restore waits on another node for a volume that never comes.
import { labels } from '../../crd/labels.ts';
import type { Pod } from '../../kube/objects.ts';
import { hash } from '../../values/hash.ts';

/** Undefined if the Pod uses another kind of store, or none. */
export const storeClaimOf = ({ spec }: Pod): string | undefined =>
  spec?.volumes?.find(({ name }) => name === 'store')?.persistentVolumeClaim?.claimName;

/** Of all Pods that must share a node for this PVC. Its name can be too long for a label. */
export const sharingLabels = (claim: string): Record<string, string> => ({ [labels.storeVolume]: hash(claim) });

/** The Pod matches its own term. So the scheduler gives it the node of the others, and any node if no other one runs. */
export function besideOthers(pod: Pod, claim: string): Pod {
  const { metadata, spec = { containers: [] } } = pod;
  const { podAffinity = {} } = spec.affinity ?? {};
  const term = { labelSelector: { matchLabels: sharingLabels(claim) }, topologyKey: 'kubernetes.io/hostname' };
  const terms = [...(podAffinity.requiredDuringSchedulingIgnoredDuringExecution ?? []), term];
  return {
    ...pod,
    metadata: { ...metadata, labels: { ...metadata?.labels, ...sharingLabels(claim) } },
    spec: {
      ...spec,
      affinity: {
        ...spec.affinity,
        podAffinity: { ...podAffinity, requiredDuringSchedulingIgnoredDuringExecution: terms },
      },
    },
  };
}
