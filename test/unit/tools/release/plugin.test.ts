// The archives of the plugin have nothing that depends on the folder or the umask of the build.
import { chmodSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { tarEntriesOf, writeSeaBlob } from '../../../../tools/build/plugin.ts';

let folder = '';
beforeEach(() => void (folder = mkdtempSync(join(tmpdir(), 'plugin-test-'))));
afterEach(() => rmSync(folder, { recursive: true }));

test('two builds put the same bytes into Node', async () => {
  const build = async () => {
    const blob = await writeSeaBlob(process.execPath, Buffer.from('console.log(1)'), mkdtempSync(join(folder, 'sea-')));
    return readFileSync(blob, 'latin1');
  };
  const first = await build();
  expect(first).toContain('console.log(1)');
  expect(await build()).toBe(first);
}, 60_000);

test('files have the same modes with any umask', async () => {
  for (const [name, mode] of Object.entries({ program: 0o700, text: 0o664 })) {
    writeFileSync(join(folder, name), '');
    chmodSync(join(folder, name), mode);
  }
  expect(await tarEntriesOf(folder)).toMatchObject([
    { path: 'program', mode: 0o755 },
    { path: 'text', mode: 0o644 },
  ]);
});
