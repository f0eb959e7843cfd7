// Upgrades and downgrades: what the operator does, and waits for, before each member.
import { rollout } from '../../../../../src/controllers/cluster/rules/change/rollout.ts';
import { pods } from '../../../../../src/controllers/cluster/rules/startup/pods.ts';
import {
  exited,
  latched,
  members,
  now as moment,
  observed,
  pod,
  type Modifier,
  unreachable,
  withStatus,
} from '../../../../support/builders/observed.ts';
import { since } from '../../../../support/builders/fates.ts';
import { table } from '../../../../support/rule-table.ts';
import { all, at, wants } from '../../../../support/builders/versions.ts';

const waits = (reason: string) => ({ kind: 'wait', reason, holds: [] }) as const;
const acts = (reason: string, ...steps: readonly string[]) => ({ kind: 'act', reason, steps }) as const;
const proven = latched({ version: '3.6.16', raftSnapshot: '3.6' });
const provenOn35 = latched({ version: '3.5.35', raftSnapshot: '3.5' });
const ordered = { clusterVersion: '3.5', downgradeTo: '3.5' } as const;

/** What the controller of histories has published. */
const historyNote =
  (facts: { readonly hasOutdatedRecorder?: boolean }): Modifier =>
  (o) => ({
    ...o,
    history: { at: moment, backup: {}, verdict: { status: 'True', reason: 'Recording', message: '' }, ...facts },
  });

