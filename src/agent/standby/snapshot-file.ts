// A snapshot of a member, of the source or of the standby, as a file of the feeder. Only a snapshot has the hashes of passwords.
import { randomUUID } from 'node:crypto';
import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Call } from '../../etcd/call.ts';
import type { Connection } from '../../etcd/connection.ts';
import { Maintenance } from '../../etcd/gen/rpc_pb.ts';
import { blobsOf } from '../../etcd/snapshot.ts';
import { serverStream } from '../../etcd/wire.ts';
import { CheckedStream, type Database } from '../formats/check-stream.ts';
import { storedIn, type StoredHoldings } from '../history/holdings.ts';
import { withRoom } from '../formats/restored-volume.ts';
import { withinTime } from '../silence.ts';
import { joinPieces } from '../snapshot/transfer.ts';

export interface Giver {
  readonly connection: Connection;
  call(): Call;
}

export interface SnapshotFile extends AsyncDisposable {
  readonly path: string;
  readonly database: Database;
  readonly holdings: StoredHoldings;
}

export interface Saving {
  readonly folder: string;
  /** The snapshot must contain it. */
  readonly revision: bigint;
  readonly signal?: AbortSignal;
  /** Gets a function that tells the progress, between 0 and 1. */
  readonly began?: (progress: () => number) => void;
}

const silenceMs = 30_000;

/** Streams a member's snapshot into a file, which is deleted on disposal. Call it right after another call, which has logged in. */
export async function saveSnapshot(from: Giver, { folder, revision, signal, began }: Saving): Promise<SnapshotFile> {
  const path = join(folder, `snapshot-${randomUUID()}`);
  const remove = () => rm(path, { force: true });
  const stream = serverStream(from.connection.client, Maintenance.method.snapshot, {}, from.call().streamMetadata());
  const silent = () => new Error(`the snapshot has stood still for ${silenceMs / 1000} s`);
  const checked = new CheckedStream(joinPieces(withinTime(blobsOf(stream), silenceMs, silent)), revision);
  began?.(() => checked.progress);
  try {
    await withRoom(writeFile(path, checked, { flag: 'wx', mode: 0o600, signal }), 'the snapshot');
    return { path, database: checked.database(), holdings: await storedIn(path), [Symbol.asyncDispose]: remove };
  } catch (error) {
    await remove();
    throw error;
  } finally {
    stream.cancel();
  }
}
