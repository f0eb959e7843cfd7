// The phases of an EtcdCluster.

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
