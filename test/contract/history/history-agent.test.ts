/**
 * The recorder as a process, with a real member and a real server of S3.
 *
 * @level full
 * @builds etcd-3.6, versitygw
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { generateX25519Identity, identityToRecipient } from 'age-encryption';
import { credentialsFolder, taskVariable } from '../../../src/agent/protocol/task.ts';
import { Recording } from '../../support/environments/recording.ts';
import { startS3TestEnv } from '../../support/environments/s3.ts';
import { openStoreWith } from '../../support/environments/store.ts';
import { copyOf, sourceOf } from './history-exact.contract.ts';
import type { FaultyTestEnv } from '../stores/outages.contract.ts';

let recording: Recording;
let s3: FaultyTestEnv;
let recipient: string;
const folder = (name: string): string => join(recording.env.folder, name);

async function writeKeys(name: string, keys: Readonly<Record<string, string>>): Promise<void> {
  await mkdir(folder(name), { recursive: true });
  for (const [key, value] of Object.entries(keys)) await writeFile(join(folder(name), key), value);
}

beforeAll(async () => {
  [recording, s3] = await Promise.all([Recording.open('3.6'), startS3TestEnv()]);
  recording.store = await openStoreWith(s3.destination, s3.credentials);
  await recording.startMembers();
  const key = await generateX25519Identity();
  recipient = await identityToRecipient(key);
  await writeKeys('identities', { key });
  await writeKeys(credentialsFolder, s3.credentials);
});

afterAll(async () => {
  await recording[Symbol.asyncDispose]();
  await s3.close();
});

function start(more: object = {}) {
  const destination = { ...s3.destination, prefix: recording.task.destination.prefix };
  const task = { ...recording.task, destination, recipients: [recipient], intervalMs: 2_000, ...more };
  const program = ['--disable-warning=ExperimentalWarning', 'src/agent/main.ts', folder('answer'), folder('.')];
  const env = { [taskVariable]: JSON.stringify(task) };
  const child = spawn(process.execPath, program, { env, stdio: ['ignore', 'pipe', 'inherit'] });
  const ended = once(child, 'close');
  recording.state = undefined;
  createInterface(child.stdout).on('line', (line) => (recording.state = JSON.parse(line).history));
  const end = (signal: 'SIGTERM' | 'SIGKILL') => (child.kill(signal), ended);
  return {
    end,
    [Symbol.asyncDispose]: async () => {
      await end('SIGKILL');
    },
  };
}

test('after a kill, at most the writes of one interval and one second are missing', async () => {
  await using agent = start();
  await recording.takeBase();
  const written: { readonly revision: bigint; readonly time: number }[] = [];
  for (const end = Date.now() + 7_000; Date.now() < end;) {
    written.push({ revision: await recording.put('key', String(written.length)), time: Date.now() });
  }
  const killed = Date.now();
  await agent.end('SIGKILL');
  const last = (await recording.recoveryWindows()).at(-1)?.last ?? 0n;
  expect(killed - (written.find(({ revision }) => revision > last)?.time ?? killed)).toBeLessThanOrEqual(3_000);
});

test('the next recorder goes on, and stores all that it has when its Pod is stopped', async () => {
  await using agent = start({ intervalMs: 300_000 });
  await recording.until(() => recording.state !== undefined);
  await recording.put('last');
  expect(await agent.end('SIGTERM')).toEqual([0, null]);
  expect(recording.state).toMatchObject({ interruptions: [], newestBase: expect.anything() });
  expect(await copyOf(recording, undefined, folder('identities'))).toEqual(await sourceOf(recording));
  await expect(recording.entries()).rejects.toMatchObject({ reason: 'DecryptionFailed' });
});

test('wrong credentials are named, and corrected ones need no new Pod', async () => {
  await writeKeys(credentialsFolder, s3.wrong ?? {});
  await using _ = start();
  await recording.until(() => recording.state?.trouble?.reason === 'StoreRefused');
  await writeKeys(credentialsFolder, s3.credentials);
  await recording.waitUntilStored();
  expect(recording.state?.trouble).toBeUndefined();
});

test('a public key with a typing error is named', async () => {
  await using _ = start({ recipients: [recipient.slice(0, -1)] });
  await recording.until(() => recording.state?.trouble?.reason === 'InvalidRecipient');
});
