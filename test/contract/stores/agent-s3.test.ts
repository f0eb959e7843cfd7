/**
 * The agent with a real server of S3, whose policy, lifecycle rules and outages come from a proxy. The member is a
 * fake.
 *
 * @level core
 * @builds versitygw
 */
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, expect, test } from '@jest/globals';
import { failureAnswer } from '../../../src/agent/failure.ts';
import { fetchSnapshot } from '../../../src/agent/fetch-snapshot.ts';
import { removeSnapshot } from '../../../src/agent/snapshot/remove-snapshot.ts';
import { takeSnapshot, type SnapshotTools } from '../../../src/agent/snapshot/take-snapshot.ts';
import type { AgentAnswer, FetchTask, SnapshotTask } from '../../../src/agent/protocol/task.ts';
import { faultDuring, faultTimes, type RequestMatcher } from '../../support/environments/faulty-proxy.ts';
import { s3Error, startS3TestEnv } from '../../support/environments/s3.ts';
import { task as example, snapshotToolsWith } from '../../support/builders/snapshot-task.ts';
import { openStoreWith } from '../../support/environments/store.ts';
import type { FaultyTestEnv } from './outages.contract.ts';

let env: FaultyTestEnv;
let tools: SnapshotTools;
let task: SnapshotTask;

beforeAll(async () => void (env = await startS3TestEnv()));
afterAll(() => env.close());

beforeEach(async () => {
  env.proxy.reset();
  task = { ...example, destination: { ...env.destination, prefix: crypto.randomUUID() }, compression: 'None' };
  tools = snapshotToolsWith(await openStoreWith(task.destination, env.credentials));
});

/** Resolves to the name of the manifest. */
async function take(): Promise<string> {
  const answer = await takeSnapshot(task, tools);
  return answer.ok ? (answer.manifestName ?? '') : '';
}

async function download(manifest: string): Promise<AgentAnswer> {
  await using volume = await mkdtempDisposable(join(tmpdir(), 'agent-s3-'));
  const place = { folder: join(volume.path, 'restore'), dataDir: join(volume.path, 'data') };
  const member = { version: '3.6.16', quota: 1 << 30, acceptsAuth: false };
  const fetch: FetchTask = { kind: 'Fetch', destination: task.destination, manifest, ...member, ...place };
  return await fetchSnapshot(fetch, { ...tools, identities: '' }).catch(failureAnswer);
}

const stored = async () => (await tools.store.list(task.destination.prefix ?? '')).map(({ name }) => name);
const isList: RequestMatcher = ({ method, url }) => method === 'GET' && /[?&](list-type|uploads|prefix)\b/.test(url);
const denied = s3Error(403, 'AccessDenied', 'Access Denied');

test('keys that can only write and read take a snapshot, and restore it by its name', async () => {
  env.proxy.fault = (seen) => (isList(seen) || seen.method === 'DELETE' ? denied : undefined);
  const manifest = await take();
  expect(await download(manifest)).toMatchObject({ ok: true, manifestName: manifest });
});

test('keys that cannot list delete a snapshot', async () => {
  const manifest = await take();
  env.proxy.fault = (seen) => (isList(seen) ? denied : undefined);
  const answer = await removeSnapshot({ kind: 'Delete', destination: task.destination, manifest }, tools.store);
  env.proxy.reset();
  expect([answer.ok, await stored()]).toEqual([true, []]);
});

test.each(['.db', '.json'])('if %s is in an archive tier, the status has room for what to do', async (ending) => {
  const manifest = await take();
  const archived = s3Error(403, 'InvalidObjectState', "The operation is not valid for the object's storage class");
  env.proxy.fault = ({ url }) => (url.includes(`${ending}?`) ? archived : undefined);
  const message = expect.stringMatching(/^.{0,150}archive tier/);
  expect(await download(manifest)).toMatchObject({ reason: 'StoreRefused', message });
});

test.each([
  ['a reset', () => faultTimes(1, env.isDownload, { after: 100_000 })],
  ['an answer that ends early', () => faultTimes(1, env.isDownload, { after: 100_000, next: 'end' })],
  ['an outage that is longer than etcd can be silent', () => faultDuring(300, env.isDownload, 'reset')],
])('the read-back gets over %s, and nothing is stored twice', async (_, faults) => {
  tools = { ...tools, silenceMs: 100 };
  env.proxy.fault = faults();
  await take();
  const changes = env.proxy.seen.map(({ method }) => method).filter((method) => method !== 'GET');
  expect(changes).toEqual(['PUT', 'PUT']);
});
