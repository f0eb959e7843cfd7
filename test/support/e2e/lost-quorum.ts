// A cluster of three that has lost two volumes for good, and the operation that continues with the third one.
import type { QuorumLossStatus } from '../../../src/crd/schema/etcdcluster.ts';
import { applyCluster, waitForPlan, untilCluster, type ClusterSpecInput } from './etcdcluster.ts';
import { assertInvariant } from './failures.ts';
import { etcdOperations } from './kinds.ts';
import { memberPods } from './members.ts';
import type { ScenarioRun } from './scenario.ts';
import { loseClaim } from './volumes.ts';
import { until } from './wait.ts';

/** The one member whose data is left after a quorum loss, and the ID of the lost etcd cluster. */
export interface Survivor {
  /** The member that led. It has every write that was acknowledged. */
  readonly survivor: string;
  /** Of the etcd cluster that cannot come back. */
  readonly clusterID: string;
}

/**
 * Causes a permanent quorum loss: deletes the PVCs and Pods of both followers, and waits until the status reports the
 * leader as the survivor.
 */
export async function loseFollowers(run: ScenarioRun, name: string, spec: ClusterSpecInput): Promise<Survivor> {
  // Between two losses, the operator would prepare a new member for the first.
  await applyCluster(run, name, { ...spec, paused: true });
  const { status } = await waitForPlan(run, name, 'Paused');
  const { leader: survivor = '', clusterID = '' } = status ?? {};
  const victims = (await memberPods(run, name)).filter(({ metadata }) => metadata.name !== survivor);
  assertInvariant(victims.length === 2, `${survivor} does not lead two others`);
  await Promise.all(victims.map((pod) => loseClaim(run, pod)));
  await applyCluster(run, name, { ...spec, paused: false });
  await untilCluster(run, name, 'to say whose data is left', ({ status: now }) =>
    reportsSoleSurvivor(now?.quorumLoss, survivor)
      ? { is: true }
      : { seen: JSON.stringify(now?.quorumLoss ?? now?.plan) },
  );
  return { survivor, clusterID };
}

/** Whether the quorum loss status lists two lost members, and this survivor with its last raft index. */
const reportsSoleSurvivor = (loss: QuorumLossStatus | undefined, survivor: string): boolean =>
  loss?.lost.length === 2 && loss.survivors.some(({ name, lastIndex }) => name === survivor && lastIndex !== undefined);

/** Creates a RecoverQuorum operation. The returned `done` waits for its end. */
export async function requestQuorumRecovery(run: ScenarioRun, clusterName: string, clusterID: string) {
  const { api, namespace } = run;
  const name = `recover-${clusterID}`;
  const spec = { clusterName, type: 'RecoverQuorum', clusterID };
  const object: object = { metadata: { name, namespace }, spec };
  await api.create(etcdOperations, object);
  const done = () =>
    until(`the operation ${name} to end`, async () => {
      const { status } = await api.get(etcdOperations, { namespace, name });
      assertInvariant(status?.result !== 'Refused', status?.message ?? '');
      return status?.result === 'Succeeded' ? { is: true } : { seen: status?.message ?? 'no status yet' };
    });
  return { done };
}
