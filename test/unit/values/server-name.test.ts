import { spawnSync } from 'node:child_process';
import { resolve } from 'node:path';
import { expect, test } from '@jest/globals';

test('the largest ConfigMap is searched for a host within a small heap', () => {
  const script = `
    import { mentionsHost } from ${JSON.stringify(resolve('src/values/server-name.ts'))};
    console.log(mentionsHost('a '.repeat(500_000) + 'db.prod', (host) => host === 'db.prod'));`;
  const flags = ['--max-old-space-size=24', '--input-type=module', '--eval', script];
  expect(spawnSync(process.execPath, flags, { encoding: 'utf8' }).stdout).toContain('true');
});
