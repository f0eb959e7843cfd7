import { replaceAfterMs } from '../../../../crd/helpers/recovery.ts';
import { metricsPort } from '../../../../etcd/arguments.ts';
import { failuresTolerated, quorumSize } from '../../../../etcd/quorum.ts';
import { withoutUndefined } from '../../../../values/without-undefined.ts';
import { activeVoterCount, isAnnouncingVoter } from '../../assess/announcement.ts';
import { isDisconnected, isConnectionUndecided } from '../../assess/connections.ts';
import { exitedOnInconsistentData } from '../../assess/data.ts';
import { isFailing } from '../../assess/degraded/incidents.ts';
import { awaitsDNS } from '../../assess/dns.ts';
import {
  announcementRetryMs,
  isBlamedOnSpec,
  isDown,
  mayBeDefragmentingAtStart,
  isRestarting,
  isVisiblyDown,
  mayBeLoadingDatabase,
} from '../../assess/down.ts';
import { hasCrashedOnFullVolume } from '../../assess/full-volume.ts';
import { clusterName } from '../../assess/identity.ts';
import { formatMembersNotInState } from '../../assess/member-problems.ts';
import {
  healthyVoters,
  isHealthy,
  isOnDeadNode,
  isVoter,
  formatMemberNames,
  voterCount,
  isSlow,
} from '../../assess/members.ts';
import { awaitsPlatform } from '../../assess/pod-start.ts';
import { isDefragmenting } from '../../assess/space.ts';
import { formatChangedFields } from '../../assess/trial.ts';
import type { ObservedMember } from '../../observed/member.ts';
import type { Observed } from '../../observed/observed.ts';
import { describeNextMitigation } from '../degraded/degraded.ts';
import { replaceFaultyMemberAdvice } from '../outages/disk-faults.ts';
import { dnsAdvice, dnsCause } from '../outages/dns.ts';
import { fullVolumeAdvice } from '../outages/full-volume.ts';
import { podStartAdvice } from '../outages/pod-start.ts';
import { wait, waitUntil, type Held, type Rule } from '../shared/rule.ts';
import { slowMemberAdvice } from '../shared/slow-members.ts';
import { replacementDueAt, departureOf } from './leaving.ts';

/**
 * The rule that reports unhealthy voters, the remaining fault tolerance, and when they are replaced. It changes
 * nothing.
 */
export const healthRule: Rule = {
  name: 'health',
  does: 'Says which member is down, how many more the cluster can lose, and when the member is replaced.',
  avoids: 'The status looks fine while a member is down.',
  decide(o) {
    // Other rules report members that leave, restart or defragment.
    const silent = o.members.filter((m) => isVoter(m) && !isHealthy(m) && !isReportedElsewhere(o, m));
    const unhealthy = silent.filter((m) => !isAnnouncingVoter(o, m));
    if (unhealthy.length === 0) return waitForNewVoters(o, silent);
    const held = wait(
      'MemberDown',
      `${describeFaultTolerance(o)} ${formatMembersNotInState('healthy', o, unhealthy)}.`,
      outlookOf(o, unhealthy),
    );
    const dead = unhealthy.flatMap((m) => replacementDueAt(o, m) ?? []);
    return dead.length === 0 ? held : waitUntil(Math.min(...dead), held);
  },
};

/** Reports new voters that wait for their announcement. */
function waitForNewVoters(o: Observed, members: readonly ObservedMember[]): Held | undefined {
  if (members.length === 0) return undefined;
  return wait(
    'WaitingForMembers',
    `Clients cannot use ${formatMemberNames(members)} yet: a new voter serves none until etcd has confirmed its address.`,
    { next: `This usually takes about ${String(Math.round(announcementRetryMs(o) / 1000))} s.` },
  );
}

/** Whether another rule reports this member, because it leaves, restarts or defragments. */
const isReportedElsewhere = (o: Observed, m: ObservedMember): boolean =>
  departureOf(o, m) !== undefined || isRestarting(o, m) || isDefragmenting(m);

function describeFaultTolerance(o: Observed): string {
  const more = failuresTolerated(voterCount(o), activeVoterCount(o));
  if (activeVoterCount(o) < quorumSize(voterCount(o))) return 'A quorum answers, but is not healthy.';
  if (more <= 0) return 'The cluster works, but cannot lose another member.';
  return `The cluster works, and can lose ${String(more)} more ${more === 1 ? 'member' : 'members'}.`;
}

/**
 * What happens next to the unhealthy members, and what the user can do. The time of a replacement is in `untilTime`, so
 * the text stays the same.
 */
function outlookOf(o: Observed, unhealthy: readonly ObservedMember[]): Pick<Held, 'next' | 'action'> {
  const all = unhealthyMemberCases.flatMap((outlook) => {
    const members = unhealthy.filter((m) => unhealthyMemberCases.find(({ is }) => is(o, m)) === outlook);
    return members.length === 0 ? [] : [outlook.describe(o, members)];
  });
  const grow = unhealthy.some((m) => hasCrashedOnFullVolume(o, m)) ? [fullVolumeAdvice(o)] : [];
  const action =
    replaceFaultyMemberAdvice(o, unhealthy) ?? [...grow, ...all.flatMap((each) => each.action ?? [])].join(' ');
  return { next: all.map(({ next }) => next).join(' '), ...(action === '' ? {} : { action }) };
}

/** One kind of unhealthy member: a predicate that recognizes it, and the status texts on what happens next. */
interface UnhealthyMemberCase {
  readonly is: (o: Observed, m: ObservedMember) => boolean;
  readonly describe: (
    o: Observed,
    members: readonly ObservedMember[],
  ) => { readonly next: string; readonly action?: string };
}

