// What tables about a lost quorum share.
import { rulesBlockedBy } from '../../../src/controllers/cluster/plan.ts';
import { nameOf } from './observed.ts';

/** The rules that wait for a quorum. */
export const rulesNeedingQuorum = rulesBlockedBy(['quorum']);

/** The command for a cluster without these members. */
export const recoverQuorumCommand = (...givenUp: readonly string[]): string =>
  createOperationCommand(
    `"RecoverQuorum","clusterID":"c1"${givenUp.length === 0 ? '' : `,"givenUp":${JSON.stringify(givenUp.map(nameOf))}`}`,
  );

export const recoverFromPVCCommand = (survivor: string): string =>
  createOperationCommand(`"RecoverQuorum","clusterID":"c1","survivor":"${nameOf(survivor)}"`);

export const restoreCommand = (snapshotName: string): string =>
  createOperationCommand(`"Restore","clusterID":"c1","restore":{"source":"Snapshot","snapshotName":"${snapshotName}"}`);

function createOperationCommand(task: string): string {
  const spec = `{"clusterName":"shop","type":${task}}`;
  const head = '"apiVersion":"etcdoperator.dev/v1alpha1","kind":"EtcdOperation","metadata":{"generateName":"shop-"}';
  return `echo '{${head},"spec":${spec}}' | kubectl -n prod create -f -`;
}
