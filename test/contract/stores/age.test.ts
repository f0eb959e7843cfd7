/**
 * The command `age` opens what an agent has encrypted: users can read their snapshots without this operator.
 *
 * @level core
 * @builds age
 */
import { execFile } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { zstdDecompressSync } from 'node:zlib';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { generateHybridIdentity, generateX25519Identity, identityToRecipient } from 'age-encryption';
import { compressAndEncrypt } from '../../../src/agent/snapshot/transfer.ts';
import { ensureBinaries } from '../../../tools/build/binaries.ts';
import { databaseFile, snapshotChunks } from '../../support/builders/databases.ts';

let folder: string;
let age: string;

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'age-'));
  age = (await ensureBinaries(['age'], (line) => process.stderr.write(`${line}\n`)))('age', 'age');
});

afterAll(() => rm(folder, { recursive: true }));

test('each recipient can open the snapshot alone, also if the kinds of keys are mixed', async () => {
  const identities = [await generateX25519Identity(), await generateX25519Identity(), await generateHybridIdentity()];
  const recipients = await Promise.all(identities.map((identity) => identityToRecipient(identity)));
  const database = databaseFile('3.6');
  async function* source(): AsyncGenerator<Buffer> {
    yield* snapshotChunks(database);
  }
  await writeFile(join(folder, 'snapshot.age'), compressAndEncrypt(source(), { compression: 'Zstd', recipients }));
  for (const identity of identities) {
    await writeFile(join(folder, 'key.txt'), identity);
    const args = ['--decrypt', '--identity', 'key.txt', 'snapshot.age'];
    const { stdout } = await promisify(execFile)(age, args, { cwd: folder, encoding: 'buffer', maxBuffer: 1 << 28 });
    expect(zstdDecompressSync(stdout).equals(database)).toBe(true);
  }
});
