// Which snapshot of a cluster a restore takes if nobody names one.
import { beforeEach, describe, expect, test } from '@jest/globals';
import { failureAnswer } from '../../../../src/agent/failure.ts';
import { findSnapshot } from '../../../../src/agent/restore/find-snapshot.ts';
import { findNewestSnapshot } from '../../../../src/agent/restore/newest-snapshot.ts';
import type { FetchTask, SnapshotManifest } from '../../../../src/agent/protocol/task.ts';
import { MemoryStore } from '../../../support/fakes/memory-store.ts';
import { manifest as example } from '../../../support/loop/snapshots.ts';
import { withFaults, withLoginPageFor, type StoreFaults } from '../../../support/fakes/store-faults.ts';

const task: FetchTask = {
  kind: 'Fetch',
  destination: { type: 'S3', prefix: 'backups', s3: { bucket: 'snapshots', pathStyle: false } },
  cluster: { namespace: 'prod', name: 'etcd' },
  version: '3.6.16',
  quota: 1 << 30,
  acceptsAuth: true,
  folder: '/restore',
  dataDir: '/data',
};

const folder = 'backups/prod/etcd/';
const last = `${folder}nightly_1a2b3c4d_20261218T030000Z`;

let store: MemoryStore;
beforeEach(() => void (store = new MemoryStore()));

function add(name: string, changes: Partial<SnapshotManifest> = {}, size = 4): void {
  const object = { ...example.object, name: `${name}.db`, size };
  store.objects.set(object.name, Buffer.alloc(size));
  store.objects.set(`${name}.json`, Buffer.from(JSON.stringify({ ...example, object, ...changes })));
}

const newest = (faults: StoreFaults = {}): Promise<unknown> =>
  findSnapshot(task, withFaults(store, faults)).then(({ manifestName }) => manifestName, failureAnswer);

test('the one that began last, whatever its name', async () => {
  add(`${folder}zebra_ffffffff_20261217T030000Z`);
  add(`${folder}apple_ffffffff_20261216T030000Z`);
  add(last);
  add('backups/prod/etcd-2/nightly_1a2b3c4d_20261219T030000Z');
  expect(await newest()).toBe(`${last}.json`);
});

test('never one of a corrupt cluster, and never one whose data or manifest is damaged', async () => {
  add(`${folder}corrupt_ffffffff_20261220T030000Z`, { contains: ['Corrupt'] });
  add(`${folder}lost_ffffffff_20261221T030000Z`);
  store.objects.delete(`${folder}lost_ffffffff_20261221T030000Z.db`);
  store.objects.set(`${folder}damaged_ffffffff_20261222T030000Z.json`, Buffer.from(''));
  expect(await newest()).toMatchObject({ reason: 'SnapshotNotFound', message: expect.stringContaining('`prefix`') });
  add(last);
  expect(await newest()).toBe(`${last}.json`);
});

test('none if the lost cluster was created again, but empty: a person chooses', async () => {
  const other = { ...example.cluster, id: 'beef' };
  const later = `${folder}nightly_ffffffff_20261219T030000Z`;
  add(last);
  add(later, { cluster: other, revision: '1' });
  expect(await newest()).toMatchObject({
    reason: 'SnapshotUnclear',
    message: `The newest snapshot has revision 1, but ${last}.json of another etcd cluster has revision 4711.`,
  });
  // A cluster that has continued with the old data skips many revisions.
  add(later, { cluster: other, revision: '1000004711' });
  expect(await newest()).toBe(`${later}.json`);
});

describe('with a snapshot that is dated in the future', () => {
  const misdated = `${folder}nightly_ffffffff_21000101T030000Z`;
  const startTime = '2100-01-01T03:00:00Z';

  test.each([
    ['4000', last],
    ['5000', misdated],
  ])('the higher revision of one etcd cluster, if it has %s', async (revision, expected) => {
    add(last);
    add(misdated, { startTime, revision });
    expect(await newest()).toBe(`${expected}.json`);
  });

  test('none if only its date puts it after another etcd cluster', async () => {
    add(last);
    add(misdated, { startTime, revision: '5000', cluster: { ...example.cluster, id: 'beef' } });
    expect(await newest()).toMatchObject({ reason: 'SnapshotUnclear', message: expect.stringContaining(startTime) });
  });
});

