// `status.members`. Pure.
import type { Space } from '../../../etcd/copy-space.ts';
import type { MemberRole, MemberStatus } from '../../../crd/schema/etcdcluster.ts';
import { bytes } from '../../../values/quantity.ts';
import { rfc3339 } from '../../../values/time.ts';
import { withoutUndefined } from '../../../values/without-undefined.ts';
import { hasStarted, isFormer } from '../assess/identity.ts';
import { answerOf, isHealthy, leaderOf, presumedVoters } from '../assess/members.ts';
import { steadySize } from '../assess/space.ts';
import { fullTroubleOf } from '../assess/troubles.ts';
import type { Member } from '../observed/member.ts';
import type { Observed } from '../observed/observed.ts';

export const memberStatuses = (o: Observed): MemberStatus[] =>
  o.members.filter((m) => !hasLeft(o, m)).map((m) => memberStatus(o, m));

/** Whether it is no member any more: only the kept PVC of a removed member exists, or only a ticket. */
const hasLeft = (o: Observed, m: Member): boolean =>
  m.pod === undefined &&
  ((isFormer(o, m) && m.latch.removed !== undefined) ||
    (o.membership.known && m.listed === undefined && m.claim === undefined));

function memberStatus(o: Observed, m: Member): MemberStatus {
  const before = o.cluster.status?.members?.find((b) => b.name === m.name);
  const state = { ...stateOf(o, m), ...versionOf(m, before) };
  return withoutUndefined<MemberStatus>({
    ...state,
    ...sizesOf(o, answerOf(m), before),
    id: m.listed?.id ?? m.latch.memberID,
    defragmentedTime: m.latch.defragmented,
    node: m.pod?.node,
    volume: volumeOf(m, before),
    sinceTime: before?.sinceTime !== undefined && sameState(before, state) ? before.sinceTime : rfc3339(o.now),
  });
}

/** The PersistentVolume with the member's data. That of another PVC with the same name does not count: the data is on the first one. */
const volumeOf = ({ claim, latch }: Member, before: MemberStatus | undefined): string | undefined =>
  latch.claimUID === undefined || latch.claimUID === claim?.uid
    ? (claim?.volumeName ?? before?.volume)
    : before?.volume;

/** Role, leadership and health of a member, for its status. */
function stateOf(o: Observed, m: Member) {
  const role = roleOf(o, m);
  const healthy = role !== 'removed' && isHealthy(m);
  return {
    name: m.name,
    role,
    leader: leaderOf(o) === m ? true : undefined,
    healthy,
    message: healthy ? undefined : whyUnhealthy(o, m, role).slice(0, 4096),
  };
}

function whyUnhealthy(o: Observed, m: Member, role: MemberRole): string {
  if (role !== 'removed') return fullTroubleOf(o, m);
  const removed = 'it has left the cluster';
  return m.pod?.deleting === true ? `${removed}; ${fullTroubleOf(o, m)}` : removed;
}

/** The version that the member reports. While it does not answer, the status keeps the last one. */
const versionOf = (m: Member, before: MemberStatus | undefined) => ({
  version: answerOf(m)?.version ?? before?.version,
});

/** `dbSize` and `dbSizeInUse` for a member's status, steadied so that small changes cause no write. */
export function sizesOf(o: Observed, space: Space | undefined, before: MemberStatus | undefined) {
  if (space === undefined) return {};
  return {
    dbSize: steadySize(o, before?.dbSize, bytes(space.dbSize)),
    dbSizeInUse: steadySize(o, before?.dbSizeInUse, bytes(space.dbSizeInUse)),
  };
}

function roleOf(o: Observed, m: Member): MemberRole {
  if (m.listed !== undefined) return m.listed.isLearner ? 'learner' : 'voter';
  if (isFormer(o, m)) return 'removed';
  if (presumedVoters(o).includes(m)) return 'voter';
  return hasStarted(m) ? 'learner' : 'joining';
}

/** The fields of a member's status whose change resets `sinceTime`. */
const stateKeys = ['role', 'leader', 'healthy', 'version', 'message'] as const;
type State = { readonly [K in (typeof stateKeys)[number]]?: MemberStatus[K] | undefined };
const sameState = (a: State, b: State): boolean => stateKeys.every((key) => a[key] === b[key]);
