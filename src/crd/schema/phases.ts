// The phases of an EtcdCluster.
import type { EtcdCluster } from './etcdcluster.ts';

/** In this order: the first one that applies. */
export const phases = [
  'Deleting',
  'Paused',
  'Hibernated',
  'ActionNeeded',
  'Creating',
  'Degraded',
  'Updating',
  'Scaling',
  'Waiting',
  'Standby',
  'Healthy',
] as const;
export type Phase = (typeof phases)[number];

/** Of `status.standby`. Only a Switch leads beyond the first two. */
export type StandbyPhase = 'Copying' | 'Following' | 'Fencing' | 'TakingBack' | 'TakingOver' | 'TakenOver';

/** Whether the cluster is still a standby: it answers no linearizable read, and its data can be replaced at any time. */
export const isStandbyBeforeTakeover = ({ spec, status }: EtcdCluster): boolean =>
  spec.standby !== undefined && status?.standby?.phase !== 'TakenOver';
