/**
 * The writer and the checks of the robustness test are written in Go, and so are their cases, in tools/writer.
 *
 * @level core
 * @builds writer
 * @needs go
 */
import { spawnSync } from 'node:child_process';
import { expect, test } from '@jest/globals';
import { catalog } from '../../../tools/build/catalog.mjs';

test.each([
  ['each check accepts right histories, and catches planted faults', './history'],
  ['the writer times the lookup and the connection of a dial apart', '.'],
])(
  '%s',
  (_, goPackage) => {
    const env = { ...process.env, CGO_ENABLED: '0' };
    const { stdout, stderr } = spawnSync('go', ['test', '-trimpath', '-vet=off', goPackage], {
      cwd: catalog.writer.folder,
      env,
      encoding: 'utf8',
    });
    expect(`${stdout}${stderr}`).toMatch(/^ok\s/);
  },
  600_000,
);
