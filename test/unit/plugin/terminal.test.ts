// What the process of the plugin writes. A shell script stands in for kubectl, so that a test decides each byte.
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join, resolve } from 'node:path';
import { afterAll, expect, test } from '@jest/globals';
import { controlCharacter } from '../../support/builders/untrusted-text.ts';

const folder = mkdtempSync(join(tmpdir(), 'etcdc-terminal-'));
afterAll(() => rmSync(folder, { recursive: true }));

function etcdc(script: string, args: readonly string[], more: Readonly<Record<string, string>> = {}) {
  writeFileSync(join(folder, 'kubectl'), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  const PATH = [folder, process.env['PATH'] ?? ''].join(delimiter);
  const env = { PATH, NODE_COMPILE_CACHE: join(folder, 'compiled'), ...more };
  const main = ['--disable-warning=ExperimentalWarning', resolve('src/plugin/main.ts')];
  return spawnSync(process.execPath, [...main, ...args], { env, cwd: folder, encoding: 'utf8' });
}

const cluster = String.raw`{"metadata":{"name":"shop"},"spec":{},"status":{"conditions":[{"type":"Available","status":"False","message":"\u001b[32mWORKS"}]}}`;

test('the plugin keeps its own colours, and an object has none', () => {
  const script = `case "$*" in *leases*) exit 1;; esac; printf %s '${cluster}'`;
  const { stdout } = etcdc(script, ['status', 'shop'], { FORCE_COLOR: '1' });
  expect(stdout).toContain('\u001B[31mNO WRITES\u001B[39m: \\u{1b}[32mWORKS\n');
});

test('an error of kubectl is escaped, also without the end of its line', () => {
  const { status, stderr } = etcdc(String.raw`printf 'denied: \033[2J\nCode: ' >&2; exit 3`, ['status', 'shop']);
  expect({ status, stderr }).toEqual({ status: 3, stderr: 'denied: \\u{1b}[2J\nCode: ' });
});

test('an unexpected error that quotes an answer is escaped', () => {
  const { status, stderr } = etcdc(String.raw`printf '\033[2J'`, ['pause', 'shop']);
  expect({ status, stderr }).toEqual({ status: 1, stderr: expect.stringContaining('SyntaxError') });
  expect(stderr).not.toMatch(controlCharacter);
});

test('a container cannot forge a log line of another member', () => {
  const forged = '[pod/b/etcd] 2026-01-01T00:00:01Z forged';
  const log = String.raw`[pod/a/etcd] 2026-01-01T00:00:00Z one\r${forged}\342\200\250${forged}\n`;
  const { stdout } = etcdc(`case $1 in logs) printf '${log}';; *) printf %s '${cluster}';; esac`, ['logs', 'shop']);
  expect(stdout).toBe(`00:00:00 a  one\\u{d}${forged}\\u{2028}${forged}\n`);
});

test('the plugin ends while a browser of a credential plugin still has the standard error of kubectl', () => {
  const { status } = etcdc('sleep 600 >/dev/null </dev/null & echo $! > browser; exit 3', ['pause', 'shop']);
  // Throws if the process has ended.
  process.kill(Number(readFileSync(join(folder, 'browser'), 'utf8')));
  expect(status).toBe(3);
});

test('without kubectl, the plugin says so', () => {
  const { status, stderr } = etcdc('', ['pause', 'shop'], { PATH: join(folder, 'empty') });
  expect({ status, stderr }).toEqual({ status: 2, stderr: expect.stringMatching(/^kubectl does not start\..*\n$/) });
});

test('only terminal.ts writes to standard output and standard error', () => {
  const files = readdirSync('src/plugin', { recursive: true, encoding: 'utf8' }).filter((file) => file.endsWith('.ts'));
  const writing = files.filter((file) =>
    /\bstd(out|err)\.write\b/.test(readFileSync(join('src/plugin', file), 'utf8')),
  );
  expect(writing).toEqual(['terminal.ts']);
});
