// Whether the process of the plugin asks. `script` gives it a real terminal, and a shell script stands in for kubectl.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join, resolve } from 'node:path';
import { afterAll, expect } from '@jest/globals';
import { linuxTest } from '../../support/skips.ts';

const folder = mkdtempSync(join(tmpdir(), 'etcdc-confirmation-'));
afterAll(() => rmSync(folder, { recursive: true }));

const cluster = '{"metadata":{"namespace":"prod","name":"shop"},"spec":{},"status":{"clusterID":"cafe"}}';
const kubectl = `case "$*" in *leases*) exit 1;; create*) cat > created;; esac; printf %s '${cluster}'`;
writeFileSync(join(folder, 'kubectl'), `#!/bin/sh\n${kubectl}\n`, { mode: 0o755 });

const question = 'loses the writes that only others have. Continue? [y/N] ';

/** Runs `recover-quorum` with these redirections, and types the keys when the terminal shows the question. */
async function onTerminal(redirections: string, keys: string) {
  const created = join(folder, 'created');
  rmSync(created, { force: true });
  const env = {
    PATH: [folder, process.env['PATH'] ?? ''].join(delimiter),
    NODE_COMPILE_CACHE: join(folder, 'compiled'),
    NODE: process.execPath,
    MAIN: resolve('src/plugin/main.ts'),
  };
  const command = `"$NODE" --disable-warning=ExperimentalWarning "$MAIN" recover-quorum shop ${redirections}`;
  const args = ['--quiet', '--return', '--command', command, '/dev/null'];
  const terminal = spawn('script', args, { env, cwd: folder, timeout: 30_000 });
  let screen = '';
  terminal.stdout.setEncoding('utf8').on('data', (text: string) => {
    const hasAsked = screen.includes(question);
    screen += text;
    if (!hasAsked && screen.includes(question)) terminal.stdin.write(keys);
  });
  const [code] = await once(terminal, 'close');
  return { code, screen, asks: screen.includes(question), creates: existsSync(created) };
}

for (const redirections of ['', '2>&1 | tee log', '> log 2>&1'])
  linuxTest(`the terminal shows the question of \`recover-quorum shop ${redirections}\``, async () => {
    expect(await onTerminal(redirections, 'n\n')).toMatchObject({ asks: true, creates: false });
    expect(await onTerminal(redirections, 'y\n')).toMatchObject({ asks: true, creates: true, code: 0 });
  });

linuxTest('Ctrl+D is a no', async () => {
  expect(await onTerminal('2> log', '\u{4}')).toMatchObject({ asks: true, creates: false, code: 2 });
});

linuxTest('input that is no terminal does not answer', async () => {
  writeFileSync(join(folder, 'answer'), 'y\n');
  const screen = expect.stringContaining('add --yes');
  expect(await onTerminal('< answer', '')).toEqual({ asks: false, creates: false, code: 2, screen });
});
