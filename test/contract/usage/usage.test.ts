/**
 * `usage --file` on files of a real etcd.
 *
 * @level extended
 * @builds etcd-3.6
 */
import { execFile } from 'node:child_process';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { gzipSync, zstdCompressSync } from 'node:zlib';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { runPlugin } from '../../../src/plugin/run.ts';
import { k0sTar } from '../../support/builders/saved-forms.ts';
import { forEachConcurrently } from '../../support/environments/bulk-client.ts';
import { realEtcd, type MemberSite, type RealTestEnv } from '../../support/environments/etcd.ts';
import { gateway } from '../../support/environments/gateway.ts';
import { started } from '../etcd/etcd-arguments.contract.ts';
import { encoded, saveSnapshot, usageContract } from './usage.contract.ts';

usageContract('3.6', 8);

describe('usage --file', () => {
  let env: RealTestEnv;
  let member: MemberSite;
  let snapshot: Buffer;

  const put = (keys: readonly string[], value: string) =>
    gateway(member, 'kv/txn', {
      success: keys.map((key) => ({ request_put: { key: encoded(key), value: encoded(value) } })),
    });
  const takeSnapshot = async () => readFile(await saveSnapshot(env, member));

  beforeAll(async () => {
    env = await realEtcd('3.6');
    member = await started(env, {});
    const keys = ['\x1b[2J\n/a', '\xff\0/b', '<script>/c', `${'x'.repeat(100_000)}/d`];
    for (const value of ['old-secret', 'new-secret']) await put(keys, value);
    snapshot = await takeSnapshot();
  });
  afterAll(() => env.close());

  async function usageOf(content: Buffer | string, ...options: readonly string[]): Promise<string> {
    const path = join(env.folder, 'given');
    await writeFile(path, content);
    let said = '';
    await runPlugin(['usage', '--file', path, ...options], (text) => (said += text));
    return said;
  }

  test('a report has no values, and prints any key as text', async () => {
    const page = join(env.folder, 'page.html');
    const screen = await usageOf(snapshot, '--html', page);
    for (const output of [screen, await usageOf(snapshot, '-o', 'json'), await readFile(page, 'utf8')]) {
      expect(output).toContain('xff');
      expect(output).not.toMatch(/secret|(?!\n)\p{C}|x{101}/u);
    }
  });

  test.each([gzipSync, zstdCompressSync])('a compressed file has the same report, case %#', async (compress) => {
    expect(await usageOf(compress(snapshot))).toBe(await usageOf(snapshot));
  });

  test('reads a pipe, and needs no kubectl', async () => {
    const expected = await usageOf(snapshot, '-o', 'json');
    const script = 'cat "$1" | PATH= "$0" src/plugin/main.ts usage --file /dev/stdin -o json';
    const { stdout } = await promisify(execFile)('sh', ['-c', script, process.execPath, join(env.folder, 'given')]);
    expect(stdout).toBe(expected);
  });

  test.each<[string, () => Buffer | string]>([
    ['truncated', () => snapshot.subarray(0, 100)],
    ['truncated', () => snapshot.subarray(0, -5_000)],
    ['truncated', () => gzipSync(snapshot).subarray(0, 500)],
    ['truncated', () => zstdCompressSync(snapshot).subarray(0, 100)],
    ['damaged', () => Buffer.from(snapshot).fill(0, 8_192)],
    ['damaged', () => Buffer.from(snapshot).fill(0xab, 8_192)],
    ['another program', () => Buffer.from(snapshot.toString('latin1').replaceAll('meta', 'mesh'), 'latin1')],
    ['encrypted', () => 'age-encryption.org/v1\n'],
    ['no uncompressed database', () => gzipSync(k0sTar.subarray(0, 1024))],
    ['SQLite', () => 'SQLite format 3\0'],
    ['empty', () => ''],
    ['no database', () => 'hello'],
  ])('the message for a bad file says %s, case %#', async (cause, content) => {
    await expect(usageOf(content())).rejects.toMatchObject({
      name: 'CliError',
      message: expect.stringContaining(cause),
    });
  });

  test('names a key that is rewritten all the time, and after a compaction the free pages', async () => {
    const verdict = async () => JSON.parse(await usageOf(await takeSnapshot(), '-o', 'json')).verdict;
    const causes = expect.arrayContaining([expect.stringContaining('/app/hot')]);
    await forEachConcurrently(100, 10, () => put(['/app/hot'], 'v'.repeat(20_000)));
    expect(await verdict()).toMatchObject({ remedy: 'Compact', causes });
    await gateway(member, 'kv/compaction', { revision: (await put(['a'], '')).header.revision, physical: true });
    expect(await verdict()).toMatchObject({ remedy: 'Defragment', causes });
  });

  test('with more prefixes than it can count, the listed ones are still exact', async () => {
    await forEachConcurrently(30, 4, (batch) =>
      put(
        Array.from({ length: 100 }, (_, n) => `${batch}-${n}/a/b/c/d/e/f/g/`),
        '',
      ),
    );
    await put(['/late/a'], '');
    await put(['/late/b'], 'v'.repeat(10_000));
    expect(JSON.parse(await usageOf(await takeSnapshot(), '-o', 'json'))).toMatchObject({
      isApproximate: true,
      prefixes: expect.arrayContaining([expect.objectContaining({ name: '/late/', keys: 2, liveBytes: 10_014 })]),
    });
  });
});
