// Downloads a database that another tool has stored: a snapshot, or the file member/snap/db of a data directory. No manifest says what it is.
// Danger avoided: a cluster starts with a part of a file, or etcd's tool panics where a sentence would help.
import { open, stat, writeFile } from 'node:fs/promises';
import { createGunzip } from 'node:zlib';
import { StoreError } from '../../errors.ts';
import { restorePaths } from '../../etcd/restore.ts';
import { bytes } from '../../values/quantity.ts';
import { withoutUndefined } from '../../values/without-undefined.ts';
import { contentsOf } from '../formats/database-contents.ts';
import { decompress, emptyFolder, type FetchTools } from './download.ts';
import { Failure, storeError, wordsOf } from '../failure.ts';
import { noData, refuseUnfit, whyRefused } from './find-snapshot.ts';
import type { Reached } from '../protocol/replay-task.ts';
import { noteSource, withRoom } from '../formats/restored-volume.ts';
import { databaseSize, digestOf, digestSize, seal } from '../formats/sealed-file.ts';
import type { Answer, FetchTask } from '../protocol/task.ts';
import { readObject } from '../snapshot/transfer.ts';

export async function fetchFile(task: FetchTask, file: string, tools: FetchTools): Promise<Answer> {
  const name = nameOf(task, file);
  const path = restorePaths(task.folder).snapshot;
  await emptyFolder(task.folder);
  await store(name, path, tools);
  const { size, hasDigest } = await checkWhole(path);
  const { revision, version = task.version, contains } = await contentsOf(path).catch(unreadable);
  refuseUnfit({ etcdVersion: version, contains, database: { size } }, task);
  if (!hasDigest) await seal(path);
  const warnings = [...(hasDigest ? [] : [withoutDigest]), ...(contains.includes('Corrupt') ? [corrupt] : [])];
  const reached = withoutUndefined<Reached>({ revision: String(revision), warning: warnings.join(' ') || undefined });
  const source = { manifestName: name, reached };
  await noteSource(task, source);
  return { ok: true, ...source };
}

const withoutDigest = 'The file has no digest, and can lack the last writes of its cluster.';
const corrupt = 'The file has the alarm CORRUPT, so other members possibly had other data.';

/** The object name for `location.file`. People write it with the prefix, as for `manifest`, or without. */
function nameOf({ destination: { prefix } }: FetchTask, file: string): string {
  const name = file.replace(/^(\.?\/)+/, '');
  if (name.split('/').includes('..')) throw new Failure('SnapshotNotFound', '`location.file` must not contain `..`.');
  return prefix === undefined || name.startsWith(`${prefix}/`) ? name : `${prefix}/${name}`;
}

async function store(name: string, path: string, tools: FetchTools): Promise<void> {
  const written = writeFile(path, unwrapped(readObject(name, tools), tools), { flag: 'wx', mode: 0o600 });
  const failed = await withRoom(written, 'the file').catch(storeError);
  if (failed === undefined) return;
  if (failed.code === 'NotFound') throw noData(name);
  throw failed.code === 'Refused' ? await whyRefused('data', name, failed, tools.store) : failed;
}

type Pieces = AsyncIterable<Uint8Array>;

/** The decoders for gzip, zstd and age, by the first bytes of a file as Latin-1: the extension of a name says little. */
const wrappings: readonly (readonly [string, (content: Pieces, tools: FetchTools) => Pieces | Promise<Pieces>])[] = [
  ['\x1f\x8b', (content) => decompress(content, createGunzip({ chunkSize: 128 * 1024 }))],
  ['\x28\xb5\x2f\xfd', (content) => decompress(content)],
  [
    'age-encryption',
    async (content, { identities }) => (await import('../formats/decryption.ts')).decrypt(content, identities),
  ],
];

/** How many layers are decoded: encrypted and compressed, and once more by a tool on the way. */
const mostWrappings = 3;

async function* unwrapped(source: Pieces, tools: FetchTools, depth = 0): AsyncGenerator<Uint8Array> {
  try {
    const { head, whole } = await peek(source);
    const [, unwrap] = wrappings.find(([first]) => head.startsWith(first)) ?? [];
    if (unwrap !== undefined && depth < mostWrappings) yield* unwrapped(await unwrap(whole, tools), tools, depth + 1);
    else if (head.startsWith(bboltMark, 16)) yield* whole;
    else throw new Failure('SnapshotDamaged', `The file is ${whatIs(head)}.`);
  } catch (error) {
    if (error instanceof Failure || error instanceof StoreError || tools.stopping.aborted) throw error;
    throw damaged(wordsOf(error));
  }
}

const bboltMark = '\xed\xda\x0c\xed';
const headSize = 512;

async function peek(source: Pieces): Promise<{ readonly head: string; readonly whole: Pieces }> {
  const pieces = source[Symbol.asyncIterator]();
  let first = Buffer.alloc(0);
  while (first.length < headSize) {
    const next = await pieces.next();
    if (next.done === true) break;
    first = Buffer.concat([first, next.value]);
  }
  async function* whole(): AsyncGenerator<Uint8Array> {
    yield first;
    yield* { [Symbol.asyncIterator]: () => pieces };
  }
  return { head: first.toString('latin1', 0, headSize), whole: whole() };
}

const unpack = 'Take the database out of it, and set `location.file` to that';

const others: readonly (readonly [RegExp, string])[] = [
  [/^$/, 'empty'],
  [/^.{257}ustar/s, `a tar archive. ${unpack}`],
  [/^PK/, `a zip archive. ${unpack}`],
  [/^(BZh|.7zXZ)/s, 'compressed with bzip2 or xz. Decompress it, or use gzip or zstd'],
  [/^\s*</, 'a page of HTML or XML. Probably its download has failed'],
  [/^\s*\{/, 'JSON, and no database. For a manifest, set `location.manifest` instead'],
  [/^SQLite format/, 'a database of SQLite, as kine makes it. Etcd cannot read that'],
];

const whatIs = (head: string): string => others.find(([form]) => form.test(head))?.[1] ?? 'no database of etcd';

/** Throws if the file is truncated or has a wrong digest. Pages have a multiple of 512 bytes, so 32 more are a digest. Etcd's tool detects it the same way. */
async function checkWhole(path: string): Promise<{ readonly size: number; readonly hasDigest: boolean }> {
  const { size: all } = await stat(path);
  const size = await databaseSize(path).catch(() => Promise.reject(damaged(`it ends after ${all} bytes`)));
  const hasDigest = all % 512 === digestSize;
  if (all < size) throw damaged(`it ends after ${bytes(all)} of ${bytes(size)}`);
  if (!hasDigest && all % 512 !== 0) throw damaged('its end is neither a page nor a digest');
  if (!hasDigest) return { size, hasDigest };
  await using file = await open(path);
  const { buffer: stored } = await file.read(Buffer.alloc(digestSize), 0, digestSize, all - digestSize);
  if (!stored.equals(await digestOf(path, all - digestSize))) throw damaged('it does not have the digest at its end');
  return { size, hasDigest };
}

function unreadable(error: unknown): never {
  throw damaged(wordsOf(error));
}

const damaged = (words: string): Failure => new Failure('SnapshotDamaged', `The file is damaged: ${words}.`);
