// Says why the operator cannot read the membership list: quorum is lost, members start, or the operator is cut off.
// This rule changes nothing. The rules in startup/ create the missing Pods.
import { etcdSnapshots, group } from '../../../../crd/kinds.ts';
import { annotations } from '../../../../crd/labels.ts';
import { availableConditionOf, type SurvivingData } from '../../../../crd/helpers/recovery.ts';
import { quorumSize as quorumOf } from '../../../../etcd/quorum.ts';
import { printableJSON } from '../../../../values/printable.ts';
import { formatList, formatShortList } from '../../../../values/sentence.ts';
import { rfc3339 } from '../../../../values/time.ts';
import { mayHavePod, dataLossReason } from '../../assess/data.ts';
import { latchedClusterID } from '../../assess/identity.ts';
import { isInMemory } from '../../assess/medium.ts';
import { isOnDeadNode, formatMemberNames, presumedVoters } from '../../assess/members.ts';
import { isBlocked, isNewMemberOverdue } from '../../assess/new-members.ts';
import { isDefragmenting } from '../../assess/space.ts';
import { awaitsLeader, claimOfAbandonedRecovery, dataLeft, isLeaderless } from '../../assess/survivor.ts';
import { formatDetailedMemberProblems } from '../../assess/member-problems.ts';
import { hasTimerLasted, refusingTimer } from '../../assess/timers.ts';
import { kubectl, clusterResourceRef } from '../../gates/commands.ts';
import {
  autoRecoveryDueAt,
  advisedRestore,
  pvcNewerThanSnapshots,
  recoverQuorumCommand,
  restoreLastSnapshotCommand,
} from '../../gates/restore/quorum-loss.ts';
import { stalled, wait, type Held, type Rule } from '../../gates/rule.ts';
import { stallOnTLSFailure } from '../../gates/tls.ts';
import { isSilentAnswer } from '../../observed/answer.ts';
import { isVoterRemoval, hasSuspectData, isQuarantined } from '../../observed/latch.ts';
import type { ObservedMember } from '../../observed/member.ts';
import type { Observed } from '../../observed/observed.ts';
import { describeClientImpact, slowMemberAdvice, waitForSlowMembers } from '../../gates/slow-members.ts';

/** Verdict fields that skip the rules which need a quorum. */
const lacksQuorum = { lacks: ['quorum'] } as const;

/** The presumed voters, and the size of their quorum. */
interface QuorumCount {
  readonly voters: readonly ObservedMember[];
  /** How many voters make a quorum. */
  readonly needed: number;
}

/** The rule that reports why no quorum answers: it is lost, members start, or the operator is cut off. It changes nothing. */
export const quorumRule = {
  name: 'quorum',
  does: 'Says why the operator cannot read the membership list: quorum is lost, members start, or the operator is cut off.',
  avoids: 'The membership is changed by a list that no quorum confirmed.',
  decide(o: Observed): Held | undefined {
    if (o.membership.known || latchedClusterID(o) === undefined) return undefined;
    const voters = presumedVoters(o);
    const count = { voters, needed: quorumOf(voters.length) };
    return (
      stallOnDataLoss(o, count) ??
      waitForDefragmentation(count) ??
      stallOnAuthentication(o, count) ??
      waitForSlowMembers(o, voters, count.needed) ??
      stallOnUnreachable(o, count) ??
      waitForStartingMembers(o, count) ??
      waitForElection(o, count) ??
      stallOnQuorumLoss(o, count)
    );
  },
} as const satisfies Rule;

/** Whether only the operator has no access, because of the network, TLS or authentication. All members can be healthy then. */
export const isOperatorCutOff = (o: Observed): boolean =>
  ['Unreachable', 'TLSFailed', 'AuthenticationOn'].includes(quorumRule.decide(o)?.reason ?? '');

/** Says how many members must answer for the cluster to work again. */
function describeQuorumCondition({ voters, needed }: QuorumCount): string {
  const members = voters.length === 1 ? 'its only member answers' : `${formatMemberCount(needed, voters)} answer`;
  return `The cluster works again as soon as ${members}.`;
}

/** Formats a count as `2 of 3 members`. */
const formatMemberCount = (count: number, { length }: readonly ObservedMember[]): string =>
  `${String(count)} of ${String(length)} members`;

