// The pulse of a resting cluster: one call to each member, and whether the answers are those of the last observation.
// One member after another tells its status: leader, alarms and sizes. The others answer a linearizable read of the membership list.
import { endpointOf, type Asked } from '../../../etcd/endpoint.ts';
import type { Etcd, Member, Status } from '../../../etcd/etcd.ts';
import { same } from '../../../values/same.ts';
import { answerOf, listedMembers, type Reachable } from '../assess/members.ts';
import { isRoughly } from '../assess/space.ts';
import { answerOfStatus, listedMember } from '../observed/answer.ts';
import type { Observed } from '../observed/observed.ts';

export interface Pulse {
  /** The last observation, and the members that it has asked. */
  readonly observed: Observed;
  readonly asked: readonly Asked[];
  /** Counts the pulses of the cluster. */
  readonly turn: number;
}

/** Short, because an observation follows, which gives the member the usual time. */
const deadlineMs = 1_000;

/** Resolves at the first answer that differs or fails. */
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

/** Each write of a client changes them. */
const withoutNumbers = (answer: Reachable): Reachable => ({
  ...answer,
  raftIndex: 0,
  raftAppliedIndex: 0,
  dbSize: 0,
  dbSizeInUse: 0,
});
