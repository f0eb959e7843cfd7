/**
 * A continuous backup of many hours, with a real etcd and a volume. The agents of this checkout and of the previous
 * release take turns, as after a rollback of the operator and a second upgrade.
 *
 * @level full
 * @builds etcd-3.6
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, readFile, symlink } from 'node:fs/promises';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { taskVariable, volumeFolder, type AgentTask } from '../../../src/agent/protocol/task.ts';
import { openStore } from '../../../src/stores/open.ts';
import { rfc3339 } from '../../../src/values/time.ts';
import { checkout } from '../../../tools/build/catalog.mjs';
import { extractFromRelease } from '../../support/e2e/earlier-release.ts';
import { allKeys } from '../../support/environments/gateway.ts';
import { restoreAsPod, type RestoreOptions } from '../../support/environments/manual-history.ts';
import { Recording } from '../../support/environments/recording.ts';

type Release = 'current' | 'previous';

const hourMs = 3_600_000;
let recording: Recording;
/** How far the clock of the next recorder is behind. */
let ageMs = 24 * hourMs;
/** A time in each hour, and the keys that etcd had then. */
const moments: { readonly time: string; readonly keys: unknown }[] = [];
const inFolder = (...names: readonly string[]): string => join(recording.env.folder, ...names);

beforeAll(async () => {
  recording = await Recording.open('3.6');
  const volume = inFolder('root', volumeFolder);
  for (const folder of [volume, inFolder('previous')]) await mkdir(folder, { recursive: true });
  recording.store = await openStore({ type: 'VolumeClaim' }, { volume, credentials: '', ca: '' });
  for (const path of ['src', 'package.json']) await extractFromRelease(path, inFolder('previous'));
  await symlink(join(checkout, 'node_modules'), inFolder('previous', 'node_modules'));
  await recording.startMembers();
  // Ten minutes after a full hour, so that each recorder stays in one.
  ageMs += (Date.now() % hourMs) - 600_000;
});
afterAll(() => recording[Symbol.asyncDispose]());

function startAgent(release: Release, task: AgentTask, { behindMs = 0, host = '127.0.0.1' }) {
  const main = join(release === 'current' ? checkout : inFolder('previous'), 'src/agent/main.ts');
  const clock = `--import=data:text/javascript,const{now}=Date;Date.now=()=>now()-${behindMs}`;
  const destination = { type: 'VolumeClaim', prefix: recording.task.destination.prefix };
  const env = { [taskVariable]: JSON.stringify({ ...task, destination }) };
  const args = ['--disable-warning=ExperimentalWarning', clock, main, inFolder('answer'), inFolder('root'), host];
  const child = spawn(process.execPath, args, { env, stdio: ['ignore', 'pipe', 'inherit'] });
  const answer = once(child, 'close').then(async () => JSON.parse(await readFile(inFolder('answer'), 'utf8')));
  return { child, answer, lines: createInterface(child.stdout), [Symbol.dispose]: () => void child.kill('SIGKILL') };
}

/** In each hour, a new recorder stores some writes. The first hour has the only snapshot. */
async function record(release: Release, hours: number): Promise<void> {
  const now = () => Date.now() - ageMs;
  for (let left = hours; left > 0; left -= 1, ageMs -= hourMs) {
    using agent = startAgent(release, { ...recording.task, keepMs: 72 * hourMs }, { behindMs: ageMs });
    agent.lines.on('line', (line) => (recording.state = JSON.parse(line).history));
    const start = now();
    await recording.until(() => Date.parse(recording.state?.completeTime ?? '') > start);
    const startTime = rfc3339(now());
    if (moments.length === 0) await recording.snapshot(recording.first, { startTime, earliestTime: startTime }, now);
    await recording.put(`hour-${moments.length}`);
    await recording.put('changing', `before ${moments.length}`);
    const written = Date.now();
    await recording.until(() => Date.now() > written + 1_000);
    moments.push({ time: new Date(now()).toISOString(), keys: await allKeys(recording.first) });
    await recording.put('changing', `after ${moments.length}`);
    agent.child.kill('SIGTERM');
    expect(await agent.answer).toEqual({ ok: true });
  }
}

async function restoredKeys(release: Release, replay: NonNullable<RestoreOptions['replay']> = { target: 'Newest' }) {
  const runAgent = async (task: AgentTask, host: string) => {
    using agent = startAgent(release, task, { host });
    expect(await agent.answer).toMatchObject({ ok: true });
  };
  return allKeys((await restoreAsPod(recording.env, '3.6', recording.store, { replay, runAgent })).place);
}

async function usesSummaries(): Promise<boolean> {
  const { catalog } = recording;
  await catalog.listAll();
  return catalog.hasUsedSummaries;
}

const timeoutMs = 300_000;

test(
  'a restore of summarized hours has what the clients wrote, also by the previous release',
  async () => {
    await record('current', 5);
    expect(await usesSummaries()).toBe(true);
    const { time = '', keys } = moments[2] ?? {};
    for (const release of ['current', 'previous'] as const) {
      expect(await restoredKeys(release)).toEqual(await allKeys(recording.first));
      expect(await restoredKeys(release, { target: 'Time', time })).toEqual(keys);
    }
  },
  timeoutMs,
);

test(
  'after a rollback, both releases restore the writes of the previous one',
  async () => {
    await record('previous', 3);
    expect(await usesSummaries()).toBe(true);
    expect(await restoredKeys('current')).toEqual(await allKeys(recording.first));
    expect(await restoredKeys('previous')).toEqual(await allKeys(recording.first));
  },
  timeoutMs,
);

test(
  'after the second upgrade, the summary has the hours of the previous release, and the backup has no gap',
  async () => {
    await record('current', 1);
    expect(await usesSummaries()).toBe(true);
    expect(await recording.recoveryWindows()).toHaveLength(1);
    const { time = '', keys } = moments[6] ?? {};
    expect(await restoredKeys('current')).toEqual(await allKeys(recording.first));
    expect(await restoredKeys('current', { target: 'Time', time })).toEqual(keys);
  },
  timeoutMs,
);
