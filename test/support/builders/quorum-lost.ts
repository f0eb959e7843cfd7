// What tables about a lost quorum share.
import { rulesWithout } from '../../../src/controllers/cluster/plan.ts';
import { nameOf } from './observed.ts';

/** The rules that wait for a quorum. */
export const needsQuorum = rulesWithout(['quorum']);

/** The command for a cluster without these members. */
export const continueWith = (...givenUp: readonly string[]): string =>
  create(
    `"RecoverQuorum","clusterID":"c1"${givenUp.length === 0 ? '' : `,"givenUp":${JSON.stringify(givenUp.map(nameOf))}`}`,
  );

export const continueWithPVC = (survivor: string): string =>
  create(`"RecoverQuorum","clusterID":"c1","survivor":"${nameOf(survivor)}"`);

export const goBackTo = (snapshotName: string): string =>
  create(`"Restore","clusterID":"c1","restore":{"source":"Snapshot","snapshotName":"${snapshotName}"}`);

function create(task: string): string {
  const spec = `{"clusterName":"shop","type":${task}}`;
  const head = '"apiVersion":"etcdoperator.dev/v1alpha1","kind":"EtcdOperation","metadata":{"generateName":"shop-"}';
  return `echo '{${head},"spec":${spec}}' | kubectl -n prod create -f -`;
}
