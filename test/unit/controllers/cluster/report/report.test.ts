// The status that people and tools read: conditions as in kstatus, steady numbers, and fields that never change.
import { describe, expect, test } from '@jest/globals';
import type { Observed } from '../../../../../src/controllers/cluster/observed/observed.ts';
import { planCluster, type Plan } from '../../../../../src/controllers/cluster/plan.ts';
import { formatBytes } from '../../../../../src/values/quantity.ts';
import { clusterStatusOf } from '../../../../../src/controllers/cluster/report/status.ts';
import { act, stalled, wait } from '../../../../../src/controllers/cluster/rules/shared/rule.ts';
import { reasons } from '../../../../../src/crd/reasons.ts';
import { noSpaceAlarms } from '../../../../support/builders/full-databases.ts';
import {
  bootstrapStatus,
  down,
  learner,
  claim,
  member,
  members,
  noClaim,
  nameOf,
  noPod,
  now,
  observed,
  pod,
  running,
  beforeBootstrap,
  unreachable,
  voter,
  withoutQuorum,
  withSpec,
  withStatus,
} from '../../../../support/builders/observed.ts';

const withHeld = (decided: ReturnType<typeof act> | ReturnType<typeof wait>): Plan => ({ ...decided, held: [] });
const acting = withHeld(
  act('PromotingLearner', 'Promoting b.', [{ kind: 'TouchPod', member: 'b', uid: 'u', at: '1' }]),
);
const waiting = withHeld(wait('WaitingForMembers', 'Waiting for b.'));
const paused = withHeld(wait('Paused', 'Paused.'));
const stuck = withHeld(stalled('NameTaken', 'Rename it.'));
const settled = planCluster(observed());

function condition(o: Observed, decided: Plan, type: string) {
  const found = clusterStatusOf(o, decided).conditions?.find((c) => c.type === type);
  return found && { status: found.status, reason: found.reason, message: found.message };
}

describe('the headline', () => {
  const incomplete = observed(members(member('a', voter()), member('b', voter()), member('c', voter(), down())));
  test.each<[string, Observed, Plan, string]>([
    ['settled', observed(), settled, 'True False False'],
    ['acting', observed(), acting, 'False True False'],
    ['waiting', observed(), waiting, 'False True False'],
    ['paused with healthy members', observed(), paused, 'True False False'],
    ['paused with a member down', incomplete, paused, 'False False True'],
    ['stalled', observed(), stuck, 'False False True'],
  ])('%s', (_, o, decided, expected) => {
    const statuses = ['Ready', 'Reconciling', 'Stalled'].map((type) => condition(o, decided, type));
    expect(statuses.map((c) => c?.status).join(' ')).toBe(expected);
    const { reason, message } = decided;
    expect(statuses[0]).toMatchObject({ reason, message: reasons[reason].meaning });
    expect(clusterStatusOf(o, decided).plan).toMatchObject({ reason, message });
  });
});

const recovered = withStatus({ recoveries: [{ clusterID: 'c1', time: '2026-01-01T00:00:00Z' }] });

describe('Available', () => {
  test.each<[string, Observed, string, string]>([
    [
      'True while a quorum answers',
      observed(members(member('a', voter()), member('b', voter()), member('c', voter(), down()))),
      'True',
      'QuorumServes',
    ],
    ['False before the creation', observed(beforeBootstrap), 'False', 'NotBootstrapped'],
    ['False while a cluster gets its data back', observed(beforeBootstrap, recovered), 'False', 'Recovering'],
    [
      'False without quorum',
      observed(
        members(member('a', voter()), member('b', voter(), down()), member('c', voter(), down())),
        withoutQuorum,
      ),
      'False',
      'QuorumLost',
    ],
    [
      'Unknown if only the operator cannot reach the members',
      observed(
        members(
          member('a', voter(), unreachable()),
          member('b', voter(), unreachable()),
          member('c', voter(), unreachable()),
        ),
        withoutQuorum,
      ),
      'Unknown',
      'Unreachable',
    ],
    [
      'Unknown when they ask for a user',
      observed(members(member('a', voter(), unreachable('user name is empty', { asksForUser: true }))), withoutQuorum),
      'Unknown',
      'AuthenticationOn',
    ],
  ])('is %s', (_, o, status, reason) => {
    expect(condition(o, planCluster(o), 'Available')).toMatchObject({ status, reason });
  });
});

