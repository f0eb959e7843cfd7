// A changed spec reaches the members one at a time, and stops where it does harm.
import { rollout } from '../../../../../src/controllers/cluster/rules/change/rollout.ts';
import type { Observed } from '../../../../../src/controllers/cluster/observed/observed.ts';
import { goingVoter, movedAway, since } from '../../../../support/builders/fates.ts';
import { noSpace } from '../../../../support/builders/full.ts';
import {
  exited,
  held,
  imagesSeen,
  latched,
  learner,
  member,
  members,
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
} from '../../../../support/builders/observed.ts';
import { earlier, now, old, all, restarts, waits } from '../../../../support/builders/rollouts.ts';
import { table } from '../../../../support/rule-table.ts';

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
  m.answer.reachable ? { ...m, answer: { ...m.answer, alarms: noSpace('b1') } } : m;
const full = (short: string) => now(short, filled);

const allNow = members(now('a'), now('b'), now('c'));
const operatorHas =
  (changes: Partial<Observed['settings']>): Modifier =>
  (o) => ({ ...o, settings: { ...o.settings, ...changes } });
table(rollout, {
  'all members have the current spec': { given: observed() },
  'a changed setting of the operator reaches members one at a time': {
    given: observed(allNow, operatorHas({ etcdImagePullSecrets: ['registry'] })),
    says: restarts('shop-bbbbb'),
  },
  'a setting that changes only the image keeps the Pods': {
    given: observed(allNow, operatorHas({ etcdImageRepository: 'registry.corp/etcd' }), imagesSeen),
    says: { ...restarts('shop-bbbbb'), steps: ['ChangeImage shop-bbbbb'] },
  },
  'a member with a version that only a newer operator knows stays as it is': {
    given: observed(
      members(now('a'), now('b'), now('c', latched({ version: '3.99.0' }), running({ version: '3.99.0' }))),
    ),
  },
  'a new default version changes no member': { given: observed(operatorHas({ defaultVersion: '3.7.3' })) },
  'while a database is full, a new version waits': {
    given: observed(withSpec({ version: '3.7.3' }), members(full('a'), full('b'), full('c'))),
  },
  'but members restart with their version for a larger quota': {
    given: observed(withSpec({ version: '3.7.3' }), members(old('a', filled), old('b', filled), old('c', filled))),
    says: restarts('shop-bbbbb'),
  },
  'a follower restarts first': { given: observed(all), says: restarts('shop-bbbbb') },
  'the next member restarts when the first is back': {
    given: observed(members(old('a'), now('b'), old('c'))),
    says: restarts('shop-ccccc'),
  },
  'no restart before the first member answers': {
    given: observed(members(old('a'), now('b', unreachable()), old('c'))),
    says: waits('RollingOut'),
    names: ['shop-bbbbb'],
    mentions: ['1 of 3', 'no answer within 3 s'],
  },
  'no restart before the first member has caught up': {
    given: observed(
      members(old('a'), now('b', running({ raftAppliedIndex: 1000 - 301, activePeers: ['a1', 'c1'] })), old('c')),
    ),
    says: waits('RollingOut'),
    printed: true,
  },
  'no restart before the first member serves clients': {
    given: observed(members(old('a'), now('b', pod({ inQuorum: false })), old('c'))),
    says: waits('RollingOut'),
    names: ['shop-bbbbb'],
  },
  'no restart before the probes of the first member pass, if only they can prove the change': {
    given: observed(
      members(old('a'), now('b', pod({ ready: false, containersReady: false, needsProbes: true })), old('c')),
    ),
    says: waits('RollingOut'),
    names: ['shop-bbbbb'],
  },
  'no restart while a member with the old spec is down': {
    given: observed(members(old('a'), old('b'), old('c', unreachable()))),
    says: waits('WaitingForVoters'),
    names: ['shop-ccccc'],
    mentions: ['0 of 3', 'no answer within 3 s'],
  },
  'no restart before the other members are connected': {
    given: observed(
      members(old('a'), now('b', running({ activePeers: ['a1'] })), now('c', running({ activePeers: ['a1'] }))),
    ),
    says: waits('WaitingForConnections'),
    names: ['shop-aaaaa', 'shop-bbbbb', 'shop-ccccc'],
  },
  'the leader hands over before its restart': {
    given: observed(members(old('a'), now('b'), now('c'))),
    says: { kind: 'act', reason: 'MovingLeader', steps: ['MoveLeader shop-bbbbb'] },
  },
  'the leader restarts after three failed transfers': {
    given: observed(members(old('a'), now('b'), now('c')), movedAway('a', 3)),
    says: restarts('shop-aaaaa'),
  },
  'waits for the last member, which the status names': {
    given: observed(
      members(now('a'), now('b'), now('c', unreachable())),
      withStatus({ rollout: { updated: 3, member: 'shop-ccccc' } }),
    ),
    says: waits('RollingOut'),
    printed: true,
  },
  'the spec is not to blame while the kubelet delays a restart': {
    given: observed(
      members(
        old('a'),
        now('b', unreachable(), pod({ container: { state: 'exited', message: 'it waits', end: { code: 0 } } })),
        old('c'),
      ),
      since('unstarted shop-bbbbb', 20_000),
    ),
    says: waits('WaitingForVoters'),
    names: ['shop-bbbbb'],
    mentions: ['1 of 3'],
  },
  'a spec that does not work stops at the first member': {
    given: observed(
      members(
        old('a'),
        now(
          'b',
          unreachable(),
          exited('etcd ended with code 2: flag provided but not defined: -x'),
          pod({ podHash: now('b').pod?.podHash ?? '' }),
        ),
        old('c'),
      ),
      since('unstarted shop-bbbbb', 20_000),
    ),
    says: { kind: 'stalled', reason: 'RolloutStalled', holds: [] },
    names: ['shop-aaaaa', 'shop-bbbbb', 'shop-ccccc'],
  },
  'a slow start is a wait': {
    given: observed(
      members(old('a'), now('b', unreachable(), pending('its container is being created')), old('c')),
      since('unstarted shop-bbbbb', 19_999),
    ),
    says: waits('RollingOut'),
    names: ['shop-bbbbb'],
    mentions: ['1 of 3'],
  },
  'the spec is not to blame if it works on another member': {
    given: observed(
      members(old('a'), now('b', unreachable(), exited('etcd ended with code 1')), now('c')),
      since('unstarted shop-bbbbb', 20_000),
    ),
    says: waits('WaitingForVoters'),
    names: ['shop-bbbbb'],
    mentions: ['2 of 3', 'etcd ended with code 1'],
  },
  'a member that does not work restarts first: perhaps the new spec repairs it': {
    given: observed(
      members(old('a'), old('b'), old('c', running({ linearizable: false, linearizableError: 'it hangs' }))),
      since('unwell c1', 30_000),
    ),
    says: { kind: 'act', reason: 'RestartingMember', steps: ['DeletePod shop-ccccc'] },
  },
  'no early restart during an election': {
    given: observed(
      members(old('a'), old('b'), old('c', running({ linearizable: false, linearizableError: 'it hangs' }))),
      since('unwell c1', 29_999),
    ),
    says: waits('WaitingForVoters'),
    printed: true,
  },
  'no restart while a member joins': {
    given: observed(members(old('a'), old('b'), old('c'), member('d', learner()))),
    says: waits('WaitingToRestart'),
    names: ['shop-aaaaa', 'shop-bbbbb', 'shop-ccccc'],
  },
  'no restart while the operator prepares a new member': {
    given: observed(members(old('a'), old('b'), old('c'), member('d', held()))),
    says: waits('WaitingToRestart'),
  },
  'no restart while a member is about to leave': {
    given: observed(members(old('a'), old('b'), goingVoter('c', earlier))),
    says: waits('WaitingToRestart'),
  },
  'no restart while the cluster grows': {
    given: observed(withSpec({ size: 5 }), all),
    says: waits('WaitingToRestart'),
  },
  'no restart while the rollout is paused': {
    given: observed(withSpec({ rollout: { paused: true } }), all),
    says: waits('RolloutPaused'),
    names: ['shop-aaaaa', 'shop-bbbbb', 'shop-ccccc'],
  },
  'no restart while the budget allows no eviction': {
    given: observed(all, budgetAllows(0)),
    says: waits('WaitingForBudget'),
    printed: true,
  },
  'no restart before Kubernetes has applied a changed budget': {
    given: observed(all, budgetCounted(2, 1)),
    says: waits('WaitingForBudget'),
    printed: true,
  },
  'a restart after Kubernetes has applied the budget': {
    given: observed(all, budgetCounted(2, 2)),
    says: restarts('shop-bbbbb'),
  },
  'a restart when the budget allows it': { given: observed(all, budgetAllows(1)), says: restarts('shop-bbbbb') },
  'the only voter is replaced, not restarted': {
    given: observed(withSpec({ size: 1 }), members(member('a', voter(), earlier))),
  },
  'no restart during the replacement of the only voter': {
    given: observed(withSpec({ size: 1 }), members(old('a'), old('b'))),
  },
});
