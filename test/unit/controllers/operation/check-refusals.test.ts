// When a CheckPerformance begins.
import { expect, test } from '@jest/globals';
import { whyNoCheck } from '../../../../src/controllers/operation/check-refusals.ts';
import type { EtcdClusterStatus } from '../../../../src/crd/schema/etcdcluster.ts';
import type { EtcdOperation, EtcdOperationSpec } from '../../../../src/crd/schema/etcdoperation.ts';
import { restartSpec } from '../../../support/loop/operations.ts';
import { exampleSpec, type SpecChanges } from '../cluster/desired/example.ts';

const voters = (...versions: readonly string[]) =>
  versions.map((version, at) => ({
    name: `shop-${at}`,
    role: 'voter' as const,
    healthy: true,
    version,
    dbSizeInUse: '700Mi',
  }));

const well: EtcdClusterStatus = {
  observedGeneration: 1,
  phase: 'Healthy',
  clusterID: 'cafe',
  size: 3,
  wantedSize: 3,
  readyMembers: 3,
  failuresTolerated: 1,
  quota: '1Gi',
  members: voters('3.6.16', '3.6.16', '3.6.16'),
};

const operation = (name: string, spec: Partial<EtcdOperationSpec> = {}): EtcdOperation => ({
  metadata: { name, uid: name, creationTimestamp: '2026-01-01T00:00:00Z' },
  spec: restartSpec({ type: 'CheckPerformance', ...spec }),
});

interface Case {
  readonly status?: Partial<EtcdClusterStatus>;
  readonly cluster?: SpecChanges;
  readonly asked?: Partial<EtcdOperationSpec>;
  readonly others?: readonly EtcdOperation[];
  /** Since the operation was created. */
  readonly minutes?: number;
  readonly says?: string;
}

const check = (more: object) => ({ check: { writesPerSecond: 150, duration: '1m', ...more } });
const faults = check({ faults: ['KillLeader'] });
const single = { size: 1, wantedSize: 1, readyMembers: 1, failuresTolerated: 0 };
const closed = { nextWindowTime: '2026-01-02T00:00:00Z' };
const begun = { ...operation('z'), status: { observedGeneration: 1, startTime: '2026-01-01T00:00:01Z' } };

const cases: Readonly<Record<string, Case>> = {
  'a healthy cluster': { asked: faults },
  'an alarm': { status: { alarms: ['NOSPACE'] }, says: 'refused ClusterHasAlarm' },
  'twice the writes fit below 80 % of the quota': { asked: check({ writesPerSecond: 740 }) },
  'they do not fit': { asked: check({ writesPerSecond: 760 }), says: 'refused NoRoomForCheck' },
  'another operation': { others: [operation('a', { type: 'Restart' })], says: 'refused ClusterBusy' },
  'a rollout': { status: { rollout: { updated: 1 } }, says: 'refused ClusterBusy' },
  '3.4 beside 3.5': { status: { members: voters('3.4.45', '3.5.37', '3.5.37') }, says: 'refused ClusterBusy' },
  'an earlier test': { others: [operation('a')], says: 'waiting WaitingForCheck' },
  'a later test': { others: [operation('z')] },
  'a later test that has begun': { others: [begun], says: 'waiting WaitingForCheck' },
  'the keys of a deleted test': { status: { check: { operation: 'm', uid: 'old' } }, says: 'waiting WaitingForCheck' },
  'a cluster that grows': { status: { wantedSize: 5 }, says: 'waiting NotBootstrapped' },
  'a paused cluster': { status: { phase: 'Paused' }, says: 'waiting ClusterPaused' },
  'a long pause': { status: { phase: 'Paused' }, minutes: 10, says: 'waiting ClusterPaused' },
  'faults in a pause': { status: { phase: 'Paused' }, asked: faults, minutes: 9, says: 'waiting ClusterPaused' },
  'faults in a long pause': { status: { phase: 'Paused' }, asked: faults, minutes: 10, says: 'refused FaultsUnsafe' },
  'faults in a long outage': { status: { readyMembers: 1 }, asked: faults, minutes: 10, says: 'refused FaultsUnsafe' },
  'faults behind a long test': { others: [begun], asked: faults, minutes: 11, says: 'waiting WaitingForCheck' },
  'one member without faults, outside of the windows': { status: { ...single, ...closed } },
  'one member with faults': { status: single, asked: faults, says: 'refused FaultsUnsafe' },
  'a voter is down': { status: { readyMembers: 2, failuresTolerated: 0 }, asked: faults, says: 'refused FaultsUnsafe' },
  'data in memory': { cluster: { storage: { medium: 'Memory' } }, asked: faults, says: 'refused FaultsUnsafe' },
  'a leader of 3.4 cannot be killed': { status: { version: '3.4.45' }, asked: faults, says: 'refused FaultsUnsafe' },
  'it can be stopped': { status: { version: '3.4.45' }, asked: check({ faults: ['StopLeader'] }) },
  'a closed window': { status: closed, asked: faults, says: 'refused FaultsUnsafe' },
  'a closed window that the operation ignores': { status: closed, asked: { ...faults, ignoreWindow: true } },
};

test.each(Object.entries(cases))('%s', (_, { status, cluster, asked, others = [], minutes = 0, says }) => {
  const now = Date.parse('2026-01-01T00:00:00Z') + minutes * 60_000;
  const o = { now, operation: operation('m', asked), pods: {}, others };
  const obstacle = whyNoCheck(o, { spec: exampleSpec({ size: 3, ...cluster }), status: { ...well, ...status } });
  expect(obstacle && `${obstacle.kind} ${obstacle.reason}`).toBe(says);
  expect(obstacle?.message.length ?? 0).toBeLessThanOrEqual(200);
});