describe('Degraded', () => {
  test('names unhealthy members, and `status.members` says why', () => {
    const o = observed(members(member('a', voter()), member('b', voter()), member('c', voter(), down('OOMKilled'))));
    expect(condition(o, planCluster(o), 'Degraded')).toEqual({
      status: 'True',
      reason: 'MembersUnhealthy',
      message: `Not healthy: ${nameOf('c')}.`,
    });
    expect(clusterStatusOf(o, planCluster(o)).members?.[2]).toMatchObject({
      name: nameOf('c'),
      healthy: false,
      message: 'OOMKilled',
    });
  });

  test('has the words of the server after a refusal', () => {
    const failure = { plan: 'Settled', reason: 'Forbidden', message: 'pods is forbidden', degrades: true };
    const found = clusterStatusOf(observed(), settled, failure).conditions?.find((c) => c.type === 'Degraded');
    expect(found).toMatchObject({
      status: 'True',
      reason: 'Forbidden',
      message: expect.stringContaining('pods is forbidden'),
    });
  });
});

test('while a change waits for its window, the cluster is Ready and not UpToDate, and the plan has the time', () => {
  const maintenance = { windows: [{ schedule: '0 2 * * *', duration: '1h' }] };
  const o = observed(withSpec({ resources: { requests: { cpu: '1' } }, maintenance }));
  const decided = planCluster(o);
  const is = (type: string) => [condition(o, decided, type)?.status, condition(o, decided, type)?.reason].join(' ');
  expect(['Ready', 'Reconciling', 'Stalled', 'UpToDate'].map(is)).toEqual([
    'True WaitingForWindow',
    'False WaitingForWindow',
    'False NotStalled',
    'False WaitingForWindow',
  ]);
  expect(condition(o, decided, 'UpToDate')?.message).toBe('A change of the spec waits for a maintenance window.');
  expect(clusterStatusOf(o, decided).plan?.untilTime).toBe('2026-01-01T02:00:00Z');
});

test('without a change, a closed window is no reason to wait', () => {
  const maintenance = { windows: [{ schedule: '0 2 * * *', duration: '1h' }] };
  expect(planCluster(observed(withSpec({ maintenance })))).toMatchObject({ kind: 'settled', reason: 'Settled' });
});

test('UpToDate is False for members with an older spec', () => {
  const o = observed(withSpec({ resources: { requests: { cpu: '1' } } }));
  expect(condition(o, planCluster(o), 'UpToDate')).toMatchObject({ status: 'False', reason: 'EarlierSpec' });
});

test('UpToDate is False until the last member has restarted with its new image, and no EtcdOperation is the reason', () => {
  const o = observed(members(member('a'), member('b'), member('c', pod({ changing: true }))));
  expect(condition(o, planCluster(o), 'UpToDate')).toEqual({
    status: 'False',
    reason: 'RollingOut',
    message: expect.stringContaining('shop-ccccc'),
  });
});

describe('times', () => {
  const earlier = '2025-12-31T00:00:00Z';

  test('of a condition stay while its status is the same, also if its message changes', () => {
    const before = clusterStatusOf(observed(), settled).conditions?.map((c) => ({ ...c, lastTransitionTime: earlier }));
    const after = clusterStatusOf(observed(withStatus({ conditions: before ?? [] })), acting).conditions ?? [];
    const since = new Map(after.map((c) => [c.type, c.lastTransitionTime]));
    expect([since.get('Stalled'), since.get('Ready')]).toEqual([earlier, '2026-01-01T00:00:00Z']);
  });

  test('of a plan stay while its kind and reason are the same', () => {
    const same = { kind: 'Wait' as const, reason: 'WaitingForMembers', message: 'For a.', sinceTime: earlier };
    expect(clusterStatusOf(observed(withStatus({ plan: same })), waiting).plan).toEqual({
      ...same,
      message: 'Waiting for b.',
    });
    expect(clusterStatusOf(observed(withStatus({ plan: same })), acting).plan?.sinceTime).toBe('2026-01-01T00:00:00Z');
  });

  test('of a member stay while nothing but its numbers changed', () => {
    const before =
      clusterStatusOf(observed(), settled).members?.map((m) => ({ ...m, dbSize: '1Gi', sinceTime: earlier })) ?? [];
    const o = observed(
      members(member('a', voter()), member('b', voter(), down()), member('c', voter())),
      withStatus({ members: before }),
    );
    expect(clusterStatusOf(o, planCluster(o)).members?.map((m) => m.sinceTime)).toEqual([
      earlier,
      '2026-01-01T00:00:00Z',
      earlier,
    ]);
  });
});

