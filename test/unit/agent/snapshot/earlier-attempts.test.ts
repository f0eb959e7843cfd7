// Cleaning up after earlier attempts never stops a snapshot, and never deletes one that is possibly good.
import { beforeEach, expect, test } from '@jest/globals';
import { failureAnswer } from '../../../../src/agent/failure.ts';
import { takeSnapshot } from '../../../../src/agent/snapshot/take-snapshot.ts';
import type { AgentAnswer, SnapshotTask } from '../../../../src/agent/protocol/task.ts';
import { MemoryStore } from '../../../support/fakes/memory-store.ts';
import {
  dataObjectName,
  manifestObjectName,
  objectPrefix,
  task,
  snapshotToolsWith,
} from '../../../support/builders/snapshot-task.ts';
import {
  withFaults,
  withLoginPageFor,
  writeAndReadOnly,
  type StoreFaults,
} from '../../../support/fakes/store-faults.ts';

let store: MemoryStore;
beforeEach(() => void (store = new MemoryStore()));

const take = (faults: StoreFaults, changes: Partial<SnapshotTask> = {}): Promise<AgentAnswer> =>
  takeSnapshot({ ...task, ...changes }, snapshotToolsWith(withFaults(store, faults))).catch(failureAnswer);

const later = { startTime: '2026-12-18T03:10:00Z' };
const second = { ok: true, manifestName: `${objectPrefix}20261218T031000Z.json` };

test('credentials that can only write and read take a snapshot', async () => {
  expect(await take(writeAndReadOnly(store.objects))).toEqual({
    ok: true,
    manifest: expect.anything(),
    manifestName: manifestObjectName,
  });
});

test.each(
  (['list', 'delete', 'clean'] as const).flatMap((call) =>
    (['Refused', 'Unreachable'] as const).map((code) => ({ call, code })),
  ),
)('$code for $call stops neither the snapshot nor the rest of the cleaning', async ({ call, code }) => {
  store.objects.set(dataObjectName, Buffer.from('without a manifest'));
  store.parts.add(dataObjectName);
  const answer = await take({ [call]: code }, later);
  expect(answer).toMatchObject(second);
  expect([store.objects.has(dataObjectName), store.parts.has(dataObjectName)]).toEqual([
    call !== 'clean',
    call === 'clean',
  ]);
  expect('warning' in answer).toBe(call === 'delete');
});

test('a finished attempt is found without the right to delete', async () => {
  const faults = { delete: 'Refused', clean: 'Refused' } as const;
  const first = await take(faults);
  expect([first.ok, await take(faults, later)]).toEqual([true, first]);
});

test.each(['Refused', 'Unreachable'] as const)('a snapshot whose manifest is %s stays', async (code) => {
  await take({});
  const answer = await take({ read: (name) => (name === manifestObjectName ? code : undefined) }, later);
  expect(answer).toMatchObject({ ...second, warning: expect.stringContaining('no read') });
  expect(store.changes.filter((change) => change.startsWith('delete'))).toEqual([]);
});

test('a snapshot stays whose manifest is in the list, but is not found', async () => {
  await take({});
  expect(await take({ read: (name) => (name === manifestObjectName ? 'NotFound' : undefined) }, later)).toMatchObject(
    second,
  );
  expect(store.changes.filter((change) => change.startsWith('delete'))).toEqual([]);
});

test('a snapshot stays if a proxy answers with a page in place of its manifest', async () => {
  await take({});
  expect(
    await takeSnapshot({ ...task, ...later }, snapshotToolsWith(withLoginPageFor(manifestObjectName, store))),
  ).toMatchObject(second);
  expect(store.changes.filter((change) => change.startsWith('delete'))).toEqual([]);
});

test.each(['', '{"format":1}'])('the manifest %j is rubbish, with its data', async (content) => {
  await take({});
  store.objects.set(manifestObjectName, Buffer.from(content));
  expect(await take({}, later)).toMatchObject(second);
  expect([store.objects.has(manifestObjectName), store.objects.has(dataObjectName)]).toEqual([false, false]);
});

test('a damaged manifest does not hide an attempt that was finished before', async () => {
  const first = await take({});
  store.objects.set(`${objectPrefix}20261218T030500Z.json`, Buffer.from('{'));
  expect(await take({}, later)).toEqual(first);
});

test('credentials that can only write need `verify: None`', async () => {
  const faults = { ...writeAndReadOnly(store.objects), read: 'Refused' } as const;
  expect(await take(faults)).toMatchObject({ reason: 'StoreRefused', message: expect.stringContaining('`verify`') });
  expect(await take(faults, { ...later, verify: 'None' })).toMatchObject(second);
});

test('data that cannot be read back is not deleted for that', async () => {
  expect(await take({ read: 'Unreachable' })).toMatchObject({ reason: 'StoreUnreachable' });
  expect(store.changes).toEqual([`write ${dataObjectName}`]);
});

test('other data in the store is reported as that, also if it cannot be deleted', async () => {
  store.read = async function* () {
    yield Buffer.from('other');
  };
  expect(await take({ delete: 'Refused' })).toMatchObject({ reason: 'DigestMismatch' });
});