table(rollout, {
  'all members run the wanted version': { given: observed(all('3.6.16'), wants('3.6.16')) },
  'a new patch version reaches members one by one': {
    given: observed(all('3.6.15'), wants('3.6.16')),
    says: acts('RestartingMember', 'Latch shop-bbbbb', 'ChangeImage shop-bbbbb'),
    mentions: ['3.6.16'],
  },
  'a new minor version needs a new ticket': {
    given: observed(all('3.5.35', {}, provenOn35), wants('3.6.16')),
    says: acts('RestartingMember', 'WriteTicket shop-bbbbb', 'Latch shop-bbbbb', 'ChangeImage shop-bbbbb'),
    mentions: ['1 of 3', '3.6.16'],
  },
  'an early patch of 3.4 does not go to 3.5 while an outdated recorder exists': {
    given: observed(all('3.4.16'), wants('3.5.35'), historyNote({ hasOutdatedRecorder: true })),
    says: waits('WaitingForVersion'),
    commands: ['kubectl -n prod get pods -l etcdoperator.dev/records=shop'],
  },
  'an early patch of 3.4 does not go to 3.5 while the note about the recorder is that of an earlier release': {
    given: observed(all('3.4.16'), wants('3.5.35'), historyNote({})),
    says: waits('WaitingForVersion'),
    commands: ['kubectl -n prod get pods -l etcdoperator.dev/records=shop'],
  },
  'an early patch of 3.4 goes to 3.5 beside a current recorder': {
    given: observed(all('3.4.16'), wants('3.5.35'), historyNote({ hasOutdatedRecorder: false })),
    says: acts('RestartingMember', 'Latch shop-bbbbb', 'EvictPod shop-bbbbb'),
  },
  'a late patch of 3.4 goes to 3.5 beside any recorder': {
    given: observed(all('3.4.31'), wants('3.5.35'), historyNote({ hasOutdatedRecorder: true })),
    says: acts('RestartingMember', 'WriteTicket shop-bbbbb', 'Latch shop-bbbbb', 'ChangeImage shop-bbbbb'),
  },
  'the next minor waits until the cluster version has risen': {
    given: observed(all('3.5.35', { clusterVersion: '3.4' }), wants('3.7.3')),
    says: waits('WaitingForVersion'),
    printed: true,
  },
  'waits until every member reports the cluster version': {
    given: observed(
      members(at('3.5.35', 'a'), at('3.5.35', 'b'), at('3.5.35', 'c', { clusterVersion: undefined })),
      wants('3.6.16'),
    ),
    says: waits('WaitingForVersion'),
    printed: true,
  },
  'before 3.6, every member must write a raft snapshot': {
    given: observed(all('3.5.35', { raftSnapshots: 0 }), wants('3.6.16')),
    says: acts('WritingEntries', 'WriteEntries behind 1000'),
    mentions: ['3.6'],
  },
  'a raft snapshot under 3.5 does not count for 3.7': {
    given: observed(all('3.6.16', {}, latched({ version: '3.6.16', raftSnapshot: '3.5' })), wants('3.7.3')),
    says: acts('WritingEntries', 'WriteEntries behind 1000'),
  },
  'before 3.7, every member must write a raft snapshot': {
    given: observed(all('3.6.16', { raftSnapshots: 0 }), wants('3.7.3')),
    says: acts('WritingEntries', 'WriteEntries behind 1000'),
    mentions: ['3.7'],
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
    says: acts('RecordingSnapshots', 'Latch shop-aaaaa'),
    mentions: ['3.7'],
  },
  'members change to 3.7 after their raft snapshots': {
    given: observed(all('3.6.16', {}, proven), wants('3.7.3')),
    says: acts('RestartingMember', 'Latch shop-bbbbb', 'ChangeImage shop-bbbbb'),
    mentions: ['3.7.3'],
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
    says: waits('RollingOut'),
    names: ['shop-bbbbb'],
    mentions: ['1 of 3'],
  },
  'waits for the old process of the last member': {
    given: observed(
      members(at('3.6.16', 'a'), at('3.6.16', 'b', { version: '3.5.35' }, pod({ changing: true })), at('3.6.16', 'c')),
      wants('3.6.16'),
    ),
    says: waits('RollingOut'),
  },
  'a downgrade must be enabled in etcd first': {
    given: observed(all('3.7.3'), wants('3.6.16')),
    says: acts('EnablingDowngrade', 'EnableDowngrade shop-aaaaa'),
  },
  'waits until the cluster version is lower': {
    given: observed(all('3.7.3', { downgradeTo: '3.6' }), wants('3.6.16')),
    says: waits('WaitingForVersion'),
    printed: true,
  },
  'waits until the data has the older format': {
    given: observed(all('3.7.3', { downgradeTo: '3.6', clusterVersion: '3.6' }), wants('3.6.16')),
    says: waits('WaitingForVersion'),
    printed: true,
  },
  'the first member gets the older version': {
    given: observed(
      all('3.7.3', { downgradeTo: '3.6', clusterVersion: '3.6', storageVersion: '3.6.0' }),
      wants('3.6.16'),
    ),
    says: acts('RestartingMember', 'Latch shop-bbbbb', 'ChangeImage shop-bbbbb'),
  },
  'before 3.5, the notes about raft snapshots are reset': {
    given: observed(all('3.6.16', {}, proven), wants('3.5.35')),
    says: acts('ResettingSnapshots', 'Latch shop-aaaaa', 'Latch shop-bbbbb', 'Latch shop-ccccc'),
    mentions: ['3.5'],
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
    says: acts('CancellingDowngrade', 'CancelDowngrade shop-aaaaa'),
    mentions: ['3.5', '3.6.16'],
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
    says: waits('WaitingForVoters'),
    names: ['shop-ccccc'],
  },
  'a new patch version cancels a downgrade, or the cluster version would never rise': {
    given: observed(
      all('3.6.16', { clusterVersion: '3.5', downgradeTo: '3.5', storageVersion: '3.5.0' }),
      wants('3.6.15'),
      withStatus({ downgrade: '3.5' }),
    ),
    says: acts('CancellingDowngrade', 'CancelDowngrade shop-aaaaa'),
    mentions: ['3.6.15'],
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
    says: acts('RestartingMember', 'WriteTicket shop-bbbbb', 'Latch shop-bbbbb', 'ChangeImage shop-bbbbb'),
    mentions: ['3 of 3', '3.5.35'],
  },
  'a version that was only noted is set back without a restart': {
    given: observed(
      members(at('3.6.15', 'a'), at('3.6.15', 'b', {}, latched({ version: '3.6.16' })), at('3.6.15', 'c')),
      wants('3.6.15'),
    ),
    says: acts('RestartingMember', 'Latch shop-bbbbb'),
    mentions: ['3.6.15'],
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
    says: waits('WaitingForVersion'),
    printed: true,
  },
  'no way back while the cluster version is about to rise': {
    given: observed(all('3.6.16', { clusterVersion: '3.5', storageVersion: '3.5.0' }), wants('3.5.35')),
    says: waits('WaitingForVersion'),
    printed: true,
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
