// What is deleted with a snapshot, and in which order.
import { beforeEach, expect, test } from '@jest/globals';
import { failureAnswer } from '../../../../src/agent/failure.ts';
import { removeSnapshot } from '../../../../src/agent/snapshot/remove-snapshot.ts';
import { MemoryStore } from '../../../support/fakes/memory-store.ts';
import { withFaults, type StoreFaults } from '../../../support/fakes/store-faults.ts';

const own = 'eu/prod/etcd/nightly_1a2b3c4d_';
const data = `${own}20261218T030000Z.db.zst`;
const manifest = `${own}20261218T030000Z.json`;
const others = [
  'eu/prod/etcd/nightly-2_1a2b3c4d_20261218T030000Z.db',
  'eu/prod/etcd/nightly_ffffffff_20261218T030000Z.json',
];

let store: MemoryStore;

beforeEach(() => {
  store = new MemoryStore();
  for (const name of [data, manifest, ...others]) store.objects.set(name, Buffer.from(name));
});

const remove = (name: string, faults: StoreFaults = {}) =>
  removeSnapshot(
    { kind: 'Delete', destination: { type: 'VolumeClaim', volumeClaim: { claimName: 'x' } }, manifest: name },
    withFaults(store, faults),
  );

test('the manifest is deleted before the data, and other snapshots stay', async () => {
  expect(await remove(manifest)).toEqual({ ok: true });
  expect(store.changes).toEqual([`delete ${manifest}`, `delete ${data}`]);
  expect(await remove(manifest)).toEqual({ ok: true });
  expect([...store.objects.keys()]).toEqual(others);
});

test('a store that must have the data, and has none, has deleted nothing', async () => {
  const task = { kind: 'Delete', destination: { type: 'VolumeClaim' }, manifest, mustExist: true } as const;
  expect(await removeSnapshot(task, store)).toEqual({ ok: true });
  await expect(removeSnapshot(task, store)).rejects.toMatchObject({ reason: 'SnapshotNotFound' });
});

test.each(['', 'eu/', own, data, 'a_b.json'])(
  'nothing is deleted by "%s", which is not the name of a manifest',
  async (name) => {
    await expect(remove(name)).rejects.toThrow('is not the name of a manifest');
    expect(store.changes).toEqual([]);
  },
);

test.each(['.db', '.db.zst', '.db.age', '.db.zst.age'])(
  'without lists, data with %s is deleted by name',
  async (ending) => {
    const [stored, rejected] = [ending, '.rejected.json'].map((each) => manifest.replace('.json', each));
    store.objects.delete(data);
    for (const name of [stored, rejected]) store.objects.set(name ?? '', Buffer.from('x'));
    const answer = await remove(manifest, { list: 'Refused', clean: 'Refused' });
    expect(answer).toEqual({ ok: true, warning: expect.stringContaining('no list') });
    expect(store.changes).toEqual([manifest, rejected, stored].map((name) => `delete ${name}`));
  },
);

test.each(['Refused', 'Unreachable'] as const)('%s for unfinished uploads does not stop a deletion', async (clean) => {
  expect(await remove(manifest, { clean })).toEqual({ ok: true, warning: expect.stringContaining('no clean') });
  expect([...store.objects.keys()]).toEqual(others);
});

test('a list that can work later is waited for', async () => {
  await expect(remove(manifest, { list: 'Unreachable' })).rejects.toMatchObject({ code: 'Unreachable' });
});

test.each([
  [manifest, [data, manifest]],
  [data, [data]],
])('if the store keeps %s, the deletion fails, and deletes what is of no use', async (locked, left) => {
  store.objects.set(`${own}20261218T031000Z.db.zst`, Buffer.from('of an attempt'));
  store.parts.add(data);
  const answer = await remove(manifest, { delete: (name) => (name === locked ? 'Refused' : undefined) }).catch(
    failureAnswer,
  );
  expect(answer).toMatchObject({ reason: 'StoreRefused', message: expect.stringContaining('no delete') });
  expect([[...store.objects.keys()], store.parts.size]).toEqual([[...left, ...others], 0]);
});
