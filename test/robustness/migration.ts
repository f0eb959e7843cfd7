// A live migration to a second EtcdCluster, as docs/migration-sources.md describes it. Other steps go on meanwhile.
import { setTimeout as sleep } from 'node:timers/promises';
import type { EtcdCluster } from '../../src/crd/schema/etcdcluster.ts';
import { conditionOf, deleteCluster, getCluster, isSettled } from '../support/e2e/etcdcluster.ts';
import { etcdClusters, etcdOperations } from '../support/e2e/kinds.ts';
import { until } from '../support/e2e/wait.ts';
import { phaseOf, standbyName } from '../support/move-in/steps.ts';
import type { Step } from './schedule.ts';
import {
  createOperation,
  currentCluster,
  firstName,
  patchSpec,
  revertSpec,
  sharedTLS,
  type Subject,
} from './subject.ts';

/** A source under faults may never get ready. The user then gives up, which must leave it as it was. */
const patienceSeconds = 240;

/** Only one migration can succeed in a run: the creation of a second standby fails. */
export async function migrate(subject: Subject, step: Step): Promise<void> {
  const standby: object = {
    metadata: { name: standbyName, namespace: subject.namespace },
    spec: standbySpec(await currentCluster(subject)),
  };
  await subject.api.create(etcdClusters, standby);
  const isReady = await prepare(subject).catch((error: unknown) => subject.logProgress(String(error)));
  if (isReady === true && (await cutOver(subject, step))) {
    subject.name = standbyName;
    await revertSpec(subject, () => ({ standby: null, size: subject.size }));
  } else {
    // Retried while the API server is stopped: a standby that stays would count as a leftover of the operator.
    await until('the standby to be deleted', async () => ({ is: await deleteCluster(subject, standbyName) }));
    await revertSpec(subject, () => ({ paused: false }));
  }
}

/** Has no deadline, because the migration has its own. */
export async function waitForCutover(subject: Subject): Promise<void> {
  const look = async () => {
    const isMigrating = [...subject.running].some((step) => step.do === 'migrate');
    return isMigrating && (await getCluster(subject, standbyName)).status?.switch === undefined
      ? { seen: 'none' }
      : { is: true };
  };
  await until('a cutover', look, Infinity);
}

function standbySpec({ spec: { version, storage, auth, backup }, status }: EtcdCluster): object {
  const endpoints = {
    urls: [status?.endpoint],
    tlsSecret: `${firstName}-operator-tls`,
    ...(auth?.enabled === true && { username: 'root', passwordSecret: auth.rootPasswordSecret }),
  };
  return {
    size: 3,
    version,
    storage,
    auth,
    // An earlier standby that was given up has left its PVCs.
    bootstrap: { retainedClaims: 'Ignore' },
    // Without a clock skew that the source may have just now.
    backup: { ...backup, agent: undefined },
    tls: sharedTLS,
    standby: { endpoints, services: [`${firstName}-client`] },
  };
}

function untilStandby(subject: Subject, what: string, holds: (standby: EtcdCluster) => boolean, seconds?: number) {
  const look = async () => {
    const standby = await getCluster(subject, standbyName);
    return holds(standby) ? { is: standby } : { seen: conditionOf(standby, 'ReadyToSwitch')?.message ?? '' };
  };
  return until(`the standby ${what}`, look, seconds);
}

async function prepare(subject: Subject): Promise<true> {
  await untilStandby(subject, 'to follow', (standby) => phaseOf(standby) === 'Following', patienceSeconds);
  // A source that is paused in the middle of a change would stay so.
  const isSourceSettled = async () => (isSettled(await currentCluster(subject)) ? { is: true } : { seen: 'a change' });
  await until('the source to settle', isSourceSettled, patienceSeconds);
  await patchSpec(subject, { paused: true });
  await untilStandby(
    subject,
    'to be ready',
    (standby) => conditionOf(standby, 'ReadyToSwitch')?.status === 'True',
    patienceSeconds,
  );
  return true;
}

/** Resolves to whether the standby has taken over. */
async function cutOver(subject: Subject, { at, pick, afterwards }: Step): Promise<boolean> {
  const { clusterID } = (await getCluster(subject, standbyName)).status ?? {};
  const name = `switch-${at}`;
  const request = () =>
    until(`the name ${name}`, async () => ({
      is: await createOperation(subject, name, { clusterName: standbyName, type: 'Switch', clusterID }),
    }));
  await request();
  if (afterwards !== undefined) {
    // A cutover takes about two seconds.
    await sleep(pick * 2000);
    await subject.api.delete(etcdOperations, { namespace: subject.namespace, name });
    await request();
  }
  if (!(await waitForResult(subject, name))) return false;
  const hasEnded = ({ status }: EtcdCluster) =>
    status?.switch === undefined || status.switch.completionTime !== undefined;
  return phaseOf(await untilStandby(subject, 'to end its cutover', hasEnded)) === 'TakenOver';
}

/** Resolves to true when the Switch has ended, and to false if the standby was given up before. */
function waitForResult(subject: Subject, name: string): Promise<boolean> {
  return until(`the end of ${name}`, async () => {
    const { status } = await subject.api.get(etcdOperations, { namespace: subject.namespace, name });
    if (status?.completionTime !== undefined) return { is: true };
    return (await handleStalledRollback(subject)) ? { is: false } : { seen: status?.message ?? '' };
  });
}

/**
 * Follows the manual if a rollback stalls: unpauses the source, and gives the standby up once the source is restored.
 * Resolves to whether it did the latter.
 */
async function handleStalledRollback(subject: Subject): Promise<boolean> {
  const { plan, standby } = (await getCluster(subject, standbyName)).status ?? {};
  if (plan?.kind !== 'Stalled' || plan.reason !== 'TakingBack') return false;
  const source = await currentCluster(subject);
  if (source.spec.paused) await patchSpec(subject, { paused: false });
  if ([undefined, standby?.sourceClusterID].includes(source.status?.clusterID)) return false;
  const place = { namespace: subject.namespace, name: standbyName };
  await subject.api.delete(etcdClusters, place);
  await subject.api.patch(etcdClusters, place, { metadata: { finalizers: [] } });
  return true;
}
