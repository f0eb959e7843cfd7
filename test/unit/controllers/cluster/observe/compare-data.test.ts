// Which voters the operator asks for a hash of their data, how often, and when the answers can be compared.
import { beforeEach, describe, expect, test } from '@jest/globals';
import { compareData } from '../../../../../src/controllers/cluster/observe/comparison.ts';
import type { HashComparison } from '../../../../../src/controllers/cluster/observed/answer.ts';
import type { Observed } from '../../../../../src/controllers/cluster/observed/observed.ts';
import { EtcdError } from '../../../../../src/errors.ts';
import type { DataHash, Endpoint } from '../../../../../src/etcd/etcd.ts';
import { FakeEtcd } from '../../../../support/fakes/etcd.ts';
import {
  withComparedHashes,
  member,
  members,
  nameOf,
  now,
  observed,
  pod,
  running,
  withoutInitialCheck,
  unreachable,
  voter,
} from '../../../../support/builders/observed.ts';
import { FakeDisk } from '../../../../support/fakes/raft-log.ts';
import { withDatabaseSize, withOperation } from '../../../../support/builders/full-databases.ts';

const shorts = ['a', 'b', 'c'];
const asked = shorts.map((short) => ({ name: nameOf(short), host: short, serverName: short }));
const neverCompacted = running({ compactions: { finished: 0, isRunning: false } });
const started = (short: string) =>
  member(short, voter(), neverCompacted, withoutInitialCheck(), pod({ inQuorum: false }));
const coldStart = observed(members(...shorts.map(started)));

/** Records the requests for hashes, and lets them time out. */
class RecordsHashes extends FakeEtcd {
  readonly disks = shorts.map(() => new FakeDisk());
  readonly asked: string[] = [];
  /** The host that never answers in time. */
  slow = '';
  hashMs = 0;
  running = 0;
  mostAtOnce = 0;

  override async hashKV(at: Endpoint, revision: bigint, deadlineMs = 0): Promise<DataHash> {
    this.asked.push(`${at.host} ${String(revision)}`);
    if (at.host === this.slow || deadlineMs < this.hashMs) throw new EtcdError('DeadlineExceeded', 'no answer in time');
    this.running += 1;
    this.mostAtOnce = Math.max(this.mostAtOnce, this.running);
    return super.hashKV(at, revision).finally(() => (this.running -= 1));
  }
}

let etcd: RecordsHashes;

beforeEach(async () => {
  etcd = new RecordsHashes();
  const initialCluster = shorts.map((short) => `${short}=http://${short}:2380`).join();
  for (const [index, short] of shorts.entries()) {
    const disk = etcd.disks[index] ?? new FakeDisk();
    const its = { host: short, name: short, peerURL: `http://${short}:2380`, disk };
    etcd.start({ ...its, initialCluster, state: 'new', token: 't', version: '3.6.16' });
  }
  etcd.tick(6);
  await etcd.write({ host: 'a', serverName: 'a' }, 'k');
});

const damage = (...each: readonly string[]): void =>
  each.forEach((damage, index) => Object.assign(etcd.disks[index] ?? {}, { damage }));

const compare = async (o: Observed, last?: HashComparison) =>
  (await compareData(etcd, asked, o, { ...o, ...(last && { comparison: last }) })).comparison;

test('all voters are asked for one revision, and the leader comes last', async () => {
  const found = await compare(coldStart);
  expect(new Set(Object.values(found?.hashes ?? {})).size).toBe(1);
  expect([found?.since, found?.at, Object.keys(found?.hashes ?? {})]).toEqual([
    now,
    now,
    shorts.map((s) => `container-${s}`),
  ]);
  const { leader } = await etcd.status({ host: 'a', serverName: 'a' });
  const last = await etcd.status({ host: etcd.asked.at(-1)?.split(' ')[0] ?? '', serverName: '' });
  expect([etcd.asked.length, last.header.memberID]).toEqual([3, leader]);
});

test('at a compacted head a kept hash would read no data, so all are asked for their latest revision', async () => {
  await etcd.compact({ host: 'a', serverName: 'a' }, 2n);
  const found = await compare(coldStart);
  expect(new Set(Object.values(found?.hashes ?? {})).size).toBe(1);
  expect(etcd.asked.map((each) => each.split(' ')[1])).toEqual(['0', '0', '0']);
});

