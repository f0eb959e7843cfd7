// The archives of the plugin have nothing that depends on the umask of the build.
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { tarEntriesOf } from '../../../../tools/build/plugin.ts';

let folder = '';
beforeEach(() => void (folder = mkdtempSync(join(tmpdir(), 'plugin-test-'))));
afterEach(() => rmSync(folder, { recursive: true }));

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
