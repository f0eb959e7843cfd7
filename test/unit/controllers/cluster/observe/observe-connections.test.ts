// The connections of voters in an observation, and what a new learner says.
import { describe, expect, test } from '@jest/globals';
import { observeEtcd, withEmptyLogs, withMetrics } from '../../../../../src/controllers/cluster/observe/etcd.ts';
import type { MemberAnswer } from '../../../../../src/controllers/cluster/observed/answer.ts';
import type { Endpoint, Etcd, JoinProgress, UnresponsiveCause } from '../../../../../src/etcd/etcd.ts';
import { EtcdError } from '../../../../../src/errors.ts';
import { FakeEtcd } from '../../../../support/fakes/etcd.ts';
import { member, running, voter } from '../../../../support/builders/observed.ts';

const asked = [{ name: 'a', host: '10.0.0.1', serverName: 'a' }];
const { answer } = member('a', voter(), running());
const half = { answers: { a: answer }, membership: { known: false, why: 'nobody was asked' } } as const;

async function told(metrics: Etcd['metrics']): Promise<unknown> {
  const etcd: Etcd = Object.assign(new FakeEtcd(), { metrics });
  return (await withMetrics(etcd, asked, half)).answers['a'];
}

test('an observation has the active peers, and the probes that have results', async () => {
  const probes = [
    { peer: 0xb1n, count: 3 },
    { peer: 0xc1n, count: 4 },
    { peer: 0xd1n, count: 0 },
  ];
  expect(await told(() => Promise.resolve({ active: [0xb1n], probes }))).toEqual({
    ...answer,
    activePeers: ['b1'],
    probes: { b1: 3, c1: 4 },
  });
});

test('of first members that stay silent, it has whether they have any data', async () => {
  const silent = { reachable: false, why: 'no answer' } as const;
  const empty = { active: [], probes: [], hasEmptyLog: true } as const;
  const seen = async (answer: MemberAnswer, metrics: Etcd['metrics']) => {
    const etcd: Etcd = Object.assign(new FakeEtcd(), { metrics });
    return (await withEmptyLogs(etcd, asked, { ...half, answers: { a: answer } })).answers['a'];
  };
  expect(await seen(silent, () => Promise.resolve(empty))).toEqual({ ...silent, hasEmptyLog: true });
  expect(await seen(silent, () => Promise.resolve({ active: [], probes: [] }))).toEqual(silent);
  expect(await seen(silent, () => Promise.reject(new EtcdError('DeadlineExceeded', 'no page')))).toEqual(silent);
  expect(await seen(answer, () => Promise.resolve(empty))).toEqual(answer);
});

test('without an answer both are unknown', async () => {
  expect(await told(() => Promise.reject(new EtcdError('Refused', 'no page')))).toEqual(answer);
});

test('of a member that answers no client, it has the reason', async () => {
  const seen = async (silent: MemberAnswer, why: UnresponsiveCause | undefined) => {
    const etcd: Etcd = Object.assign(new FakeEtcd(), { whySilent: () => Promise.resolve({ cause: why }) });
    return (await withMetrics(etcd, asked, { ...half, answers: { a: silent } })).answers['a'];
  };
  const silent = { reachable: false, why: 'no answer' } as const;
  const refused = { reachable: false, why: '', refused: true } as const;
  expect(await seen(silent, 'Defragmenting')).toEqual({ ...silent, defragmenting: true });
  expect(await seen(silent, undefined)).toEqual(silent);
  expect(await seen(refused, 'NoLeader')).toEqual({ ...refused, leaderless: true });
});

test('a silent member with an open port is slow, unless it has ended the connection', async () => {
  const etcd: Etcd = Object.assign(new FakeEtcd(), { isPortOpen: () => Promise.resolve(true) });
  const seen = async (a: MemberAnswer) => (await withMetrics(etcd, asked, { ...half, answers: { a } })).answers['a'];
  expect(await seen({ reachable: false, why: '' })).toHaveProperty('slow');
  expect(await seen({ reachable: false, why: '', ended: true })).not.toHaveProperty('slow');
});

test('without a quorum, only the member list has a short deadline', async () => {
  const deadlines: (number | undefined)[] = [];
  const numbers = { leader: 1n, raftIndex: 1n, raftAppliedIndex: 1n, dbSize: 1n, dbSizeInUse: 1n };
  const header = { clusterID: 1n, memberID: 1n, revision: 1n, raftTerm: 1n };
  const etcd: Etcd = Object.assign(new FakeEtcd(), {
    status(_: Endpoint, milliseconds?: number) {
      deadlines.push(milliseconds);
      return Promise.resolve({ ...numbers, header, version: '3.6.16', isLearner: false, alarms: [] });
    },
    members(_: Endpoint, milliseconds?: number) {
      deadlines.push(milliseconds);
      return Promise.resolve([]);
    },
  });
  await observeEtcd(etcd, asked);
  await observeEtcd(etcd, [{ name: 'a', host: '10.0.0.1', serverName: 'a', lacksQuorum: true }]);
  expect(deadlines).toEqual([undefined, undefined, undefined, 500]);
});

describe('a new learner', () => {
  const silent = { reachable: false, why: 'no answer' } as const;
  const timeout = new EtcdError('DeadlineExceeded', 'no answer');

  /** Its answer, and the deadlines of the calls to its client port. */
  async function seen(progress: JoinProgress | undefined, later = progress) {
    const deadlines: (number | undefined)[] = [];
    const etcd: Etcd = Object.assign(new FakeEtcd(), {
      progress: () => Promise.resolve(deadlines.length === 0 ? progress : later),
      status(_: Endpoint, milliseconds?: number) {
        deadlines.push(milliseconds);
        return Promise.reject(timeout);
      },
    });
    const { answers } = await observeEtcd(etcd, [{ name: 'a', host: '10.0.0.1', serverName: 'a', isLearner: true }]);
    return [answers['a'], deadlines];
  }

  test('is not asked before it has data', async () => {
    const why = expect.stringContaining('data');
    expect(await seen({ applied: 0, isWaiting: true, isCopying: false })).toEqual([
      { reachable: false, why, refused: true },
      [],
    ]);
  });

  test('has a tenth of a second to hear its own announcement, and then counts as announcing', async () => {
    const waiting = { applied: 7, isWaiting: true, isCopying: false };
    expect(await seen(waiting)).toEqual([{ ...silent, announcing: true, raftAppliedIndex: 7 }, [100]]);
    expect(await seen(waiting, { ...waiting, isWaiting: false })).toEqual([silent, [100, undefined]]);
  });

  test('says that it knows no leader while it is announcing', async () => {
    const [answer] = await seen({ applied: 7, isWaiting: true, isCopying: false, isLeaderless: true });
    expect(answer).toMatchObject({ announcing: true, leaderless: true });
  });

  test('has an amount while it copies, also if it has applied entries before', async () => {
    const [copying] = await seen({ applied: 7, isWaiting: true, isCopying: true, receivedBytes: 9 });
    expect(copying).toMatchObject({ copying: true, receivedBytes: 9 });
  });

  test('is asked as others are if it waits for nothing, or has no metrics', async () => {
    expect(await seen({ applied: 7, isWaiting: false, isCopying: false })).toEqual([silent, [undefined]]);
    expect(await seen(undefined)).toEqual([silent, [undefined]]);
  });
});
