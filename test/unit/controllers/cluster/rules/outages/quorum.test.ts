// Why the operator cannot read the membership list.
import { runningTimers } from '../../../../../../src/controllers/cluster/assess/running-timers.ts';
import {
  bootstrapping,
  claim,
  down,
  awaitingTicket,
  latched,
  member,
  members,
  noClaim,
  noPod,
  now,
  observed,
  pending,
  pod,
  running,
  unreachable,
  voter,
  withSpec,
  withStatus,
  withoutQuorum,
  knowingNoLeader,
  type MemberModifier,
} from '../../../../../support/builders/observed.ts';
import type { ObservedMember } from '../../../../../../src/controllers/cluster/observed/member.ts';
import { quorumRule } from '../../../../../../src/controllers/cluster/rules/outages/quorum.rule.ts';
import { nodeIs, timerRunningFor } from '../../../../../support/builders/leaving-members.ts';
import {
  outOfServiceCommand,
  recoverQuorumCommand,
  rulesNeedingQuorum,
} from '../../../../../support/builders/quorum-lost.ts';
import { testRuleTable } from '../../../../../support/rule-table.ts';

const slowRead = running({ linearizable: false, slow: true });
const slowStatus = unreachable('no answer', { slow: true });
const lostVolume = claim({ volumeGone: true });
const asksForUser = running({ linearizable: false, asksForUser: true });

const asksForUserEverywhere = { kind: 'stalled', reason: 'AuthenticationOn', holds: rulesNeedingQuorum } as const;

const refused = (): MemberModifier => (m) => ({
  ...m,
  answer: { reachable: false, why: 'ECONNREFUSED', refused: true },
});

const waitsForNode = (short: string) =>
  member(
    short,
    voter(),
    unreachable(),
    pod({ createdAt: now - 300_000, container: { state: 'pending', message: 'no node has room' } }),
  );

const threeWith = (c: ObservedMember) =>
  observed(members(member('a', voter(), down()), member('b', voter(), down()), c), withoutQuorum);

const startsAfterExit = (code: number) =>
  threeWith(
    member(
      'c',
      voter(),
      refused(),
      pod({ containersReady: false, container: { state: 'running', message: '', end: { code } } }),
    ),
  );
const reportedLost = withStatus({
  conditions: [
    {
      type: 'Available',
      status: 'False',
      reason: 'QuorumLost',
      message: '',
      observedGeneration: 1,
      lastTransitionTime: '2026-01-01T00:00:00Z',
    },
  ],
});

function refusedFor(ms: number, ...more: readonly MemberModifier[]) {
  const given = [members(...['a', 'b', 'c'].map((short) => member(short, voter(), refused(), ...more))), withoutQuorum];
  return observed(...given, ...runningTimers(observed(...given)).map((timer) => timerRunningFor(timer, ms)));
}

