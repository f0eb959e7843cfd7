// The health probe of an idle cluster: one call to each member, and whether the answers match the last observation.
// In rotation, one member reports its status: leader, alarms and sizes. The others answer a linearizable read of the membership list.
import { endpointOf, type Asked } from '../../../etcd/endpoint.ts';
import type { Etcd, Member, Status } from '../../../etcd/etcd.ts';
import { same } from '../../../values/same.ts';
import { answerOf, listedMembers, type Reachable } from '../assess/members.ts';
import { isRoughly } from '../assess/space.ts';
import { answerOfStatus, listedMember } from '../observed/answer.ts';
import type { Observed } from '../observed/observed.ts';

/** The input of one health probe. */
export interface Pulse {
  /** The last observation, and the members that it has asked. */
  readonly observed: Observed;
  readonly asked: readonly Asked[];
  /** Counts the probes of the cluster, and so selects the member that reports its status. */
  readonly turn: number;
}

/** Short, because a full observation follows a failure, and gives the member the normal timeout. */
const deadlineMs = 1_000;

/** Probes the members: true if all answers match the last observation. Resolves to false at the first answer that differs or fails. */
export function isAsObserved(etcd: Etcd, { observed: o, asked, turn }: Pulse): Promise<boolean> {
  const calls = asked.flatMap((a, index) => {
    const at = endpointOf(a);
    const status = () => etcd.status(at, deadlineMs).then((found) => isSameStatus(o, a, found));
    const list = () => etcd.members(at, deadlineMs).then((found) => isSameList(o, found));
    if (asked.length === 1) return [status(), list()];
    return index === turn % asked.length ? status() : list();
  });
  return new Promise((resolve) => {
    const ends = calls.map(async (call) => (await call.catch(() => false)) || resolve(false));
    void Promise.all(ends).then(() => resolve(true));
  });
}

const isSameList = (o: Observed, found: readonly Member[]): boolean => same(found.map(listedMember), listedMembers(o));

function isSameStatus({ members }: Observed, { name }: Asked, found: Status): boolean {
  const member = members.find((m) => m.name === name);
  const before = member && answerOf(member);
  if (before === undefined) return false;
  const now = { ...answerOfStatus(found), linearizable: true };
  const hasSameSize = isRoughly(before.dbSize, now.dbSize) && isRoughly(before.dbSizeInUse, now.dbSizeInUse);
  return hasSameSize && same(withoutNumbers(before), withoutNumbers(now));
}

/** Zeroes the raft indexes and sizes, which each write of a client changes. */
const withoutNumbers = (answer: Reachable): Reachable => ({
  ...answer,
  raftIndex: 0,
  raftAppliedIndex: 0,
  dbSize: 0,
  dbSizeInUse: 0,
});
