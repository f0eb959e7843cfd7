// The status for an operator that runs on the CRD of an earlier release. Pure.
// Danger avoided: the API server refuses each status, and so the operator repairs nothing.
import type { EtcdClusterStatus } from '../../../crd/schema/status.ts';

/** The status without the fields that the CRD of 0.3.0 lacks. Tried first: other fields cannot be observed again. */
export function withoutNewestFields(status: EtcdClusterStatus): EtcdClusterStatus {
  const older = structuredClone(status);
  deleteFields(older.members ?? [], 'heldBackBy');
  deleteFields([older.tls], 'previousPeerMode', 'previousClientMode');
  deleteFields([older], 'certificateRenewalDeadline', 'deferredSpecHash', 'recordedStorage', 'revocation');
  return older;
}

/**
 * The status without the fields that any older CRD lacks. The operator then decides as it does with a status of that
 * release.
 */
export function withoutNewerFields(status: EtcdClusterStatus): EtcdClusterStatus {
  const older = withoutNewestFields(status);
  const { plan, bootstrap, restore, recoveries = [], quorumLoss } = older;
  quorumLoss?.lost.push(...(quorumLoss.damaged ?? []).map(({ name }) => name));
  deleteFields([quorumLoss], 'damaged');
  deleteFields(quorumLoss?.survivors ?? [], 'unwritable');
  deleteFields([older], 'externalEndpoints', 'nodePort', 'grownSize', 'networkPolicy');
  deleteFields([older], 'highestRaftIndex', 'highestRevision', 'revisionFromClock', 'originalUID');
  deleteFields([older], 'nodeFailuresTolerated', 'zoneFailuresTolerated', 'rebalance');
  deleteFields(older.members ?? [], 'degraded', 'zone');
  deleteFields([older.rollout], 'hop');
  deleteFields([older.standby], 'leaderCheck');
  deleteFields([older.switch], 'services', 'operationUID');
  deleteFields([older.backup], 'newerVersions');
  deleteFields([restore], 'operationUID');
  deleteFields(recoveries, 'operationUID', 'possiblyIncomplete');
  deleteFields([bootstrap, restore?.bootstrap], 'noBackupIn', 'minSurvivors');
  deleteFields([plan, ...(plan?.also ?? [])], 'progress');
  return older;
}

function deleteFields<T extends object>(objects: readonly (T | undefined)[], ...fields: readonly (keyof T)[]): void {
  for (const object of objects) for (const field of fields) Reflect.deleteProperty(object ?? {}, field);
}
