// Members on volumes and in memory, side by side, for tables.
import { podHashesOf } from '../../../src/controllers/cluster/desired/pod.ts';
import type { ObservedMember } from '../../../src/controllers/cluster/observed/member.ts';
import { exampleSpec, settings } from '../../unit/controllers/cluster/desired/example.ts';
import { connectedTo } from './leaving-members.ts';
import {
  inMemory,
  member,
  members,
  noClaim,
  noPod,
  pod,
  voter,
  withSpec,
  type MemberModifier,
  type Modifier,
} from './observed.ts';

/** The short names of the three test voters a, b and c, except this one. */
const otherVoters = (short: string) => ['a', 'b', 'c'].filter((other) => other !== short);
/** Builds a healthy observed voter that keeps its data on a PVC. */
export const diskVoter = (short: string, ...more: readonly MemberModifier[]) =>
  member(short, voter(), pod({ medium: 'Disk' }), connectedTo(...otherVoters(short)), ...more);
const { pod: podHash } = podHashesOf(exampleSpec({ storage: { medium: 'Memory' } }), settings, '3.6.16');
/** Builds a healthy observed voter that keeps its data in memory, without a PVC. */
export const memoryVoter = (short: string, ...more: readonly MemberModifier[]) =>
  diskVoter(short, inMemory(), pod({ podHash }), ...more);

/**
 * Builds an observed voter without Pod or PVC. Only its ticket ConfigMap is left, which can record its storage medium.
 */
export const ticketOnly = (short: string, medium?: 'Disk' | 'Memory') => {
  const m = diskVoter(short, noPod(), noClaim());
  return m.ticket === undefined || medium === undefined ? m : { ...m, ticket: { ...m.ticket, medium } };
};

/** Fixture modifier: reads by name have confirmed that the member's PVC and Pod are gone. */
export const confirmedGone = (m: ObservedMember): ObservedMember => ({ ...m, claimGone: true, podGone: true });

/** Fixture modifier: sets the storage medium (disk or memory) and the storage update policy in the spec. */
export const wantsMedium = (medium: 'Disk' | 'Memory', updatePolicy: 'Replace' | 'InPlace' = 'Replace'): Modifier =>
  withSpec({ storage: { medium, updatePolicy } });
/** Fixture modifier: the cluster has three healthy voters, all on PVCs. */
export const allOnDisk = members(diskVoter('a'), diskVoter('b'), diskVoter('c'));
/** Fixture modifier: the cluster has two voters on PVCs, and one in memory. */
export const mixedMedia = members(diskVoter('a'), memoryVoter('b'), diskVoter('c'));
