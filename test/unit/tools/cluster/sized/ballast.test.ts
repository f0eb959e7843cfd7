import { mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';

import { fillFileSystem } from '../../../../../tools/cluster/sized/ballast.ts';

test('a plain folder is not filled', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'ballast-'));
  try {
    // Even without the check, this call would allocate nothing.
    await expect(fillFileSystem(folder, Infinity)).rejects.toThrow('not on a volume of the class sized');
    expect(await readdir(folder)).toEqual([]);
  } finally {
    await rm(folder, { recursive: true });
  }
});
