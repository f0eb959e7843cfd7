// The rows of the benchmark `starts`: operations on three members with little data.
import type { Restore } from '../../../src/crd/schema/restore.ts';
import {
  applyCluster,
  conditionOf,
  getCluster,
  untilCluster,
  waitUntilSettled,
  type ClusterSpecInput,
} from '../../../test/support/e2e/etcdcluster.ts';
import { pointInTime, requestRestore, waitUntilRecorded } from '../../../test/support/e2e/histories.ts';
import { loseFollowers, requestQuorumRecovery } from '../../../test/support/e2e/lost-quorum.ts';
import type { ScenarioRun } from '../../../test/support/e2e/scenario.ts';
import {
  createBackupClaim,
  createSnapshot,
  volumeDestination as destination,
  waitForSnapshot,
} from '../../../test/support/e2e/snapshots.ts';
import { startWriter, type Writer } from '../../../test/support/e2e/writer.ts';
import { clusterName } from '../manifests.ts';
import type { StartsRow } from '../options.ts';
import { untilVoters } from './watch.ts';

/** An operation that is ready to be requested. */
export interface Prepared {
  readonly request: () => Promise<unknown>;
  /** The waits for the states that follow the request, in their order, by the name of the state. */
  readonly ends: Readonly<Record<string, () => Promise<unknown>>>;
  /** Writes through an operation in place. */
  readonly writer?: Writer;
}

export interface Operation {
  readonly title: string;
  readonly prepare: (run: ScenarioRun) => Promise<Prepared>;
  /** Its Pods start at once, so that its outage can be compared. */
  readonly hasQuickStarts?: true;
  /** It restores older data while the old members serve. That discards writes, and needs no Pod start in the outage. */
  readonly goesBack?: true;
}

/** Many clusters must fit on nodes with two cores. */
const resources = { requests: { cpu: '5m', memory: '128Mi' } };
const plain: ClusterSpecInput = { size: 3, resources };
const recorded: ClusterSpecInput = { ...plain, backup: { destination, history: {}, agent: { resources } } };
const fromSnapshot = { source: 'Snapshot', snapshotName: 'first' } as const;

const toSnapshot = { title: 'restore in place to a snapshot', prepare: restoreToSnapshot, goesBack: true } as const;
const toTime = { title: 'restore in place to a time', prepare: restoreToTime, goesBack: true } as const;
const toRevision = { title: 'restore in place to a revision', prepare: restoreToRevision, goesBack: true } as const;
const withQuickStarts = (operation: Operation): Operation => ({
  ...operation,
  title: `${operation.title}, with quick starts`,
  hasQuickStarts: true,
});

export const operations: Readonly<Record<StartsRow, Operation>> = {
  create: { title: 'creation', prepare: async (run) => creation(run, clusterName, plain) },
  backup: { title: 'creation with continuous backup', prepare: createWithBackup },
  bootstrap: { title: 'new cluster from a snapshot', prepare: createFromSnapshot },
  snapshot: toSnapshot,
  'snapshot-quick': withQuickStarts(toSnapshot),
  time: toTime,
  'time-quick': withQuickStarts(toTime),
  revision: toRevision,
  'revision-quick': withQuickStarts(toRevision),
  newest: { title: 'restore in place to `Newest`', prepare: restoreToNewest },
  quorum: { title: 'quorum recovery', prepare: recoverQuorum },
  'restore-test': { title: 'snapshot with a restore test', prepare: testSnapshot },
};

const creation = (run: ScenarioRun, name: string, spec: ClusterSpecInput): Prepared => ({
  request: () => applyCluster(run, name, spec),
  ends: { 'three voters': () => untilVoters(run, name) },
});

async function createWithBackup(run: ScenarioRun): Promise<Prepared> {
  await createBackupClaim(run);
  return { ...creation(run, clusterName, recorded), ends: { '`BackedUp`': () => untilBackedUp(run) } };
}

async function createFromSnapshot(run: ScenarioRun): Promise<Prepared> {
  await setUpWithSnapshot(run, { ...plain, size: 1 });
  return creation(run, 'restored', { ...plain, bootstrap: { restore: fromSnapshot } });
}

async function testSnapshot(run: ScenarioRun): Promise<Prepared> {
  await setUp(run, plain);
  return {
    request: () => createSnapshot(run, 'tested', { verify: 'Restore' }),
    ends: { 'it has succeeded': () => waitForSnapshot(run, 'tested') },
  };
}

async function restoreToSnapshot(run: ScenarioRun): Promise<Prepared> {
  await setUpWithSnapshot(run, plain);
  return restoreInPlace(run, fromSnapshot, await startClients(run));
}

async function restoreToTime(run: ScenarioRun): Promise<Prepared> {
  const { writer, time } = await setUpWithHistory(run);
  return restoreInPlace(run, pointInTime(run, time), writer);
}

async function restoreToRevision(run: ScenarioRun): Promise<Prepared> {
  const { writer, revision } = await setUpWithHistory(run);
  const restore = await restoreInPlace(run, { ...fromHistory(run), target: 'Revision', revision }, writer);
  return { ...restore, ends: { ...restore.ends, '`BackedUp`': () => untilBackedUp(run) } };
}

async function restoreToNewest(run: ScenarioRun): Promise<Prepared> {
  const { writer } = await setUpWithHistory(run);
  return restoreInPlace(run, { ...fromHistory(run), target: 'Newest' }, writer);
}

async function recoverQuorum(run: ScenarioRun): Promise<Prepared> {
  await setUp(run, plain);
  const writer = await startClients(run);
  const { clusterID } = await loseFollowers(run, clusterName, plain);
  return {
    request: () => requestQuorumRecovery(run, clusterName, clusterID),
    ends: { 'three voters': () => untilVoters(run, clusterName, clusterID) },
    writer,
  };
}

async function restoreInPlace(run: ScenarioRun, restore: Restore, writer: Writer): Promise<Prepared> {
  const { clusterID } = (await getCluster(run, clusterName)).status ?? {};
  return {
    request: () => requestRestore(run, restore),
    ends: { 'three voters': () => untilVoters(run, clusterName, clusterID) },
    writer,
  };
}

async function setUp(run: ScenarioRun, spec: ClusterSpecInput): Promise<void> {
  await createBackupClaim(run);
  await applyCluster(run, clusterName, spec);
  await waitUntilSettled(run, clusterName);
}

async function setUpWithSnapshot(run: ScenarioRun, spec: ClusterSpecInput): Promise<void> {
  await setUp(run, spec);
  await createSnapshot(run, fromSnapshot.snapshotName);
  await waitForSnapshot(run, fromSnapshot.snapshotName);
}

/** Resolves to the clients, and to a time and a revision that the continuous backup can restore. */
async function setUpWithHistory(run: ScenarioRun) {
  await setUp(run, recorded);
  await untilBackedUp(run);
  const writer = await startClients(run);
  const { time = 0, revision = 0 } = (await writer.acknowledged()).at(-1) ?? {};
  await waitUntilRecorded(run);
  return { writer, time, revision };
}

const startClients = (run: ScenarioRun): Promise<Writer> => startWriter(run, clusterName, { rate: 10 });

const fromHistory = ({ namespace }: ScenarioRun) =>
  ({ source: 'Location', location: { destination, cluster: { namespace, name: clusterName } } }) as const;

const untilBackedUp = (run: ScenarioRun): Promise<boolean> =>
  untilCluster(run, clusterName, 'to be BackedUp', (cluster) => {
    const { status, message = 'no condition yet' } = conditionOf(cluster, 'BackedUp') ?? {};
    return status === 'True' ? { is: true } : { seen: message };
  });
