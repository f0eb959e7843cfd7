// Which changes of the membership etcd refuses, for FakeEtcd.
import { isVersionAtLeast } from '../../../src/etcd/versions.ts';
import { etcdRefusal } from './etcd-errors.ts';
import type { RunningMember } from './raft-log.ts';
import { votersOf, type FakeRaft } from './raft.ts';

/**
 * Throws as etcd's strict reconfiguration check does, unless a quorum of voters has been connected for some ticks.
 * Before 3.5.30 and 3.6.11: all voters.
 */
export function assertMayReconfigure(
  raft: FakeRaft,
  run: RunningMember,
  { ticks, more }: { readonly ticks: number; readonly more: 0 | 1 },
): void {
  const voters = votersOf(run).length;
  if (voters === 1) return;
  const lenient =
    isVersionAtLeast(run.version, '3.6.11') ||
    (isVersionAtLeast(run.version, '3.5.30') && !isVersionAtLeast(run.version, '3.6.0'));
  const need = lenient ? Math.floor((voters + more) / 2) + 1 : voters;
  if (raft.connectedVoters(run, ticks) < need) throw etcdRefusal('UnhealthyCluster', 'unhealthy cluster');
}

/** Throws as etcd does if removing this voter would leave too few started or connected voters for a quorum. */
export function assertMayRemoveVoter(
  raft: FakeRaft,
  run: RunningMember,
  { ticks, memberID }: { readonly ticks: number; readonly memberID: bigint },
): void {
  const left = votersOf(run).filter((member) => member.id !== memberID);
  const need = Math.floor(left.length / 2) + 1;
  if (left.filter((member) => member.name !== '').length < need) {
    throw etcdRefusal('NotEnoughStarted', 're-configuration failed due to not enough started members');
  }
  const isConnected = raft.connected(run).some((other) => other.memberID === memberID);
  if (isConnected && raft.connectedVoters(run, ticks) - 1 < need) {
    throw etcdRefusal('UnhealthyCluster', 'unhealthy cluster');
  }
}
