// A snapshot task for the agent, the status of its member, and the object names that it uses in the store.
import { Readable } from 'node:stream';
import type { SnapshotTools } from '../../../src/agent/snapshot/take-snapshot.ts';
import type { SnapshotTask } from '../../../src/agent/protocol/task.ts';
import type { EtcdStatus } from '../../../src/etcd/etcd.ts';
import type { Store } from '../../../src/stores/store.ts';
import { databaseFile, snapshotChunks } from './databases.ts';

/** A sample task for the agent: take a snapshot of one member, and upload it to S3. */
export const task: SnapshotTask = {
  kind: 'Snapshot',
  snapshot: { namespace: 'prod', name: 'nightly', uid: '1a2b3c4d-5e6f-4a5b-8c7d-9e0f1a2b3c4d' },
  cluster: { namespace: 'prod', name: 'etcd', id: 'cafe' },
  member: { name: 'etcd-b', host: '10.0.0.2', serverName: 'etcd-b.peers', id: 'b' },
  destination: { type: 'S3', prefix: 'backups/eu', s3: { bucket: 'snapshots', pathStyle: false } },
  compression: 'Zstd',
  recipients: [],
  verify: 'Checksum',
  ignoreAlarms: false,
  startTime: '2026-12-18T03:00:00Z',
  earliestTime: '2026-12-18T03:00:00Z',
};

/** The name prefix of the sample snapshot's objects in the backup store. */
export const objectPrefix = 'backups/eu/prod/etcd/nightly_1a2b3c4d_';
/** The name of the sample snapshot's compressed database in the backup store. */
export const dataObjectName = `${objectPrefix}20261218T030000Z.db.zst`;
/** The name of the sample snapshot's manifest in the backup store. */
export const manifestObjectName = `${objectPrefix}20261218T030000Z.json`;

/** A sample etcd Status response of a healthy follower. */
export const followerStatus: EtcdStatus = {
  header: { clusterID: 0xcafen, memberID: 0xbn, revision: 240n, raftTerm: 2n },
  version: '3.6.16',
  leader: 0xan,
  isLearner: false,
  raftIndex: 300n,
  raftAppliedIndex: 300n,
  dbSize: 573_440n,
  dbSizeInUse: 500_000n,
  alarms: [],
};

/**
 * Builds the snapshot agent's dependencies for a test: this store, a fixed clock, and a fake healthy follower that
 * sends a real database.
 */
export const snapshotToolsWith = (store: Store): SnapshotTools => ({
  store,
  etcd: {
    status: async () => followerStatus,
    hashKV: async (_, revision) => ({ hash: 7, revision, compactRevision: 150n }),
  },
  openSnapshot: async () => ({
    revision: 243n,
    pieces: Readable.from(snapshotChunks(databaseFile('3.6'))),
    cancel: () => undefined,
  }),
  now: () => Date.parse('2026-12-18T03:04:05Z'),
  progress: () => undefined,
  stopping: new AbortController().signal,
  connectMs: 0,
  silenceMs: 60_000,
});
