// A changed spec reaches the members one at a time, and stops where it does harm.
import type { Observed } from '../../../../../../src/controllers/cluster/observed/observed.ts';
import { rolloutRule } from '../../../../../../src/controllers/cluster/rules/rollout/rollout.rule.ts';
import {
  voterOnDeletedClaim,
  leadershipMovedFrom,
  timerRunningFor,
  unservedFor,
} from '../../../../../support/builders/leaving-members.ts';
import { noSpaceAlarms } from '../../../../../support/builders/full-databases.ts';
import {
  exited,
  awaitingTicket,
  imagesVerified,
  latched,
  learner,
  member,
  members,
  now,
  observed,
  pending,
  pod,
  running,
  unreachable,
  voter,
  withSpec,
  withStatus,
  type MemberModifier,
  type Modifier,
} from '../../../../../support/builders/observed.ts';
import {
  outdatedPod,
  upToDate,
  outdatedVoter,
  allOutdated,
  restartVerdict,
  waitVerdict,
} from '../../../../../support/builders/rollouts.ts';
import { testRuleTable } from '../../../../../support/rule-table.ts';

const budgetAllows =
  (disruptionsAllowed: number): Modifier =>
  (o) => {
    const status = { currentHealthy: 3, desiredHealthy: 2, expectedPods: 3, disruptionsAllowed };
    return o.budget === undefined ? o : { ...o, budget: { ...o.budget, status } };
  };
const budgetCounted = (generation: number, observedGeneration: number): Modifier => {
  const status = { currentHealthy: 3, desiredHealthy: 2, expectedPods: 3, disruptionsAllowed: 1, observedGeneration };
  return (o) =>
    o.budget === undefined
      ? o
      : { ...o, budget: { ...o.budget, metadata: { ...o.budget.metadata, generation }, status } };
};

const filled: MemberModifier = (m) =>
  m.answer.reachable ? { ...m, answer: { ...m.answer, alarms: noSpaceAlarms('b1') } } : m;
const full = (short: string) => upToDate(short, filled);

const withdrawn = pod({ inQuorum: false, stoppingSince: now - 20_000 });

const allNow = members(upToDate('a'), upToDate('b'), upToDate('c'));
const operatorHas =
  (changes: Partial<Observed['settings']>): Modifier =>
  (o) => ({ ...o, settings: { ...o.settings, ...changes } });