/**
 * The kinds of unhealthy members, each with the status texts on what happens next. The first that applies to a member
 * counts.
 */
const unhealthyMemberCases: readonly UnhealthyMemberCase[] = [
  {
    is: (_, m) => exitedOnInconsistentData(m),
    describe: (_, members) => ({
      next: `${notReplacedMessage(members)}, because a person must decide which data is right.`,
    }),
  },
  {
    is: awaitsDNS,
    describe: (o, members) => ({
      next: `${notReplacedMessage(members)}, because ${dnsCause}: a new member would fail too.`,
      action: dnsAdvice(o),
    }),
  },
  { is: isFailing, describe: (o) => ({ next: describeNextMitigation(o) }) },
  {
    is: (_, m) => m.answer.reachable,
    describe: (_, members) => ({ next: `${notReplacedMessage(members)}, because etcd still answers.` }),
  },
  {
    is: (_, m) => m.pod === undefined && m.claim?.deleting === true,
    describe: (_, members) => ({
      next: `When Kubernetes has deleted the PVC, the operator replaces ${formatMemberNames(members)}.`,
    }),
  },
  {
    is: (o, m) => mayBeDefragmentingAtStart(o, m) || mayBeLoadingDatabase(o, m),
    describe: () => ({
      next: 'etcd starts. Possibly the member defragments its database first, which can take some minutes.',
    }),
  },
  {
    is: (o, m) => isBlamedOnSpec(o, m) && awaitsPlatform(m),
    describe: (o, members) => ({
      next: `${notReplacedMessage(members)}, because no healthy member has the same spec yet.`,
      ...withoutUndefined({ action: podStartAdvice(o, members) }),
    }),
  },
  {
    is: isBlamedOnSpec,
    describe: (o, members) => ({
      next: `${notReplacedMessage(members)}, because no healthy member has the same spec: a new member would fail too.`,
      action: `Fix or revert ${formatChangedFields(o)}.`,
    }),
  },
  {
    is: (o, m) => isDown(o, m) && replaceAfterMs(o.cluster.spec) !== undefined,
    describe: (o, members) => ({
      next: `After ${o.cluster.spec.recovery.replaceAfter} of downtime, the operator replaces ${formatMemberNames(members)}.`,
    }),
  },
  {
    is: isDown,
    describe: (_, members) => ({
      next: `${notReplacedMessage(members)}, because recovery.replaceAfter is Never.`,
      action: 'Repair the member, or set recovery.replaceAfter, for example to 5m.',
    }),
  },
  {
    is: (_, m) => isSlow(m),
    describe: (o, members) => ({
      next: `etcd is slow or hangs. The operator replaces ${formatMemberNames(members)} only if its metrics show a stall, or it loses its connections.`,
      action: slowMemberAdvice(o, members),
    }),
  },
  {
    is: (o, m) => healthyVoters(o).some((voter) => isConnectionUndecided(o, voter, m)),
    describe: (_, members) => ({
      next: `Other members are possibly still connected to ${formatMemberNames(members)}. The operator knows that within two minutes.`,
    }),
  },
  {
    is: (o, m) => peerConnectionReports(o, m).includes(true),
    describe: (o, members) => ({
      next: `${notReplacedMessage(members)}, because other members report working connections.`,
      ...(members.some((m) => isRunning(o, m)) && {
        action: 'If this lasts, look for a NetworkPolicy that blocks the operator, or a missing route to the Pod.',
      }),
    }),
  },
  {
    is: (o, m) => !isVisiblyDown(o, m) && !m.answer.reachable && m.answer.refused === true,
    describe: () => ({ next: 'etcd has just ended or is starting. The kubelet reports this soon.' }),
  },
  {
    is: (o, m) => !isVisiblyDown(o, m) && o.nodes[m.pod?.node ?? ''] === undefined,
    describe: (_, members) => ({
      next: `${notReplacedMessage(members)}, because the last report of the kubelet was good.`,
      action: 'Check the node yourself. To let the operator read Nodes, set rbac.clusterRead=true in the Helm chart.',
    }),
  },
  {
    is: (o, m) => !isVisiblyDown(o, m),
    describe: (o, members) => ({
      next: `The operator replaces ${formatMemberNames(members)} only if the probes of the kubelet fail too.`,
      action:
        'If this lasts, look for a NetworkPolicy that blocks the member. If etcd hangs, restart it: ' +
        `\`kubectl -n ${clusterName(o).namespace} delete pod ${members.map(({ name }) => name).join(' ')}\`.`,
    }),
  },
  {
    is: () => true,
    describe: (_, members) => ({
      next: `${notReplacedMessage(members)}, because no healthy member reports its connections.`,
      action: `Look for a NetworkPolicy that blocks port ${String(metricsPort)} between the operator and the members.`,
    }),
  },
];

/** The start of a status sentence on why these unhealthy members are not replaced. */
const notReplacedMessage = (members: readonly ObservedMember[]): string =>
  `The operator does not replace ${formatMemberNames(members)}`;

/** Whether the container runs on a live node. If not, connections that other members report are some seconds old. */
const isRunning = (o: Observed, m: ObservedMember): boolean =>
  m.pod?.container.state === 'running' && !m.pod.deleting && !isOnDeadNode(o, m);

/** For each healthy voter that reports its connections: whether it is connected to this member. */
const peerConnectionReports = (o: Observed, m: ObservedMember): readonly boolean[] =>
  healthyVoters(o).flatMap((voter) => {
    const left = isDisconnected(o, voter, m);
    return left === undefined ? [] : [!left];
  });