/** Stalls if so many members have lost their data that the others are no quorum, even if all of them run. */
function stallOnDataLoss(o: Observed, { voters, needed }: QuorumCount): Held | undefined {
  const lost = voters.filter((m) => dataLossReason(o, m) !== undefined);
  if (voters.length - lost.length >= needed) return undefined;
  const left = dataLeft(o);
  return stalled('QuorumLost', `The cluster accepts no writes: quorum is lost, because ${describeLostData(lost)}.`, {
    next: `${describeSurvivingData(o, left)} The operator deletes nothing.`,
    action: dataLossAdvice(o, left),
    ...lacksQuorum,
  });
}

/** Says which members have lost their data, and which only their PVC. A volume can exist without its PVC, for example if its class keeps volumes. */
function describeLostData(members: readonly ObservedMember[]): string {
  if (members.length === 0) return 'no member is left';
  const onVolume = members.filter(({ volumeLeft }) => volumeLeft !== undefined);
  const others = members.filter((m) => !onVolume.includes(m));
  const causes = [
    ...(others.length === 0 ? [] : [`the data of ${formatMemberNames(others)} is lost`]),
    ...(onVolume.length === 0 ? [] : [`${formatMemberNames(onVolume)} lost the PVC, but not the volume`]),
  ];
  return formatList(causes);
}

/** Members whose data is in the memory of a Pod that runs. No other Pod can copy it. */
const inMemorySurvivors = (o: Observed): readonly ObservedMember[] =>
  presumedVoters(o).filter((m) => isInMemory(o, m) && m.answer.reachable);

/** Says which members still have data after a quorum loss, and up to which log index. */
function describeSurvivingData(o: Observed, { survivors }: SurvivingData): string {
  const { cluster, members } = o;
  const inMemory = inMemorySurvivors(o);
  if (inMemory.length > 0) return `${formatMemberNames(inMemory)} still has data in memory, until its Pod ends.`;
  const known = cluster.status?.quorumLoss?.survivors;
  const all = survivors.map((name) => {
    const { answer, latch = {} } = members.find((m) => m.name === name) ?? {};
    const index = answer?.reachable === true ? answer.raftIndex : known?.find((m) => m.name === name)?.lastIndex;
    const notes = [
      ...(index === undefined ? [] : [`up to log index ${String(index)}`]),
      ...(hasSuspectData(latch) ? ['possibly wrong'] : []),
    ];
    return notes.length === 0 ? name : `${name} (${notes.join(', ')})`;
  });
  if (all.length === 0) return describeRemainingData(o);
  return `Data is left on ${formatShortList(all, 2)}. Later writes are lost if only other members had them.`;
}

/** The status text if no running member has data. It names a PVC that still has some: of a stopped member, or from before the last recovery. */
function describeRemainingData(o: Observed): string {
  const stopped = claimOfAbandonedRecovery(o);
  if (stopped !== undefined)
    return `The PVC ${stopped} has the data of a stopped member, possibly without the last writes.`;
  const pvc = pvcNewerThanSnapshots(o);
  const since = o.cluster.status?.recoveries?.at(-1)?.time ?? '';
  return pvc === undefined
    ? 'No member that runs has data.'
    : `No member has data. The old PVC ${pvc} has the data from before the recovery at ${since}.`;
}

/** Tells the user how to recover: from survivors, an old PVC or a snapshot. */
function dataLossAdvice(o: Observed, left: SurvivingData): string {
  const [inMemory] = inMemorySurvivors(o);
  if (inMemory !== undefined) {
    const read = kubectl(o, `exec ${inMemory.name} -- etcdctl get "" --prefix --consistency=s -w json`);
    return `The operator cannot copy data from memory. Save the keys that you need: ${read}. Then delete the cluster, and create it again.`;
  }
  const due = autoRecoveryDueAt(o);
  const command = recoverQuorumCommand(o, left);
  if (command !== undefined)
    return `To continue with the data that is left, run ${command}.${autoRecoveryMessage(due)}`;
  if (left.away.length > 0) return absentMembersAdvice(o, left);
  if (o.restoreAsked !== undefined) return `Wait for the restore of EtcdOperation ${o.restoreAsked.operation}.`;
  return (
    oldPVCAdvice(o, left) ??
    migrationSourceAdvice(o) ??
    `No data is left. ${privateKeyAdvice(o)}${snapshotRestoreAdvice(o, due)}`
  );
}