test('a member that does not answer makes the comparison say nothing', async () => {
  etcd.stop('c');
  expect(Object.values((await compare(coldStart))?.hashes ?? {})).toEqual(['', '', '']);
});

test('a member that is too slow is left out', async () => {
  etcd.slow = 'c';
  const [a, b, c] = Object.values((await compare(coldStart))?.hashes ?? {});
  expect([a, c]).toEqual([b, '']);
  expect(a).not.toBe('');
});

test('a large database gets the time to be read from disk', async () => {
  etcd.hashMs = 330_000;
  expect(Object.values((await compare(withDatabaseSize(8)(coldStart)))?.hashes ?? [''])).not.toContain('');
});

describe('a large leader that clients use', () => {
  const lateFollower = observed(
    members(member('a', voter(), neverCompacted), member('b', voter(), neverCompacted), started('c')),
    withDatabaseSize(8),
  );

  test('is not hashed for a follower that the other followers confirm', async () => {
    await compare(lateFollower);
    expect(etcd.asked).toEqual(['c 2', 'b 2']);
  });

  test.each([
    ['differ', () => damage('', '', 'apple')],
    ['are no majority', () => Object.assign(etcd, { slow: 'b' })],
  ])('is hashed if the followers %s', async (_, disturb) => {
    disturb();
    await compare(lateFollower);
    expect(etcd.asked).toContain('a 2');
  });

  test('is not hashed, nor is another peer, if the started member gives no hash', async () => {
    etcd.slow = 'c';
    await compare(lateFollower);
    expect(etcd.asked).toEqual(['c 2']);
  });

  test('and its followers hash one at a time', async () => {
    await compare(observed(withDatabaseSize(8), withOperation({ type: 'CheckIntegrity' })));
    expect([etcd.asked.length, etcd.mostAtOnce]).toEqual([3, 1]);
  });

  test('is hashed on request', async () => {
    await compare(withOperation({ type: 'CheckIntegrity' })(lateFollower));
    expect(etcd.asked).toContain('a 2');
  });
});

describe('no member is asked', () => {
  const differing = withComparedHashes({ a: 'x', b: 'y', c: 'z' }, 4_000)(observed()).comparison;
  const equal = withComparedHashes({ a: 'x', b: 'x', c: 'x' }, 4_000)(observed()).comparison;
  const later = (ms: number): Observed => ({ ...coldStart, now: now + ms });

  test.each<[string, Observed, HashComparison | undefined]>([
    ['while all members were compared', observed(), undefined],
    [
      'while no majority answers',
      observed(members(started('a'), member('b', voter(), unreachable()), member('c', voter(), unreachable()))),
      undefined,
    ],
    ['of a single voter', observed(members(started('a'))), undefined],
    ['again after equal answers', later(3_600_000), equal],
    ['again too soon after different answers', later(3_999), differing],
  ])('%s', async (_, o, last) => {
    await compare(o, last);
    expect(etcd.asked).toEqual([]);
  });

  test('but after different answers later again, and the pause gets longer', async () => {
    damage('', 'pear', 'apple');
    const next = await compare(later(4_000), differing);
    expect([etcd.asked.length, next?.since, next?.at]).toEqual([3, now - 4_000, now + 4_000]);
  });

  test('but a difference between other members is a new one', async () => {
    damage('', '', 'apple');
    const next = await compare(later(4_000), differing);
    expect([next?.since, next?.at]).toEqual([now + 4_000, now + 4_000]);
  });

  test('but answers that are not comparable do not end a difference', async () => {
    damage('', 'pear', 'apple');
    etcd.stop('c');
    expect(await compare(later(4_000), differing)).toEqual(differing);
  });

  test('but for each new reason, also after equal answers', async () => {
    const alarmed = members(
      ...shorts.map((short) => member(short, voter(), running({ alarms: [{ type: 'CORRUPT' }] }))),
    );
    const next = await compare(observed(alarmed), equal);
    expect([etcd.asked.length, next?.reasons]).toEqual([3, ['alarm']]);
  });

  test('but again after another member has started', async () => {
    const { 'container-c': _, ...hashes } = equal?.hashes ?? {};
    const next = await compare(later(1), { since: now - 4_000, at: now, reasons: ['start'], hashes });
    expect([etcd.asked.length, next?.since]).toEqual([3, now + 1]);
  });
});