testRuleTable(quorumRule, {
  'ready members that refuse connections for a minute: the network rejects the operator': {
    given: refusedFor(60_000),
    expected: { kind: 'stalled', reason: 'Unreachable', holds: rulesNeedingQuorum },
    commands: ['kubectl -n prod get networkpolicies'],
  },
  'before that, their kubelets can be late': {
    given: refusedFor(59_000),
    expected: { kind: 'wait', reason: 'WaitingForQuorum', holds: rulesNeedingQuorum },
  },
  'members that are not ready can refuse for longer': {
    given: refusedFor(600_000, pod({ containersReady: false })),
    expected: { kind: 'wait', reason: 'WaitingForQuorum', holds: rulesNeedingQuorum },
  },
  'quorum stays lost while a crashing member runs for a moment': {
    given: reportedLost(startsAfterExit(1)),
    expected: { kind: 'stalled', reason: 'QuorumLost', holds: rulesNeedingQuorum },
  },
  'a restart after a crash is no lost quorum by itself': {
    given: startsAfterExit(1),
    expected: { kind: 'wait', reason: 'WaitingForQuorum', holds: rulesNeedingQuorum },
  },
  'a member starts after the reboot of its node': {
    given: reportedLost(startsAfterExit(255)),
    expected: { kind: 'wait', reason: 'WaitingForQuorum', holds: rulesNeedingQuorum },
  },
  'no report while the membership list is known': {
    given: observed(),
  },
  'no report before bootstrap': {
    given: observed(bootstrapping(member('a', awaitingTicket()))),
  },
  'waits for members that start': {
    given: observed(
      members(
        member('a', voter()),
        member('b', voter(), pending('its container is being created')),
        member('c', voter(), noPod()),
      ),
      withoutQuorum,
    ),
    expected: { kind: 'wait', reason: 'WaitingForQuorum', holds: rulesNeedingQuorum },
    names: ['shop-bbbbb', 'shop-ccccc'],
    mentions: ['2 of 3'],
  },
  'quorum is lost when no node takes the Pods for five minutes': {
    given: observed(members(member('a', voter()), waitsForNode('b'), waitsForNode('c')), withoutQuorum),
    expected: { kind: 'stalled', reason: 'QuorumLost', holds: rulesNeedingQuorum },
    names: ['shop-bbbbb', 'shop-ccccc'],
    mentions: ['2 of 3'],
    commands: [],
  },
  'quorum is lost when too many members ended, and none is starting': {
    given: observed(
      members(
        member('a', voter(), running({ linearizable: false, linearizableError: 'etcdserver: no leader' })),
        member('b', voter(), down()),
        member('c', voter(), down('OOMKilled')),
      ),
      withoutQuorum,
    ),
    expected: { kind: 'stalled', reason: 'QuorumLost', holds: rulesNeedingQuorum },
    names: ['shop-bbbbb', 'shop-ccccc'],
    commands: [],
  },
  'an election is a wait, not a lost quorum': {
    given: observed(
      members(
        member('a', voter(), running({ linearizable: false, linearizableError: 'no leader' })),
        member('b', voter(), running({ linearizable: false, linearizableError: 'no leader' })),
        member('c', voter(), unreachable()),
      ),
      withoutQuorum,
    ),
    expected: { kind: 'wait', reason: 'WaitingForLeader', holds: rulesNeedingQuorum },
    commands: ['kubectl -n prod get networkpolicies'],
  },
  'with storage in memory, the message warns not to delete Pods': {
    given: observed(
      withSpec({ storage: { size: '1Gi', medium: 'Memory' } }),
      members(
        member('a', noClaim(), voter(), down()),
        member('b', noClaim(), voter(), down()),
        member('c', noClaim(), voter()),
      ),
      withoutQuorum,
    ),
    expected: { kind: 'stalled', reason: 'QuorumLost', holds: rulesNeedingQuorum },
    commands: [],
    printed: true,
  },
  'members that run but do not answer: only the operator is cut off': {
    given: observed(
      members(
        member('a', voter(), unreachable()),
        member('b', voter(), unreachable()),
        member('c', voter(), unreachable()),
      ),
      withoutQuorum,
    ),
    expected: { kind: 'stalled', reason: 'Unreachable', holds: rulesNeedingQuorum },
    names: ['shop-aaaaa', 'shop-bbbbb', 'shop-ccccc'],
  },
  'members that end the connection because of TLS: clients have the same problem': {
    given: observed(
      members(
        ...['a', 'b', 'c'].map((short) =>
          member(
            short,
            voter(),
            pod({ tls: { peer: 'On', client: 'Require', trust: '' } }),
            unreachable('status at 10.0.0.1: certificate has expired', { ended: true }),
          ),
        ),
      ),
      withoutQuorum,
    ),
    expected: { kind: 'stalled', reason: 'TLSFailed', holds: rulesNeedingQuorum },
    names: ['shop-aaaaa'],
    commands: ['kubectl -n prod logs shop-aaaaa'],
  },
  'members that trust only an expired CA need new Pods': {
    given: observed(
      members(
        member(
          'a',
          voter(),
          pod({ tls: { peer: 'On', client: 'Require', trust: 'old' } }),
          unreachable('status at 10.0.0.1: certificate has expired', { ended: true }),
        ),
      ),
      withoutQuorum,
      (o) => ({ ...o, certificates: { peer: 'new', client: 'new', endsAt: o.now - 1 } }),
    ),
    expected: { kind: 'stalled', reason: 'TLSFailed', holds: rulesNeedingQuorum },
    commands: ['kubectl -n prod delete pod shop-aaaaa'],
  },
  'an only member whose read times out is slow': {
    given: observed(members(member('a', voter(), slowRead)), withoutQuorum),
    expected: { kind: 'wait', reason: 'MembersSlow', holds: rulesNeedingQuorum },
    commands: ['kubectl -n prod logs shop-aaaaa'],
  },
  'of several slow members, the advice names the leader': {
    given: observed(
      members(...['b', 'c'].map((short) => member(short, voter(), slowRead)), member('a', voter(), slowStatus)),
      withoutQuorum,
    ),
    expected: { kind: 'wait', reason: 'MembersSlow', holds: rulesNeedingQuorum },
    commands: ['kubectl -n prod logs shop-aaaaa'],
  },
  'a silent member with an open port is slow': {
    given: observed(members(member('a', voter(), slowStatus)), withoutQuorum),
    expected: { kind: 'wait', reason: 'MembersSlow', holds: rulesNeedingQuorum },
    commands: ['kubectl -n prod logs shop-aaaaa'],
  },
  'it stays slow when its readiness probe fails': {
    given: observed(
      members(member('a', voter(), slowStatus, pod({ containersReady: false, failsReadiness: true }))),
      withoutQuorum,
    ),
    expected: { kind: 'wait', reason: 'MembersSlow', holds: rulesNeedingQuorum },
    commands: ['kubectl -n prod logs shop-aaaaa'],
  },
  'a member that starts has an open port too': {
    given: observed(members(member('a', voter(), slowStatus, pod({ containersReady: false }))), withoutQuorum),
    expected: { kind: 'wait', reason: 'WaitingForQuorum', holds: rulesNeedingQuorum },
    names: ['shop-aaaaa'],
  },
  'reads that time out after the leader has ended mean an election': {
    given: observed(
      members(member('a', voter(), down()), member('b', voter(), slowRead), member('c', voter(), slowRead)),
      withoutQuorum,
    ),
    expected: { kind: 'wait', reason: 'WaitingForLeader', holds: rulesNeedingQuorum },
    commands: ['kubectl -n prod get networkpolicies'],
  },
  'timeouts alone are no loss of quorum while a member knows a leader': {
    given: observed(
      members(member('a', voter(), unreachable()), member('b', voter(), slowRead), member('c', voter(), unreachable())),
      withoutQuorum,
    ),
    expected: { kind: 'wait', reason: 'MembersSlow', holds: rulesNeedingQuorum },
    commands: ['kubectl -n prod logs shop-bbbbb'],
  },
  'a member without a leader confirms that the silent ones are down': {
    given: observed(
      members(
        member('a', voter(), unreachable()),
        member('b', voter(), slowRead, knowingNoLeader),
        member('c', voter(), unreachable()),
      ),
      withoutQuorum,
    ),
    expected: { kind: 'stalled', reason: 'QuorumLost', holds: rulesNeedingQuorum },
  },
  'an only member has no peers that could be blocked': {
    given: observed(members(member('a', voter(), running({ linearizable: false }))), withoutQuorum),
    expected: { kind: 'wait', reason: 'WaitingForLeader', holds: rulesNeedingQuorum },
    commands: ['kubectl -n prod logs shop-aaaaa'],
  },
  'without a ready Pod, clients are affected too': {
    given: observed(members(member('a', voter(), unreachable(), pod({ ready: false }))), withoutQuorum),
    expected: { kind: 'stalled', reason: 'Unreachable', holds: rulesNeedingQuorum },
    printed: true,
  },
  'members that ask for a user': {
    given: observed(members(...['a', 'b', 'c'].map((short) => member(short, voter(), asksForUser))), withoutQuorum),
    expected: asksForUserEverywhere,
    commands: ['kubectl -n prod exec shop-aaaaa -- etcdctl --user root:PASSWORD auth disable'],
  },
  'newer members that refuse even the status': {
    given: observed(
      members(member('a', voter(), unreachable('user name is empty', { asksForUser: true }))),
      withoutQuorum,
    ),
    expected: asksForUserEverywhere,
  },
  'members on dead nodes do not run, whatever their kubelets reported last': {
    given: observed(
      members(
        member('a', voter(), unreachable()),
        member('b', voter(), unreachable()),
        member('c', voter(), running({ linearizable: false, linearizableError: 'no leader' })),
      ),
      withoutQuorum,
      nodeIs('a', { ready: false }),
      nodeIs('b', { gone: true, ready: false }),
    ),
    expected: { kind: 'stalled', reason: 'QuorumLost', holds: rulesNeedingQuorum },
    names: ['shop-aaaaa', 'shop-bbbbb'],
    mentions: ['2 of 3'],
    commands: [outOfServiceCommand('node-a'), recoverQuorumCommand('a', 'b')],
  },
  'members with failing probes do not count as running': {
    given: observed(
      members(
        member('a', voter(), unreachable(), pod({ containersReady: false })),
        member('b', voter(), unreachable(), pod({ containersReady: false })),
      ),
      withoutQuorum,
    ),
    expected: { kind: 'wait', reason: 'WaitingForQuorum', holds: rulesNeedingQuorum },
    names: ['shop-aaaaa', 'shop-bbbbb'],
    mentions: ['2 of 2'],
  },
  'a member that refuses connections is starting or stopping': {
    given: observed(members(member('a', voter(), refused())), withoutQuorum),
    expected: { kind: 'wait', reason: 'WaitingForQuorum', holds: rulesNeedingQuorum },
    names: ['shop-aaaaa'],
  },
  'a Pod that is being deleted is replaced': {
    given: threeWith(member('c', voter(), pod({ deleting: true }))),
    expected: { kind: 'wait', reason: 'WaitingForQuorum', holds: rulesNeedingQuorum },
    names: ['shop-ccccc'],
    mentions: ['2 of 3'],
  },
  'a Pod that is being deleted on a dead node is not replaced': {
    given: nodeIs('c', { ready: false })(threeWith(member('c', voter(), unreachable(), pod({ deleting: true })))),
    expected: { kind: 'stalled', reason: 'QuorumLost', holds: rulesNeedingQuorum },
    names: ['shop-aaaaa', 'shop-bbbbb', 'shop-ccccc'],
    mentions: ['3 of 3', '2 of 3'],
    commands: [outOfServiceCommand('node-c')],
  },
  'with one lost volume of three, the cluster can recover': {
    given: observed(
      members(member('a', voter(), noPod()), member('b', voter(), down()), member('c', voter(), noPod(), lostVolume)),
      withoutQuorum,
    ),
    expected: { kind: 'wait', reason: 'WaitingForQuorum', holds: rulesNeedingQuorum },
    names: ['shop-aaaaa'],
    mentions: ['2 of 3'],
  },
  'a removed member does not count as a voter': {
    given: observed(
      members(member('a', voter(), down()), member('d', latched({ removed: 'Scaled' }), noPod())),
      withoutQuorum,
    ),
    expected: { kind: 'stalled', reason: 'QuorumLost', holds: rulesNeedingQuorum },
    names: ['shop-aaaaa'],
    mentions: ['etcd ended with code 1'],
    commands: [],
  },
});
