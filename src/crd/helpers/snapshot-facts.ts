// What controllers and the plugin both read from an EtcdSnapshot. Pure.
import { parseTimeMs } from '../../values/time.ts';
import type { EtcdSnapshot } from '../schema/etcdsnapshot.ts';

/** When the snapshot began, in milliseconds since the epoch. It has all writes from before this time. */
export const snapshotTakenAt = ({ metadata, status }: EtcdSnapshot): number =>
  parseTimeMs(status?.startTime ?? metadata?.creationTimestamp ?? '');

/** Whether the verification failed: a restore had other data than the cluster. */
export const hasFailedVerification = ({ status }: EtcdSnapshot): boolean =>
  status?.conditions?.some(({ type, reason }) => type === 'Ready' && reason === 'VerificationFailed') === true;