/** The status sentence on which Secret must have the private key to decrypt the backup of the advised restore. Empty if none is needed. */
function privateKeyAdvice(o: Observed): string {
  const secret = advisedRestore(o)?.decryptionSecret;
  return secret === undefined ? '' : `Secret ${secret} must have the private key. `;
}

/** The advice to recover from an old PVC. Undefined if there is none, or a snapshot has newer data. */
function oldPVCAdvice(o: Observed, left: SurvivingData): string | undefined {
  const command = left.oldPVC && recoverQuorumCommand(o, left, { survivor: left.oldPVC });
  if (command === undefined) return undefined;
  const old = `To continue with the data of the old PVC, run ${command}.`;
  if (pvcNewerThanSnapshots(o) !== undefined) return old;
  return o.restore?.lastResort === undefined || left.oldPVC === claimOfAbandonedRecovery(o)
    ? `Look for a newer snapshot first: ${listSnapshotsCommand(o)}. ${old}`
    : undefined;
}

/** The advice if a migrated cluster loses all data before its first snapshot. The source can still have everything up to the takeover. */
function migrationSourceAdvice({ cluster, restore }: Observed): string | undefined {
  const time = cluster.status?.switch?.takeoverTime;
  return time === undefined || restore?.lastResort !== 'None'
    ? undefined
    : `This cluster has no snapshot, but the source of its migration had the data up to ${time}. Restore a snapshot of the source in place. If nothing is left there, create the cluster again.`;
}

/** The kubectl command that lists the EtcdSnapshots of the namespace. */
const listSnapshotsCommand = (o: Observed): string => kubectl(o, `get ${etcdSnapshots.plural}.${group}`);

/** The advice if no data is left. It asks to delete nothing until the operator has read all snapshots, because one can exist. */
function snapshotRestoreAdvice(o: Observed, due: number | undefined): string {
  const { storage, recovery } = o.cluster.spec;
  const remove = kubectl(o, `delete ${clusterResourceRef(o)}`);
  if (o.restore?.lastResort === 'None') return `Delete the cluster and create it again: ${remove}.`;
  const restore = advisedRestore(o);
  const command = restoreLastSnapshotCommand(o);
  if (restore === undefined || command === undefined)
    return `Look for a snapshot before you delete anything: ${listSnapshotsCommand(o)}.`;
  if (storage.medium === 'Memory')
    return `To go back to the last snapshot, delete the cluster: ${remove}. Then create it again with \`storage.medium: Disk\` and \`bootstrap.restore: ${printableJSON(JSON.stringify(restore))}\`.`;
  const isAutomatic = recovery.quorumLoss?.policy === 'Snapshot';
  return `To go back to the last snapshot, run ${command}.${isAutomatic ? autoRecoveryMessage(due) : ''}`;
}

/** The sentence on when the operator recovers from a quorum loss by itself. Empty if it never does. */
const autoRecoveryMessage = (due: number | undefined): string =>
  due === undefined ? '' : ` The operator does this by itself at ${rfc3339(due)}.`;

/** Tells the user to bring unavailable members back, with a command for the case that they never return. */
function absentMembersAdvice(o: Observed, left: SurvivingData): string {
  const command = recoverQuorumCommand(o, left, { givenUp: left.away });
  const first = `Bring ${formatShortList(left.away)} back.`;
  return command === undefined
    ? first
    : `${first} Only if that is impossible, continue without their data: run ${command}.`;
}

/** Waits if a defragmentation blocks the cluster: that of the only member, or of several at once by the hand of a person. */
function waitForDefragmentation({ voters }: QuorumCount): Held | undefined {
  const silent = voters.filter(isDefragmenting);
  if (silent.length === 0) return undefined;
  const message = `The cluster answers no client while ${formatMemberNames(silent)} gives unused space back to the disk.`;
  return wait('Defragmenting', message, {
    next: 'This takes up to 20 s for each GB of data.',
    ...lacksQuorum,
  });
}

