// Finds the data of an EtcdSnapshot that came back without its status.
// Danger avoided: the EtcdSnapshot gets the data of another one with the same name. So the agent never chooses between two.
import { StoreError } from '../../errors.ts';
import type { Store } from '../../stores/store.ts';
import { listedShortly } from '../../values/sentence.ts';
import { Failure, refusal } from '../failure.ts';
import { named } from './find-snapshot.ts';
import { tryManifest } from '../formats/manifest.ts';
import { folderOf, manifestsIn, ownNames, rejectedName, startIn } from '../protocol/names.ts';
import type { Answer, FindTask } from '../protocol/task.ts';

export async function findAgain(task: FindTask, store: Store): Promise<Answer> {
  const manifestName = await theOnly(task, store).catch((error: unknown) => withoutList(task, store, refusal(error)));
  return { ok: true, ...(await named(manifestName, store)) };
}

/** The name of the one manifest that fits the task. Throws if there is none, or if several snapshots fit. */
async function theOnly(task: FindTask, store: Store): Promise<string> {
  const start = startOfNames(task);
  const here = await manifestsUnder(start, store);
  const all = here.length === 0 && task.snapshot.uid === undefined ? await inOtherNamespaces(task, store) : here;
  // Of the attempts of one EtcdSnapshot, the last one counts.
  const candidates = [...new Map(all.toReversed().map((name) => [ownNames(name), name])).values()];
  const [only, ...others] = candidates;
  if (only === undefined) throw notFound(task);
  if (others.length === 0) return only;
  throw new Failure('SnapshotUnclear', `The store has several snapshots with this name: ${listedShortly(candidates)}.`);
}

/** The fallback for credentials that can only write and read: the manifest that the task names, unless it was rejected. */
async function withoutList(task: FindTask, store: Store, refused: StoreError): Promise<string> {
  if (task.manifest === undefined) throw refused;
  const rejected = await tryManifest(rejectedName(task.manifest), store);
  if (rejected instanceof StoreError && rejected.code !== 'Refused') throw rejected;
  const isMissing = rejected instanceof Failure && rejected.reason === 'SnapshotNotFound';
  // Without the right to list, S3 and Google refuse an object that does not exist.
  if (isMissing || rejected instanceof StoreError) return task.manifest;
  throw notFound(task);
}

const notFound = (task: FindTask): Failure =>
  new Failure('SnapshotNotFound', `The store has no good snapshot whose name begins with ${startOfNames(task)}.`);

function startOfNames({ destination, cluster, snapshot: { name, uid }, manifest = '' }: FindTask): string {
  const id = uid === undefined ? '' : `${uid.slice(0, 8)}_`;
  return ownNames(manifest) ?? `${folderOf(destination, cluster)}${name}_${id}`;
}

/** Searches other namespaces, but only if this one is new to the store. Otherwise the data was here, and another namespace has that of another cluster. */
async function inOtherNamespaces(task: FindTask, store: Store): Promise<readonly string[]> {
  const { destination, cluster, snapshot, backTime } = task;
  const own = await manifestsUnder(folderOf(destination, cluster), store);
  if (own.some((name) => startIn(name) < backTime.replaceAll(/[-:]/g, ''))) return [];
  const root = destination.prefix === undefined ? '' : `${destination.prefix}/`;
  // A key can be limited to the folder of its namespace.
  const all = await manifestsUnder(root, store).catch(refusal);
  return (all instanceof StoreError ? [] : all).filter((name) => {
    const [, of, file = ''] = name.slice(root.length).split('/');
    return of === cluster.name && file.startsWith(`${snapshot.name}_`);
  });
}

const manifestsUnder = async (prefix: string, store: Store): Promise<readonly string[]> =>
  manifestsIn((await store.list(prefix)).map(({ name }) => name));