testRuleTable(rolloutRule, {
  'all members have the current spec': { given: observed() },
  'a changed setting of the operator reaches members one at a time': {
    given: observed(allNow, operatorHas({ etcdImagePullSecrets: ['registry'] })),
    expected: restartVerdict('shop-bbbbb'),
  },
  'a setting that changes only the image keeps the Pods': {
    given: observed(allNow, operatorHas({ etcdImageRepository: 'registry.corp/etcd' }), imagesVerified),
    expected: { ...restartVerdict('shop-bbbbb'), steps: ['ChangeImage shop-bbbbb'] },
  },
  'a member with a version that only a newer operator knows stays as it is': {
    given: observed(
      members(
        upToDate('a'),
        upToDate('b'),
        upToDate('c', latched({ version: '3.99.0' }), running({ version: '3.99.0' })),
      ),
    ),
  },
  'a new default version changes no member': { given: observed(operatorHas({ defaultVersion: '3.7.3' })) },
  'while a database is full, a new version waits': {
    given: observed(withSpec({ version: '3.7.3' }), members(full('a'), full('b'), full('c'))),
  },
  'but members restart with their version for a larger quota': {
    given: observed(
      withSpec({ version: '3.7.3' }),
      members(outdatedVoter('a', filled), outdatedVoter('b', filled), outdatedVoter('c', filled)),
    ),
    expected: restartVerdict('shop-bbbbb'),
  },
  'a follower restarts first': { given: observed(allOutdated), expected: restartVerdict('shop-bbbbb') },
  'the next member restarts when the first is back': {
    given: observed(members(outdatedVoter('a'), upToDate('b'), outdatedVoter('c'))),
    expected: restartVerdict('shop-ccccc'),
  },
  'no restart before the first member answers': {
    given: observed(members(outdatedVoter('a'), upToDate('b', unreachable()), outdatedVoter('c'))),
    expected: waitVerdict('RollingOut'),
    names: ['shop-bbbbb'],
    mentions: ['1 of 3', 'no answer within 3 s'],
  },
  'no restart before the first member has caught up': {
    given: observed(
      members(
        outdatedVoter('a'),
        upToDate('b', running({ raftAppliedIndex: 1000 - 301, activePeers: ['a1', 'c1'] })),
        outdatedVoter('c'),
      ),
    ),
    expected: waitVerdict('RollingOut'),
    printed: true,
  },
  'no restart before the first member serves clients': {
    given: observed(members(outdatedVoter('a'), upToDate('b', pod({ inQuorum: false })), outdatedVoter('c'))),
    expected: waitVerdict('RollingOut'),
    names: ['shop-bbbbb'],
  },
  'no restart before the probes of the first member pass, if only they can prove the change': {
    given: observed(
      members(
        outdatedVoter('a'),
        upToDate('b', pod({ ready: false, containersReady: false, needsProbes: true })),
        outdatedVoter('c'),
      ),
    ),
    expected: waitVerdict('RollingOut'),
    names: ['shop-bbbbb'],
  },
  'no restart while a member with the old spec is down': {
    given: observed(members(outdatedVoter('a'), outdatedVoter('b'), outdatedVoter('c', unreachable()))),
    expected: waitVerdict('WaitingForVoters'),
    names: ['shop-ccccc'],
    mentions: ['0 of 3', 'no answer within 3 s'],
  },
  'no restart before the other members are connected': {
    given: observed(
      members(
        outdatedVoter('a'),
        upToDate('b', running({ activePeers: ['a1'] })),
        upToDate('c', running({ activePeers: ['a1'] })),
      ),
    ),
    expected: waitVerdict('WaitingForConnections'),
    names: ['shop-aaaaa', 'shop-bbbbb', 'shop-ccccc'],
  },
  'a withdrawn member keeps its turn, so that its wait for proxies does not begin again with another one': {
    given: observed(members(upToDate('a'), outdatedVoter('b'), outdatedVoter('c', withdrawn))),
    expected: restartVerdict('shop-ccccc'),
  },
  'a withdrawn member that has become the leader is last': {
    given: observed(members(outdatedVoter('a', withdrawn), outdatedVoter('b'), upToDate('c'))),
    expected: waitVerdict('RollingOut'),
    names: ['shop-aaaaa'],
  },
  'the leader hands over before its restart': {
    given: observed(members(outdatedVoter('a'), upToDate('b'), upToDate('c'))),
    expected: { kind: 'act', reason: 'MovingLeader', steps: ['MoveLeader shop-bbbbb'] },
  },
  'the leader restarts after three failed transfers': {
    given: observed(members(outdatedVoter('a'), upToDate('b'), upToDate('c')), leadershipMovedFrom('a', 3)),
    expected: restartVerdict('shop-aaaaa'),
  },
  'waits for the last member, which the status names': {
    given: observed(
      members(upToDate('a'), upToDate('b'), upToDate('c', unreachable())),
      withStatus({ rollout: { updated: 3, member: 'shop-ccccc' } }),
    ),
    expected: waitVerdict('RollingOut'),
    printed: true,
  },
  'the spec is not to blame while the kubelet delays a restart': {
    given: observed(
      members(
        outdatedVoter('a'),
        upToDate('b', unreachable(), pod({ container: { state: 'exited', message: 'it waits', end: { code: 0 } } })),
        outdatedVoter('c'),
      ),
      timerRunningFor('unstarted shop-bbbbb', 20_000),
    ),
    expected: waitVerdict('WaitingForVoters'),
    names: ['shop-bbbbb'],
    mentions: ['1 of 3'],
  },
  'a spec that does not work stops at the first member': {
    given: observed(
      members(
        outdatedVoter('a'),
        upToDate(
          'b',
          unreachable(),
          exited('etcd ended with code 2: flag provided but not defined: -x'),
          pod({ podHash: upToDate('b').pod?.podHash ?? '' }),
        ),
        outdatedVoter('c'),
      ),
      timerRunningFor('unstarted shop-bbbbb', 20_000),
    ),
    expected: { kind: 'stalled', reason: 'RolloutStalled', holds: [] },
    names: ['shop-aaaaa', 'shop-bbbbb', 'shop-ccccc'],
  },
  'a slow start is a wait': {
    given: observed(
      members(
        outdatedVoter('a'),
        upToDate('b', unreachable(), pending('its container is being created')),
        outdatedVoter('c'),
      ),
      timerRunningFor('unstarted shop-bbbbb', 19_999),
    ),
    expected: waitVerdict('RollingOut'),
    names: ['shop-bbbbb'],
    mentions: ['1 of 3'],
  },
  'the spec is not to blame if it works on another member': {
    given: observed(
      members(outdatedVoter('a'), upToDate('b', unreachable(), exited('etcd ended with code 1')), upToDate('c')),
      timerRunningFor('unstarted shop-bbbbb', 20_000),
    ),
    expected: waitVerdict('WaitingForVoters'),
    names: ['shop-bbbbb'],
    mentions: ['2 of 3', 'etcd ended with code 1'],
  },
  'no early restart during an election': {
    given: observed(
      members(
        outdatedVoter('a'),
        outdatedVoter('b'),
        outdatedVoter('c', running({ linearizable: false, linearizableError: 'it hangs' })),
      ),
      unservedFor(29),
    ),
    expected: waitVerdict('WaitingForVoters'),
    printed: true,
  },
  'no restart while a member joins': {
    given: observed(members(outdatedVoter('a'), outdatedVoter('b'), outdatedVoter('c'), member('d', learner()))),
    expected: waitVerdict('WaitingToRestart'),
    names: ['shop-aaaaa', 'shop-bbbbb', 'shop-ccccc'],
  },
  'no restart while the operator prepares a new member': {
    given: observed(members(outdatedVoter('a'), outdatedVoter('b'), outdatedVoter('c'), member('d', awaitingTicket()))),
    expected: waitVerdict('WaitingToRestart'),
  },
  'no restart while a member is about to leave': {
    given: observed(members(outdatedVoter('a'), outdatedVoter('b'), voterOnDeletedClaim('c', outdatedPod))),
    expected: waitVerdict('WaitingToRestart'),
  },
  'no restart while the cluster grows': {
    given: observed(withSpec({ size: 5 }), allOutdated),
    expected: waitVerdict('WaitingToRestart'),
  },
  'no restart while the rollout is paused': {
    given: observed(withSpec({ rollout: { paused: true } }), allOutdated),
    expected: waitVerdict('RolloutPaused'),
    names: ['shop-aaaaa', 'shop-bbbbb', 'shop-ccccc'],
  },
  'no restart while the budget allows no eviction': {
    given: observed(allOutdated, budgetAllows(0)),
    expected: waitVerdict('WaitingForBudget'),
    printed: true,
  },
  'no restart before Kubernetes has applied a changed budget': {
    given: observed(allOutdated, budgetCounted(2, 1)),
    expected: waitVerdict('WaitingForBudget'),
    printed: true,
  },
  'a restart after Kubernetes has applied the budget': {
    given: observed(allOutdated, budgetCounted(2, 2)),
    expected: restartVerdict('shop-bbbbb'),
  },
  'a restart when the budget allows it': {
    given: observed(allOutdated, budgetAllows(1)),
    expected: restartVerdict('shop-bbbbb'),
  },
  'the only voter is replaced, not restarted': {
    given: observed(withSpec({ size: 1 }), members(member('a', voter(), outdatedPod))),
  },
  'no restart during the replacement of the only voter': {
    given: observed(withSpec({ size: 1 }), members(outdatedVoter('a'), outdatedVoter('b'))),
  },
});