/** Stalls if the members run, but refuse the operator for lack of a user. */
function stallOnAuthentication(o: Observed, { voters, needed }: QuorumCount): Held | undefined {
  const asking = voters.filter(({ answer }) => answer.asksForUser === true);
  const [first] = asking;
  if (first === undefined || asking.length < needed) return undefined;
  return stalled(
    'AuthenticationOn',
    `The operator can neither see nor change the cluster: authentication is on in etcd. ${describeClientImpact(voters)}`,
    {
      action: `Turn authentication off: ${kubectl(o, `exec ${first.name} -- etcdctl --user root:PASSWORD auth disable`)}.`,
      ...lacksQuorum,
    },
  );
}

/** Stalls if healthy kubelets report that the members run, but no member answers the operator. */
function stallOnUnreachable(o: Observed, { voters, needed }: QuorumCount): Held | undefined {
  const silent = voters.filter((m) => isReportedRunning(o, m) && isOutOfReach(o, m) && !awaitsLeader(m));
  if (silent.length < needed || voters.some((m) => m.answer.reachable)) return undefined;
  const failure = stallOnTLSFailure(o, silent, lacksQuorum.lacks);
  if (failure !== undefined) return failure;
  return stalled(
    'Unreachable',
    `The operator reaches no member, but ${formatMemberNames(silent)} ${silent.length === 1 ? 'runs' : 'run'}. ${describeClientImpact(voters)}`,
    {
      action: `Find why port 2379 of the Pods does not answer: a NetworkPolicy (${kubectl(o, 'get networkpolicies')}), a missing route, or very busy nodes.`,
      ...lacksQuorum,
    },
  );
}

/** Whether the network drops or rejects connections to the member. If etcd itself refused them for a minute, its readiness probe would have failed. */
const isOutOfReach = (o: Observed, m: ObservedMember): boolean =>
  isSilentAnswer(m.answer) || hasTimerLasted(o, refusingTimer(m), 60_000);

/** Whether the kubelet of a live node reports the member as running and ready. */
const isReportedRunning = (o: Observed, m: ObservedMember): boolean =>
  m.pod?.container.state === 'running' && m.pod.containersReady && !m.pod.deleting && !isOnDeadNode(o, m);

/** Waits for quorum while voters are still starting. */
function waitForStartingMembers(o: Observed, count: QuorumCount): Held | undefined {
  const members = count.voters.filter((m) => isStarting(o, m) && !isRetryingAfterCrash(o, m));
  if (members.length === 0) return undefined;
  const blocked = members.filter((m) => isBlocked(o, m));
  const advice =
    blocked.length === 0
      ? {}
      : { action: `Fix what keeps ${formatMemberNames(blocked)} from starting: \`status.members\` says what.` };
  return wait('WaitingForQuorum', `The cluster accepts no writes while members start: ${formatMemberNames(members)}.`, {
    next: describeQuorumCondition(count),
    ...advice,
    ...lacksQuorum,
  });
}

/** Whether the member has crashed, quorum is reported as lost, and its new process shows no progress yet. In a crash loop, each one runs for a moment. */
function isRetryingAfterCrash({ cluster }: Observed, m: ObservedMember): boolean {
  if (m.pod?.deleting !== false || m.answer.reachable || awaitsLeader(m)) return false;
  const { code = 0 } = m.pod.container.end ?? {};
  return ![0, rebootExitCode].includes(code) && availableConditionOf(cluster.status)?.reason === 'QuorumLost';
}

/** What the container runtime reports for a process that ended with its node. */
const rebootExitCode = 255;

/** Whether the member's Pod is about to be created or scheduled, or has not run for long enough to answer. */
function isStarting(o: Observed, m: ObservedMember): boolean {
  if (m.pod === undefined) return mayHavePod(o, m);
  if (isOnDeadNode(o, m)) return false;
  const { deleting, containersReady, container } = m.pod;
  if (container.state === 'pending') return !isNewMemberOverdue(o, m);
  if (deleting || container.state === 'awaitsTicket') return true;
  const isRefused = !m.answer.reachable && m.answer.refused === true && !awaitsLeader(m);
  return container.state === 'running' && (!containersReady || isRefused);
}

