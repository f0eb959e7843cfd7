// The Pod of a feeder, as the fake kubelet runs it.
import { labels } from '../../../src/crd/labels.ts';
import type { Pod } from '../../../src/kube/objects.ts';

/** Whether a Pod runs a feeder, the process that replicates a source etcd to a standby cluster. */
export const isFeederPod = ({ metadata }: Pod): boolean => metadata?.labels?.[labels.feeds] !== undefined;

/** The status that the fake kubelet reports for the running Pod of a standby's feeder. */
export function runningFeederStatus({ metadata }: Pod): Pod['status'] {
  const running = { startedAt: metadata?.creationTimestamp ?? '' };
  const agent = { name: 'agent', image: '', imageID: '', ready: false, restartCount: 0, state: { running } };
  return { phase: 'Running', podIP: `10.1.0.${metadata?.labels?.[labels.feeder] ?? ''}`, containerStatuses: [agent] };
}