test('the size of the smallest volume is the size that the spec can be set back to', () => {
  const requested = (gibi: number) => claim({ requested: gibi * 1024 ** 3 });
  const volumes = members(
    member('a', voter(), requested(8)),
    member('b', voter(), requested(16)),
    member('c', requested(4)),
    member('d', voter(), noClaim()),
  );
  expect(clusterStatusOf(observed(volumes), settled).volumeSize).toBe('8Gi');
});

describe('numbers', () => {
  const sized = (dbSize: number, numbersAt: number, more: Parameters<typeof running>[0] = {}) =>
    observed(members(member('a', voter(), running({ dbSize, ...more }))), withStatus({ dbSize: '100Mi' }), (o) => ({
      ...o,
      earlier: { now: now - 250, numbersAt, learners: {}, since: {} },
    }));
  const mebi = 1024 * 1024;
  const minuteAgo = now - 60_000;

  test.each<[string, number, number, string]>([
    ['stay while they differ by less than 5 %', 104 * mebi, minuteAgo, '100Mi'],
    ['stay within a minute', 300 * mebi, now - 59_999, '100Mi'],
    ['change at once after a defragmentation', 49 * mebi, now, '49Mi'],
    ['change after a minute by 5 % and more', 105 * mebi, minuteAgo, '105Mi'],
  ])('%s', (_, size, at, expected) => {
    expect(clusterStatusOf(sized(size, at), settled).dbSize).toBe(expected);
  });

  test.each([
    ['under NOSPACE', { alarms: noSpaceAlarms('a1') }],
    ['near the quota', { quota: 125 * mebi }],
  ])('change at once %s, but only by 5 percent and more', (_, more) => {
    const sizes = [104, 120].map((size) => clusterStatusOf(sized(size * mebi, now, more), settled).dbSize);
    expect(sizes).toEqual(['100Mi', '120Mi']);
  });

  test.each([
    [0, '0'],
    [20_480, '20Ki'],
    [3.5 * 1024 ** 3, '3.5Gi'],
    [2 * 1024 ** 4, '2Ti'],
  ])('%i bytes are %s', (count, expected) => expect(formatBytes(count)).toBe(expected));
});

describe('what is written once', () => {
  test('clusterID never changes, and bootstrap not after the first start', () => {
    const startTime = '2026-01-01T00:00:00Z';
    const bootstrap = { ...bootstrapStatus, token: 't0', size: 1, members: ['shop-qqqqq'], startTime };
    const o = observed(withStatus({ clusterID: 'c0', bootstrap }));
    const recording = planCluster(observed(beforeBootstrap, (u) => ({ ...u, services: observed().services })));
    expect(clusterStatusOf(o, recording)).toMatchObject({ clusterID: 'c0', bootstrap });
  });

  test('the plan that chooses the first members writes bootstrap and the step', () => {
    const o = observed(beforeBootstrap, (u) => ({ ...u, services: observed().services }));
    const found = clusterStatusOf(o, planCluster(o));
    expect(found.bootstrap?.members).toEqual(['v', 'w', 'x'].map(nameOf));
    expect(found.step).toMatchObject({ kind: 'RecordBootstrap', target: ['v', 'w', 'x'].map(nameOf).join() });
  });
});

test('members, leader and the number of failures that the cluster tolerates', () => {
  const o = observed(
    members(
      member('a', voter()),
      member('b', voter()),
      member('c', voter(), noPod()),
      member('d', learner()),
      member('e'),
    ),
  );
  expect(clusterStatusOf(o, planCluster(o))).toMatchObject({
    leader: nameOf('a'),
    size: 3,
    readyMembers: 2,
    membersReady: '2/3',
    failuresTolerated: 0,
    version: '3.6.16',
    endpoint: 'http://shop-client.prod.svc.cluster.local:2379',
    members: [
      { name: nameOf('a'), role: 'voter', leader: true, healthy: true, id: 'a1', node: 'node-a' },
      { name: nameOf('b'), role: 'voter', healthy: true },
      { name: nameOf('c'), role: 'voter', healthy: false, message: expect.stringContaining('Pod') },
      { name: nameOf('d'), role: 'learner', healthy: true },
      { name: nameOf('e'), role: 'joining', healthy: false },
    ],
  });
});
