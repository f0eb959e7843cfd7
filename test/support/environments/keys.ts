// The agents of RestoreKeys and ListChanges beside a real etcd and its recorder.
import { join } from 'node:path';
import type { ListChangesTask, RestoreKeysTask } from '../../../src/agent/protocol/keys-task.ts';
import { listKeyChanges } from '../../../src/agent/keys/list-changes.ts';
import { SourceCluster } from '../../../src/agent/history/follow/source.ts';
import { HistoricalKeyStore } from '../../../src/agent/keys/historical-keys.ts';
import { bytesTag } from '../../../src/etcd/byte-writer.ts';
import { fromHex } from '../../../src/etcd/endpoint.ts';
import {
  KeyRestorer,
  loadSelectedKeys,
  runRestoreKeys,
  type RestoreKeysTools,
} from '../../../src/agent/keys/restore-keys.ts';
import type { KubernetesNamespace } from '../../../src/crd/helpers/kubernetes-keys.ts';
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

/** A RestoreKeys task for a Kubernetes namespace, with the default recovery target. The store has all writes so far. */
export async function namespaceTask(recording: Recording, keys: KubernetesNamespace): Promise<RestoreKeysTask> {
  await recording.waitUntilStored();
  const { moment: _, ...task } = keysTask(recording, '', 0n);
  return { ...task, keys };
}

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

/**
 * `meanwhile` runs between each read of the agent and its write. Only the transaction of a write begins with a
 * comparison.
 */
export async function disturbed(recording: Recording, task: RestoreKeysTask, meanwhile: () => Promise<unknown>) {
  const tools = keysTools(recording);
  using old = new HistoricalKeyStore(':memory:');
  const loaded = await loadSelectedKeys(task, old, tools);
  using line = await new SourceCluster({
    ...task,
    ...tools,
    shunned: [],
    clusterID: fromHex(task.cluster.id),
  }).connect();
  const send = line.sendRaw.bind(line);
  line.sendRaw = async (method, message, limits) => {
    if (method === 'KV/Txn' && message[0] === bytesTag(1)) await meanwhile();
    return send(method, message, limits);
  };
  return await new KeyRestorer({ task, tools, old, ...loaded, connection: line }).run();
}

/** Runs a ListChanges task once the continuous backup has all writes, and returns the key changes that it found. */
export async function changesOf(recording: Recording, asked: Partial<ListChangesTask>): Promise<KeyChangesStatus> {
  await recording.waitUntilStored();
  const task = { kind: 'ListChanges', ...historyTaskFields(recording), ...asked } as const;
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
