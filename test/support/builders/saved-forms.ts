// Snapshots and keys in the forms in which tools and people save them. Each reader is tested with all of them.
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { gunzipSync, gzipSync, zstdCompressSync } from 'node:zlib';
import { databaseFile, databaseOf } from './databases.ts';
import { inTwoFrames, skippableFrame } from './zstd.ts';

const archive = (name: string): Buffer => readFileSync(`test/fixtures/archives/${name}`);
export const k0sTar = gunzipSync(archive('k0s.tar.gz'));
export const k3sZip = archive('k3s.zip');
/** The offset of the snapshot's entry in the index of the zip archive. */
export const zipIndex = k3sZip.lastIndexOf('PK\u0001\u0002');

/** The zip archive, with this text in place of the start of the snapshot's name. */
function zipWithName(start: string): Buffer {
  const zip = Buffer.from(k3sZip);
  for (const nameOffset of [30, zipIndex + 46]) zip.write(start, nameOffset);
  return zip;
}

const snapshot = databaseFile('3.6');
const withFreeRoom = Buffer.concat([databaseOf('3.6'), Buffer.alloc(8192)]);

/** Files that all have the database `3.6`, intact. */
export const snapshotForms: [string, Buffer][] = [
  ['a snapshot', snapshot],
  ['a file with gzip', gzipSync(snapshot)],
  ['a file with zstd', zstdCompressSync(snapshot)],
  ['a file with several frames of zstd', inTwoFrames(snapshot)],
  ['a file with the skippable frames of pzstd', inTwoFrames(snapshot, skippableFrame(4))],
  ['a file that is compressed twice', gzipSync(zstdCompressSync(snapshot))],
  ['a tar archive', k0sTar],
  ['an archive as k0s makes it', gzipSync(k0sTar)],
  ['an archive as k3s makes it', k3sZip],
  ['a zip archive with an absolute name, as RKE makes it', zipWithName('/backup/')],
  ['a zip archive of a file in the parent folder', zipWithName('../')],
  ['a zip archive with a drive of Windows', zipWithName('C:\\')],
  ['a snapshot with padding', gzipSync(Buffer.concat([snapshot, Buffer.alloc(2 ** 20)]))],
  ['a snapshot with the last words of a tool', Buffer.concat([snapshot, Buffer.from('Snapshot saved\n')])],
  ['a database without a digest', databaseOf('3.6')],
  ['a database with room for more pages', withFreeRoom],
  [
    'a database with room for more pages, and the digest of all',
    Buffer.concat([withFreeRoom, createHash('sha256').update(withFreeRoom).digest()]),
  ],
];

const withCRLF = (text: string): string => text.replaceAll('\n', '\r\n');
const asUTF16 = (text: string): Buffer => Buffer.from(`\u{feff}${withCRLF(text)}`, 'utf16le');

/** Ways to save a text file with a key. */
export const textForms: [string, (text: string) => Buffer][] = [
  ['UTF-8', (text) => Buffer.from(text)],
  ['UTF-8 with a byte order mark and CRLF', (text) => Buffer.from(`\u{feff}${withCRLF(text)}`)],
  ['UTF-16, as PowerShell 5 writes it', asUTF16],
  ['UTF-16, big-endian', (text) => asUTF16(text).swap16()],
];

/** The same, and what else happens to a text whose line breaks count. */
export const multilineForms: typeof textForms = [
  ...textForms,
  ['a JSON string', (text) => Buffer.from(JSON.stringify(text))],
  ['indented lines', (text) => Buffer.from(text.replaceAll(/^/gm, '    '))],
];
