// Upgrades and downgrades: what the operator does, and waits for, before each member.
import { rollout } from '../../../../src/controllers/cluster/rules/change/rollout.ts';
import { pods } from '../../../../src/controllers/cluster/rules/birth/pods.ts';
import { minors } from '../../../../src/etcd/versions.ts';
import {
  exited,
  latched,
  members,
  now as moment,
  observed,
  pod,
  unreachable,
  withStatus,
} from '../../../support/observed.ts';
import { since } from '../../../support/fates.ts';
import { table } from '../../../support/rule-table.ts';
import { all, at, wants } from '../../../support/versions.ts';

const waits = (reason: string, message: string) => ({ kind: 'wait', reason, message, holds: [] }) as const;
const acts = (reason: string, message: string, ...steps: readonly string[]) =>
  ({ kind: 'act', reason, message, steps }) as const;
const proven = latched({ version: '3.6.16', raftSnapshot: '3.6' });
const ordered = { clusterVersion: '3.5', downgradeTo: '3.5' } as const;

table(rollout, {
  'all members run the wanted version': { given: observed(all('3.6.16'), wants('3.6.16')) },
  'a new patch version reaches members one by one': {
    given: observed(all('3.6.15'), wants('3.6.16')),
    says: acts(
      'RestartingMember',
      'The operator restarts shop-bbbbb (1 of 3) with etcd 3.6.16.',
      'Latch shop-bbbbb',
      'ChangeImage shop-bbbbb',
    ),
  },
  'a new minor version needs a new ticket': {
    given: observed(all('3.5.35'), wants('3.6.16')),
    says: acts(
      'RestartingMember',
      'The operator restarts shop-bbbbb (1 of 3) with etcd 3.6.16.',
      'WriteTicket shop-bbbbb',
      'Latch shop-bbbbb',
      'ChangeImage shop-bbbbb',
    ),
  },
  'the next minor waits until the cluster version has risen': {
    given: observed(all('3.5.35', { clusterVersion: '3.4' }), wants('3.7.3')),
    says: waits(
      'WaitingForVersion',
      `etcd changes from 3.5.35 to ${minors['3.6'].newest}, then 3.7.3. The next member waits: the cluster version is still 3.4.`,
    ),
  },
  'waits until every member reports the cluster version': {
    given: observed(
      members(at('3.5.35', 'a'), at('3.5.35', 'b'), at('3.5.35', 'c', { clusterVersion: undefined })),
      wants('3.6.16'),
    ),
    says: waits(
      'WaitingForVersion',
      'etcd changes from 3.5.35 to 3.6.16. The next member waits: the cluster version is still unknown to shop-ccccc.',
    ),
  },
  'before 3.7, every member must write a raft snapshot': {
    given: observed(all('3.6.16', { raftSnapshots: 0 }), wants('3.7.3')),
    says: acts(
      'WritingEntries',
      'Before etcd 3.7, shop-aaaaa, shop-bbbbb and shop-ccccc must write a raft snapshot. So the operator writes log entries, which change no key and no revision.',
      'WriteEntries behind 1000',
    ),
  },
  'notes each new raft snapshot': {
    given: observed(
      members(
        at('3.6.16', 'a', { raftSnapshots: 2 }),
        at('3.6.16', 'b', { raftSnapshots: 1 }),
        at('3.6.16', 'c', {}, proven),
      ),
      wants('3.7.3'),
      (o) => ({
        ...o,
        earlier: {
          now: moment - 250,
          numbersAt: moment,
          learners: {},
          since: {},
          raftSnapshots: { 'a1 3.6': 1, 'b1 3.6': 1 },
        },
      }),
    ),
    says: acts(
      'RecordingSnapshots',
      'The operator notes that shop-aaaaa wrote a raft snapshot, from which etcd 3.7 can start.',
      'Latch shop-aaaaa',
    ),
  },
  'members change to 3.7 after their raft snapshots': {
    given: observed(all('3.6.16', {}, proven), wants('3.7.3')),
    says: acts(
      'RestartingMember',
      'The operator restarts shop-bbbbb (1 of 3) with etcd 3.7.3.',
      'Latch shop-bbbbb',
      'ChangeImage shop-bbbbb',
    ),
  },
  'waits until the kubelet has ended the old process': {
    given: observed(
      members(
        at('3.5.35', 'a'),
        at(
          '3.6.16',
          'b',
          { version: '3.5.35', clusterVersion: '3.5', storageVersion: undefined },
          pod({ changing: true }),
        ),
        at('3.5.35', 'c'),
      ),
      wants('3.6.16'),
    ),
    says: waits(
      'RollingOut',
      'The new spec has reached 1 of 3 members. The next restart waits for shop-bbbbb: it is about to restart.',
    ),
  },
  'waits for the old process of the last member': {
    given: observed(
      members(at('3.6.16', 'a'), at('3.6.16', 'b', { version: '3.5.35' }, pod({ changing: true })), at('3.6.16', 'c')),
      wants('3.6.16'),
    ),
    says: waits(
      'RollingOut',
      'All members have the new spec. The rollout waits for shop-bbbbb: it is about to restart.',
    ),
  },
  'a downgrade must be enabled in etcd first': {
    given: observed(all('3.7.3'), wants('3.6.16')),
    says: acts(
      'EnablingDowngrade',
      'The operator asks etcd to validate and enable the downgrade to 3.6.',
      'EnableDowngrade shop-aaaaa',
    ),
  },
  'waits until the cluster version is lower': {
    given: observed(all('3.7.3', { downgradeTo: '3.6' }), wants('3.6.16')),
    says: waits(
      'WaitingForVersion',
      'etcd changes from 3.7.3 to 3.6.16. The next member waits: etcd is about to lower the cluster version to 3.6.',
    ),
  },
  'waits until the data has the older format': {
    given: observed(all('3.7.3', { downgradeTo: '3.6', clusterVersion: '3.6' }), wants('3.6.16')),
    says: waits(
      'WaitingForVersion',
      'etcd changes from 3.7.3 to 3.6.16. The next member waits: the data of shop-aaaaa, shop-bbbbb and shop-ccccc still has the format of 3.7.0.',
    ),
  },
  'the first member gets the older version': {
    given: observed(
      all('3.7.3', { downgradeTo: '3.6', clusterVersion: '3.6', storageVersion: '3.6.0' }),
      wants('3.6.16'),
    ),
    says: acts(
      'RestartingMember',
      'The operator restarts shop-bbbbb (1 of 3) with etcd 3.6.16.',
      'Latch shop-bbbbb',
      'ChangeImage shop-bbbbb',
    ),
  },
  'before 3.5, the notes about raft snapshots are reset': {
    given: observed(all('3.6.16', {}, proven), wants('3.5.35')),
    says: acts(
      'ResettingSnapshots',
      'The operator notes that the raft snapshots of shop-aaaaa, shop-bbbbb and shop-ccccc no longer count: etcd 3.5 will write to the log.',
      'Latch shop-aaaaa',
      'Latch shop-bbbbb',
      'Latch shop-ccccc',
    ),
  },
  'an upgrade in the middle of a downgrade cancels the downgrade first': {
    given: observed(
      members(
        at('3.6.16', 'a', { clusterVersion: '3.5', downgradeTo: '3.5', storageVersion: '3.5.0' }),
        at('3.5.35', 'b'),
        at('3.6.16', 'c', { clusterVersion: '3.5', downgradeTo: '3.5', storageVersion: '3.5.0' }),
      ),
      wants('3.6.16'),
    ),
    says: acts(
      'CancellingDowngrade',
      'The operator cancels the downgrade to 3.5: the target is now 3.6.16.',
      'CancelDowngrade shop-aaaaa',
    ),
  },
  'no downgrade of a member that does not work: its data still has the newer format': {
    given: observed(
      members(
        at('3.6.16', 'a', { ...ordered, storageVersion: '3.5.0' }),
        at('3.6.16', 'b', { ...ordered, storageVersion: '3.5.0' }),
        at('3.6.16', 'c', { ...ordered, linearizable: false, linearizableError: 'it hangs' }),
      ),
      wants('3.5.35'),
      since('unwell c1', 30_000),
    ),
    says: waits(
      'WaitingForVoters',
      'The new spec has reached 0 of 3 members. The next restart waits for shop-ccccc: it hangs.',
    ),
  },
  'a new patch version cancels a downgrade, or the cluster version would never rise': {
    given: observed(
      all('3.6.16', { clusterVersion: '3.5', downgradeTo: '3.5', storageVersion: '3.5.0' }),
      wants('3.6.15'),
      withStatus({ downgrade: '3.5' }),
    ),
    says: acts(
      'CancellingDowngrade',
      'The operator cancels the downgrade to 3.5: the target is now 3.6.15.',
      'CancelDowngrade shop-aaaaa',
    ),
  },
  'an upgrade can go back while one member still has the old version': {
    given: observed(
      members(
        at('3.5.35', 'a'),
        at('3.6.16', 'b', { clusterVersion: '3.5', storageVersion: '3.5.0' }),
        at('3.5.35', 'c'),
      ),
      wants('3.5.35'),
    ),
    says: acts(
      'RestartingMember',
      'The operator restarts shop-bbbbb (3 of 3) with etcd 3.5.35.',
      'WriteTicket shop-bbbbb',
      'Latch shop-bbbbb',
      'ChangeImage shop-bbbbb',
    ),
  },
  'a version that was only noted is set back without a restart': {
    given: observed(
      members(at('3.6.15', 'a'), at('3.6.15', 'b', {}, latched({ version: '3.6.16' })), at('3.6.15', 'c')),
      wants('3.6.15'),
    ),
    says: acts('RestartingMember', 'The operator restarts shop-bbbbb (3 of 3) with etcd 3.6.15.', 'Latch shop-bbbbb'),
  },
  'a way back waits until every member reports the cluster version': {
    given: observed(
      members(
        at('3.6.16', 'a'),
        at('3.6.16', 'b', { clusterVersion: undefined }),
        at('3.7.3', 'c', { clusterVersion: '3.6' }),
      ),
      wants('3.6.16'),
    ),
    says: waits(
      'WaitingForVersion',
      'etcd goes back to 3.6.16. The next member waits: the cluster version is still unknown to shop-bbbbb.',
    ),
  },
  'no way back while the cluster version is about to rise': {
    given: observed(all('3.6.16', { clusterVersion: '3.5', storageVersion: '3.5.0' }), wants('3.5.35')),
    says: waits(
      'WaitingForVersion',
      'etcd changes from 3.6.16 to 3.5.35. The next member waits: all members run 3.6, so the cluster version is about to rise.',
    ),
  },
});

table(pods, {
  'a member that does not run gets no older version: perhaps its data still has the newer format': {
    given: observed(
      members(at('3.5.35', 'a'), at('3.5.35', 'b'), at('3.6.16', 'c', {}, unreachable(), exited('panic'))),
      wants('3.5.35'),
    ),
  },
});
