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

const otherVoters = (short: string) => ['a', 'b', 'c'].filter((other) => other !== short);
export const diskVoter = (short: string, ...more: readonly MemberModifier[]) =>
  member(short, voter(), pod({ medium: 'Disk' }), connectedTo(...otherVoters(short)), ...more);
const { pod: podHash } = podHashesOf(exampleSpec({ storage: { medium: 'Memory' } }), settings, '3.6.16');
export const memoryVoter = (short: string, ...more: readonly MemberModifier[]) =>
  diskVoter(short, inMemory(), pod({ podHash }), ...more);

/** Nothing is left of it but its ticket, which says where its data was. */
export const ticketOnly = (short: string, medium?: 'Disk' | 'Memory') => {
  const m = diskVoter(short, noPod(), noClaim());
  return m.ticket === undefined || medium === undefined ? m : { ...m, ticket: { ...m.ticket, medium } };
};

export const confirmedGone = (m: ObservedMember): ObservedMember => ({ ...m, claimGone: true, podGone: true });

export const wantsMedium = (medium: 'Disk' | 'Memory', updatePolicy: 'Replace' | 'InPlace' = 'Replace'): Modifier =>
  withSpec({ storage: { medium, updatePolicy } });
export const allOnDisk = members(diskVoter('a'), diskVoter('b'), diskVoter('c'));
export const mixedMedia = members(diskVoter('a'), memoryVoter('b'), diskVoter('c'));
