/**
 * The checks of the robustness test are written in Go, and so are their cases: tools/writer/history/check_test.go.
 *
 * @level core
 * @builds writer
 * @needs go
 */
import { spawnSync } from 'node:child_process';
import { expect, test } from '@jest/globals';
import { catalog } from '../../../tools/build/catalog.mjs';

test('each check accepts right histories, and catches planted faults', () => {
  const env = { ...process.env, CGO_ENABLED: '0' };
  const { stdout, stderr } = spawnSync('go', ['test', '-trimpath', '-vet=off', './history'], {
    cwd: catalog.writer.folder,
    env,
    encoding: 'utf8',
  });
  expect(`${stdout}${stderr}`).toMatch(/^ok\s/);
}, 600_000);