/** Waits if a quorum runs without a leader. An election takes about a second, and is no reason for an alarm. */
function waitForElection(o: Observed, { voters, needed }: QuorumCount): Held | undefined {
  if (voters.filter((m) => m.answer.reachable || awaitsLeader(m)).length < needed) return undefined;
  if (isLeaderless(o)) return stallOnNoLeader(o, voters);
  const advice =
    voters.length === 1
      ? slowMemberAdvice(o, voters)
      : `If this takes longer than a minute, find ${peerNetworkHint(o)}.`;
  return wait('WaitingForLeader', 'The cluster accepts no writes until its members have elected a leader.', {
    next: 'An election takes about a second.',
    action: adoptDepartingClaimAdvice(o) ?? advice,
    ...lacksQuorum,
  });
}

/** Stalls after a minute without a leader. Only a person can know whether other voters ever come back. */
function stallOnNoLeader(o: Observed, voters: readonly ObservedMember[]): Held {
  const command = recoverQuorumCommand(o, dataLeft(o));
  const without = command === undefined ? '' : ` If other members are lost for good, run ${command}.`;
  const [only, ...others] = voters.filter(awaitsLeader);
  const isAlone = others.length === 0;
  const who = isAlone
    ? `${only?.name ?? ''} runs, but has`
    : `${formatMemberNames(voters.filter(awaitsLeader))} run, but have`;
  const unknown = 'etcd waits for members that the operator does not know';
  return stalled('QuorumLost', `The cluster accepts no writes: ${who} found no leader for a minute.`, {
    next: `${isAlone ? `Probably ${unknown}` : `They cannot connect to each other, or ${unknown}`}. The operator deletes nothing.`,
    action: `${adoptDepartingClaimAdvice(o) ?? (isAlone ? 'Bring these members back.' : `Find ${peerNetworkHint(o)}.`)}${without}`,
    ...lacksQuorum,
  });
}

/** The hint on what can block the peer port between members. Completes "Find …". */
const peerNetworkHint = (o: Observed): string =>
  `what blocks port 2380 between the Pods: a NetworkPolicy (${kubectl(o, 'get networkpolicies')}), or DNS`;

/**
 * The advice to adopt the PVC of a member that was about to be removed. The operator notes a removal before it removes the member. If the cluster was
 * deleted in between, the member can still be a voter, but the new cluster does not adopt its PVC.
 */
function adoptDepartingClaimAdvice(o: Observed): string | undefined {
  const id = latchedClusterID(o);
  const noted = o.retained.filter(
    ({ latch }) => latch.clusterID === id && isVoterRemoval(latch.removed) && !isQuarantined(latch),
  );
  if (noted.length === 0) return undefined;
  const pvcs = noted.map(({ name }) => name).join(' ');
  return `If no leader is elected, the cluster needs a member that was about to be removed. Take its PVC over: ${kubectl(o, `annotate pvc ${pvcs} ${annotations.removed}-`)}.`;
}

/**
 * Stalls because too many members are down. The operator has done all that is possible without quorum. Nodes can come back by themselves, but the user
 * has to find that out.
 */
function stallOnQuorumLoss(o: Observed, count: QuorumCount): Held {
  const { voters } = count;
  const down = voters.filter((m) => !m.answer.reachable);
  const who =
    down.length === 1
      ? formatDetailedMemberProblems(o, down)
      : `${formatMemberCount(down.length, voters)} do not answer: ${formatMemberNames(down)}`;
  const inMemory = voters.some((m) => isInMemory(o, m));
  return stalled('QuorumLost', `The cluster accepts no writes: quorum is lost. ${who}.`, {
    next: `${describeQuorumCondition(count)} The operator deletes nothing.`,
    action: `Fix what keeps members down: \`status.members\` says what.${inMemory ? ' Delete no Pod: the data is in its memory.' : giveUpMembersAdvice(o)}`,
    ...lacksQuorum,
  });
}

/** The advice to recover without the unavailable members, if that is possible. */
function giveUpMembersAdvice(o: Observed): string {
  const left = dataLeft(o);
  const command = left.away.length === 0 ? undefined : recoverQuorumCommand(o, left, { givenUp: left.away });
  return command === undefined ? '' : ` Only if ${formatShortList(left.away)} never come back, run ${command}.`;
}
