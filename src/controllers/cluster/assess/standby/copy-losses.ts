// The members of a standby that a switch must do without. Pure.
import type { FedCopy } from '../../../../agent/protocol/feed-task.ts';
import { quorum } from '../../../../etcd/quorum.ts';
import type { Member } from '../../observed/member.ts';
import type { Observed } from '../../observed/observed.ts';
import { whyDataGone } from '../data.ts';
import { isOnDeadNode } from '../members.ts';
import { copyMembers, namedCopy, namesOfCopy } from './standby.ts';

const isAway = (o: Observed, m: Member): boolean =>
  m.pod?.containersReady !== true || m.pod.deleting || isOnDeadNode(o, m);

/**
 * Whether the data of the member is lost, or its PVC is being deleted while it is unavailable. A PVC stays in deletion for as long as its Pod is on a dead
 * node.
 */
const isLost = (o: Observed, m: Member): boolean =>
  whyDataGone(o, m) !== undefined || (m.claim?.deleting === true && isAway(o, m));

/** The members that never run again. One that is only unavailable can know that the votes are removed, and must not be skipped. */
export const lostNames = (o: Observed): readonly string[] =>
  namesOfCopy(o).filter((name) => !o.members.some((m) => m.name === name && !isLost(o, m)));

/** The members that do not run now, and have not lost their data. */
export const awayMembers = (o: Observed): readonly Member[] =>
  copyMembers(o).filter((m) => isAway(o, m) && !isLost(o, m));

/** Whether the standby keeps a majority without so many members. Each acknowledged write is on one of a majority, before the takeover and after it. */
export function isMajorityWithout(o: Observed, missing: number): boolean {
  const { length } = namesOfCopy(o);
  return length - missing >= quorum(length);
}

/** The standby as the feeder's orders for a switch describe it. Only a takeover needs to skip lost members. */
export function copyToSwitch(o: Observed): FedCopy {
  const [copy, names] = [namedCopy(o), o.standby?.phase === 'TakingOver' ? lostNames(o) : []];
  const lost = copy.members.filter(({ name }) => names.includes(name));
  if (lost.length === 0) return copy;
  const members = copy.members.filter((each) => !lost.includes(each));
  return { ...copy, members, lostURLs: lost.map(({ peerURL }) => peerURL) };
}
