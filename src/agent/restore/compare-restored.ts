// Compares a member that runs on restored data with the cluster that was saved: the hash of all keys must be the same.
// Danger avoided: everybody trusts a snapshot that cannot be restored, or that has other data.
import { once } from 'node:events';
import { request, type IncomingMessage } from 'node:http';
import { text } from 'node:stream/consumers';
import { StoreError } from '../../errors.ts';
import type { Store } from '../../stores/store.ts';
import { Failure, refusal } from '../failure.ts';
import { readManifest, writeManifest } from '../formats/manifest.ts';
import { latest } from '../snapshot/member.ts';
import { rejectedName } from '../protocol/names.ts';
import { onceStarted, type Patience } from './once-started.ts';
import type { Answer, CompareTask, Manifest } from '../protocol/task.ts';

export interface CompareTools extends Patience {
  readonly store: Store;
}

export async function compareRestored(task: CompareTask, tools: CompareTools): Promise<Answer> {
  const manifest = await readManifest(task.manifest, tools.store);
  const { hashKV } = manifest;
  if (hashKV === undefined) throw new Failure('SnapshotInterrupted', 'The snapshot has no hash to compare with.');
  const revision = manifest.revision === hashKV.compactRevision ? String(latest) : hashKV.revision;
  // The first answer counts, also if it is an error.
  const answer = await onceStarted(() => askHash(task.peerURL, revision), tools, manifest.database.size);
  if (hashIn(answer) === hashKV.hash) return { ok: true };
  await reject(tools.store, task.manifest, manifest);
  const found = hashIn(answer) ?? answer.trim();
  const message = `At revision ${hashKV.revision}, the restored data has the hash ${found} instead of ${hashKV.hash}.`;
  throw new Failure('VerificationFailed', message);
}

/** Gets the HashKV from the peer port. Etcd wants a GET with a body, which `fetch` does not allow. */
async function askHash(peerURL: string, revision: string): Promise<string> {
  const body = `{"revision":${revision}}`;
  const headers = { 'Content-Type': 'application/json', 'Content-Length': body.length };
  // Not Node's global agent: that one can lead to the proxy for the store.
  const asked = request(new URL('/members/hashkv', peerURL), { method: 'GET', headers, agent: false }).end(body);
  const [answer]: IncomingMessage[] = await once(asked, 'response');
  return answer === undefined ? '' : text(answer);
}

/** The hash in a response. Undefined if the member answers something else, for example that it does not have this revision. */
function hashIn(answer: string): number | undefined {
  try {
    return Object(JSON.parse(answer)).hash;
  } catch {
    // The caller puts the text of the answer into its failure.
    return undefined;
  }
}

/** Renames the manifest to its rejected name. The data stays for people. Another attempt has possibly written that name already. */
async function reject(store: Store, name: string, manifest: Manifest): Promise<void> {
  await writeManifest(rejectedName(name), manifest, store).catch((error: unknown) => {
    if (!(error instanceof StoreError) || error.code !== 'Exists') throw error;
  });
  // The rejected name is enough: see `manifestsNewestFirst`.
  await store.delete(name).catch(refusal);
}
