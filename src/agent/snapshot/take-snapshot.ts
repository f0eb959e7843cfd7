// Streams the database of one member into a store. The manifest is written last, and only the manifest makes it a snapshot.
import { rfc3339 } from '../../values/time.ts';
import type { Database } from '../formats/check-stream.ts';
import { afterEarlierAttempts } from './earlier-attempts.ts';
import { writeManifest, type Found } from '../formats/manifest.ts';
import { firstHash, matchingHash, readyMember, type MemberTools, type ReadyMember } from './member.ts';
import { namesOf } from '../protocol/names.ts';
import type { Answer, Manifest, SnapshotTask } from '../protocol/task.ts';
import { storeDatabase, verifyObject, type Stored, type TransferTools } from './transfer.ts';
import { mixedRecipients, shorten } from '../protocol/wanted.ts';

/** The dependencies of `takeSnapshot`. */
export interface Tools extends TransferTools, MemberTools {
  /** Milliseconds since the epoch. */
  readonly now: () => number;
}

export async function takeSnapshot(task: SnapshotTask, tools: Tools): Promise<Answer> {
  const { store, etcd, now } = tools;
  const names = namesOf(task);
  const earlier = await afterEarlierAttempts(task, store);
  if (earlier.finished !== undefined) return answerOf(earlier.finished, []);
  const member = await readyMember(tools, task);
  const first = await firstHash(etcd, member);
  const { database, object } = await storeDatabase(task, tools, member, names.data);
  const { warning, ...hash } = await matchingHash(etcd, member, first, database.contents);
  if (task.verify !== 'None') await verifyObject(object, tools);
  const manifest = { ...manifestOf(task, member, database, object), ...hash, completionTime: rfc3339(now()) };
  await writeManifest(names.manifest, manifest, store);
  return answerOf({ manifest, manifestName: names.manifest }, [earlier.warning, warning]);
}

function answerOf(found: Found, warnings: readonly (string | undefined)[]): Answer {
  const warning = [...warnings, mixedRecipients(found.manifest.object.recipients)]
    .filter((each) => each !== undefined)
    .join(' ');
  return { ok: true, ...found, ...(warning === '' ? {} : { warning }) };
}

function manifestOf(
  task: SnapshotTask,
  { status }: ReadyMember,
  { contents, size, sha256 }: Database,
  object: Stored,
): Omit<Manifest, 'completionTime' | 'hashKV'> {
  const { snapshot, cluster, member, startTime, compression, recipients, verify } = task;
  const { revision, compactRevision, storageVersion, contains } = contents;
  return {
    format: 1,
    snapshot: { name: snapshot.name, uid: snapshot.uid },
    cluster: { namespace: cluster.namespace, name: cluster.name, id: cluster.id },
    member: member.name,
    startTime,
    etcdVersion: status.version,
    ...(storageVersion === undefined ? {} : { storageVersion }),
    revision: String(revision),
    compactRevision: String(compactRevision),
    contains,
    database: { size, sha256 },
    object: { ...object, compression, recipients: recipients.map(shorten) },
    verified: verify === 'None' ? 'None' : 'Checksum',
  };
}