test.each([
  ['a day', '2026-12-19T03:00:00Z', { reason: 'SnapshotUnclear', message: expect.stringContaining(last) }],
  ['some seconds', '2026-12-18T03:00:20Z', expect.stringContaining('ffffffff')],
])('with a lower revision than the snapshot of %s before', async (_, startTime, expected) => {
  const now = Date.parse('2027-01-01T00:00:00Z');
  add(last, { startTime: '2026-12-18T03:00:00Z', completionTime: '2026-12-18T03:00:30Z' });
  add(`${folder}nightly_ffffffff_${startTime.replaceAll(/[-:]/g, '')}`, { startTime, revision: '4000' });
  const found = await findNewestSnapshot(folder, store, now).then(({ manifestName }) => manifestName, failureAnswer);
  expect({ found }).toMatchObject({ found: expected });
});

describe('with a manifest that cannot be read', () => {
  const old = `${folder}nightly_ffffffff_20260101T030000Z`;
  const only = (stem: string, code: 'Refused' | 'Unreachable' | 'NotFound'): StoreFaults => ({
    read: (name) => (name.startsWith(stem) ? code : undefined),
  });

  beforeEach(() => [old, last].forEach((name) => add(name)));

  test.each(['Refused', 'Unreachable', 'NotFound'] as const)('the newest one, if an old one is %s', async (code) => {
    expect(await newest(only(old, code))).toBe(`${last}.json`);
  });

  test.each(['{"format":1}', '{"format":2}', JSON.stringify({ ...example, revision: 'many' })])(
    'the newest one, if an old manifest is %s',
    async (content) => {
      store.objects.set(`${old}.json`, Buffer.from(content));
      expect(await newest()).toBe(`${last}.json`);
    },
  );

  test.each([
    ['Refused', 'StoreRefused'],
    ['Unreachable', 'StoreUnreachable'],
    ['NotFound', 'SnapshotNotFound'],
  ] as const)('never an older one, if the newest is %s', async (code, reason) => {
    expect(await newest(only(last, code))).toMatchObject({ reason });
  });

  test('never an older one, if a proxy answers with a page in place of the newest', async () => {
    const proxied = withLoginPageFor(`${last}.json`, store);
    expect(await findSnapshot(task, proxied).catch(failureAnswer)).toMatchObject({ reason: 'StoreUnreachable' });
  });

  test('never an older one, if a newer operator has written the newest', async () => {
    store.objects.set(`${last}.json`, Buffer.from('{"format":2}'));
    expect(await newest()).toMatchObject({ reason: 'SnapshotTooNew' });
  });

  test('none if the whole store goes away before the old ones are read', async () => {
    let reads = 0;
    const read = () => ((reads += 1) > 1 ? 'Unreachable' : undefined);
    expect(await newest({ read })).toMatchObject({ reason: 'StoreUnreachable' });
  });

  test('none if it has more history, and the store was only away for a while', async () => {
    add(old, { cluster: { ...example.cluster, id: 'beef' }, revision: '5000' });
    let reads = 0;
    const read = () => ((reads += 1) === 2 ? 'Unreachable' : undefined);
    expect(await newest({ read })).toMatchObject({ reason: 'SnapshotUnclear' });
  });

  test('none if a still older one has more history', async () => {
    add(`${folder}nightly_ffffffff_20250101T030000Z`, {
      cluster: { ...example.cluster, id: 'beef' },
      revision: '5000',
    });
    expect(await newest(only(old, 'Refused'))).toMatchObject({ reason: 'SnapshotUnclear' });
  });

  test.each([
    ['was never written to', () => add(last, { revision: '1' })],
    ['is much smaller', () => add(old, {}, 41)],
  ])('none if the newest one %s', async (_, change) => {
    change();
    expect(await newest(only(old, 'Refused'))).toMatchObject({ reason: 'SnapshotUnclear' });
  });
});

test('without the right to list, the message leads to `location.manifest`', async () => {
  const message = expect.stringContaining('`location.manifest`');
  expect(await newest({ list: 'Refused' })).toMatchObject({ reason: 'StoreRefused', message });
});

test('of 10,000 snapshots, few are read at once, and the oldest one still counts', async () => {
  const nameOf = (hour: number) => {
    const time = new Date(hour * 3_600_000).toISOString().replace(/\.\d+|[-:]/g, '');
    return `${folder}hourly_ffffffff_${time}`;
  };
  for (let hour = 0; hour < 10_000; hour += 1) add(nameOf(hour));
  add(nameOf(0), { cluster: { ...example.cluster, id: 'beef' }, revision: '5000' });
  const read = store.read.bind(store);
  let open = 0;
  let most = 0;
  store.read = async function* (name) {
    most = Math.max(most, (open += 1));
    yield* read(name);
    open -= 1;
  };
  expect(await newest()).toMatchObject({ reason: 'SnapshotUnclear', message: expect.stringContaining(nameOf(0)) });
  expect(most).toBeLessThanOrEqual(8);
});
