// The agents of RestoreKeys and ListChanges beside a real etcd and its recorder.
import { join } from 'node:path';
import type { ListChangesTask, RestoreKeysTask } from '../../../src/agent/protocol/keys-task.ts';
import { listKeyChanges } from '../../../src/agent/keys/list-changes.ts';
import { runRestoreKeys, type RestoreKeysTools } from '../../../src/agent/keys/restore-keys.ts';
import type { KeyChangesStatus, KeyRestoreOutcome } from '../../../src/crd/schema/keys.ts';
import { base64, gateway } from './gateway.ts';
import type { Recording } from './recording.ts';

/**
 * The dependencies of a RestoreKeys or ListChanges agent in a test: the recording's store and TLS identity, the clock,
 * and no progress output.
 */
export function keysTools(recording: Recording): RestoreKeysTools {
  const quiet = { progress: () => undefined, stopping: new AbortController().signal, now: Date.now };
  return { ...quiet, store: recording.store, identities: '', identity: () => recording.identity() };
}

/** The fields that RestoreKeys and ListChanges tasks share, set to read this recording's continuous backup. */
function historyTaskFields({ task: { cluster, earlierIDs, destination } }: Recording) {
  return { cluster, earlierIDs, destination, askedTime: new Date().toISOString(), delayMs: 0 };
}

/** A RestoreKeys task for this prefix, with `revision` as the recovery target. */
export const keysTask = (recording: Recording, prefix: string, revision: bigint): RestoreKeysTask => ({
  kind: 'RestoreKeys',
  ...historyTaskFields(recording),
  keys: { prefix },
  moment: { target: 'Revision', revision: String(revision) },
  overwrite: false,
  endpoints: recording.task.endpoints,
  shunned: [],
  quota: 2 ** 31,
  folder: join(recording.env.folder, 'scratch'),
});

/**
 * Runs a RestoreKeys task, as a preview unless it has a `previewRevision`, and returns its outcome. Throws if it fails.
 */
export async function compareKeys(recording: Recording, task: RestoreKeysTask, tools = {}): Promise<KeyRestoreOutcome> {
  const answer = await runRestoreKeys(task, { ...keysTools(recording), ...tools });
  if (!answer.ok || answer.outcome === undefined) throw new Error('no outcome');
  return answer.outcome;
}

/**
 * Runs the preview of a RestoreKeys task, and returns the task with the previewed revision set, ready to write the
 * keys.
 */
export const withPreviewRevision = async (recording: Recording, task: RestoreKeysTask): Promise<RestoreKeysTask> => ({
  ...task,
  previewRevision: (await compareKeys(recording, task)).comparedRevision,
});

/** Runs a ListChanges task once the continuous backup has all writes, and returns the key changes that it found. */
export async function changesOf(recording: Recording, asked: Partial<ListChangesTask>): Promise<KeyChangesStatus> {
  await recording.waitUntilStored();
  const task = { kind: 'ListChanges', ...historyTaskFields(recording), key: '', ...asked } as const;
  const answer = await listKeyChanges(task, keysTools(recording));
  if (!answer.ok || answer.changes === undefined) throw new Error('no changes');
  return answer.changes;
}

/** The base64 `key` and `range_end` that select an etcd key prefix. */
const rangeOf = (prefix: string) => ({ key: base64(prefix), range_end: base64(`${prefix}\u{10ffff}`) });

/** Deletes this key, and all that begin with it. Resolves to the revision. */
export const deletePrefix = async ({ first }: Recording, prefix: string, token = ''): Promise<bigint> =>
  BigInt((await gateway(first, 'kv/deleterange', rangeOf(prefix), token)).header.revision);

/** Reads the etcd keys with this prefix, and their values. */
export async function valuesOf({ first }: Recording, prefix: string, token = ''): Promise<Record<string, string>> {
  const { kvs = [] }: { kvs?: { key: string; value?: string }[] } = await gateway(
    first,
    'kv/range',
    rangeOf(prefix),
    token,
  );
  return Object.fromEntries(kvs.map(({ key, value = '' }) => [atob(key), atob(value)]));
}
