// A change that needs new Pods: the next member restarts before the kubelet reports Ready.
import type { V1PodDisruptionBudgetStatus } from '@kubernetes/client-node';
import { rolloutRule } from '../../../../../../src/controllers/cluster/rules/rollout/rollout.rule.ts';
import type { Raw } from '../../../../../../src/kube/objects.ts';
import { nodeIs } from '../../../../../support/builders/leaving-members.ts';
import {
  members,
  now,
  observed,
  pod,
  running,
  withSpec,
  type Modifier,
} from '../../../../../support/builders/observed.ts';
import { upToDate, outdatedVoter, restartVerdict, waitVerdict } from '../../../../../support/builders/rollouts.ts';
import { testRuleTable } from '../../../../../support/rule-table.ts';

const probed = pod({ ready: false });
const notReady = pod({ ready: false, containersReady: false });

type Counts = Partial<Raw<V1PodDisruptionBudgetStatus>>;

/** By default one of three Pods is not Ready. */
const budget =
  (counts: Counts = {}): Modifier =>
  (o) => {
    const status = { currentHealthy: 2, desiredHealthy: 2, expectedPods: 3, disruptionsAllowed: 0, ...counts };
    return o.budget === undefined ? o : { ...o, budget: { ...o.budget, status } };
  };
const disrupted = (...names: readonly string[]): Counts => ({
  currentHealthy: 1,
  disruptedPods: Object.fromEntries(names.map((name) => [name, '2026-01-01T00:00:00Z'])),
});

const frozen = waitVerdict('WaitingForBudget');
const third = (step: string) => ({ ...restartVerdict('shop-bbbbb'), steps: [step.replace(/^\w+/, 'DryRunPod'), step] });
const last = members(outdatedVoter('b'), upToDate('a', notReady), upToDate('c'));

const waitsForFirst = waitVerdict('RollingOut');

const cordoned = { cordoned: true };

/** The budget does not count the Pod of the previous member yet, although it is Ready. */
const withdrawnBesideLateBudget = (ms: number) =>
  observed(
    members(
      outdatedVoter('b', pod({ inQuorum: false, ready: false, stoppingSince: now - ms })),
      upToDate('a'),
      upToDate('c'),
    ),
    budget({ currentHealthy: 1 }),
  );

testRuleTable(rolloutRule, {
  'a late budget is not the reason while the member waits for proxies': {
    given: withdrawnBesideLateBudget(500),
    expected: waitVerdict('WithdrawingMember'),
    names: ['shop-bbbbb'],
  },
  'after the wait for proxies, a late budget holds back the restart': {
    given: withdrawnBesideLateBudget(20_000),
    expected: frozen,
    names: ['shop-bbbbb'],
  },
  'a member on a cordoned node is last': {
    given: observed(members(outdatedVoter('a'), outdatedVoter('b'), outdatedVoter('c')), nodeIs('b', cordoned)),
    expected: restartVerdict('shop-ccccc'),
  },
  'a member on a cordoned node does not restart: its new Pod finds no node': {
    given: observed(members(upToDate('c'), outdatedVoter('a'), upToDate('b')), nodeIs('a', cordoned)),
    expected: { ...waitVerdict('WaitingForNode'), kind: 'stalled' },
    names: ['shop-aaaaa'],
    commands: ['kubectl uncordon node-a'],
  },
  'the next member does not stop before the kubelet reports the first one as ready': {
    given: observed(members(outdatedVoter('b'), upToDate('a', notReady), outdatedVoter('c')), budget()),
    expected: waitsForFirst,
    names: ['shop-aaaaa'],
  },
  'without an answer there, its probes must succeed': {
    given: observed(
      members(outdatedVoter('b'), upToDate('a', notReady, running({ raftAppliedIndex: 1000 })), outdatedVoter('c')),
      budget(),
    ),
    expected: waitsForFirst,
    names: ['shop-aaaaa'],
    mentions: ['1 of 3'],
  },
  'its probes must succeed if others have added containers': {
    given: observed(
      members(outdatedVoter('b'), upToDate('a', notReady, pod({ needsProbes: true })), outdatedVoter('c')),
      budget(),
    ),
    expected: waitsForFirst,
  },
  'one of two members restarts only while the other one is Ready': {
    given: observed(
      members(outdatedVoter('b'), upToDate('a', notReady)),
      withSpec({ size: 2 }),
      budget({ currentHealthy: 1 }),
    ),
    expected: waitVerdict('RollingOut'),
    mentions: ['1 of 2'],
  },
  'the operator does not wait until the kubelet reports Ready': {
    given: observed(members(upToDate('a', probed), outdatedVoter('b'), outdatedVoter('c')), budget()),
    expected: { ...restartVerdict('shop-bbbbb'), steps: ['DryRunPod shop-bbbbb', 'CountDisruption shop-bbbbb'] },
  },
  'no restart while clients reach no other member': {
    given: observed(
      members(upToDate('a', notReady), outdatedVoter('b'), upToDate('c', probed)),
      budget({ currentHealthy: 1 }),
    ),
    expected: frozen,
    names: ['shop-bbbbb'],
  },
  'after that, the operator first counts the disruption': {
    given: observed(last, budget()),
    expected: third('CountDisruption shop-bbbbb'),
    mentions: ['3 of 3'],
  },
  'a counted Pod is deleted': {
    given: observed(last, budget(disrupted('shop-bbbbb'))),
    expected: third('DeletePod shop-bbbbb'),
  },
  'a counted Pod is deleted also if the others are Ready meanwhile': {
    given: observed(
      members(outdatedVoter('b'), upToDate('a'), upToDate('c')),
      budget({ ...disrupted('shop-bbbbb'), currentHealthy: 2 }),
    ),
    expected: third('DeletePod shop-bbbbb'),
  },
  'a counted Pod goes first, also if the order of the members has changed since': {
    given: observed(
      members(upToDate('a', probed), outdatedVoter('b'), outdatedVoter('c')),
      budget(disrupted('shop-ccccc')),
    ),
    expected: { ...restartVerdict('shop-ccccc'), steps: ['DryRunPod shop-ccccc', 'DeletePod shop-ccccc'] },
  },
  'a counted Pod stays while another member is not well': {
    given: observed(
      members(outdatedVoter('b'), upToDate('a', notReady, pod({ deleting: true })), upToDate('c')),
      budget(disrupted('shop-bbbbb')),
    ),
    expected: waitVerdict('RollingOut'),
    mentions: ['2 of 3'],
  },
  'no restart while another Pod is being evicted': {
    given: observed(last, budget(disrupted('shop-ccccc'))),
    expected: frozen,
  },
  'no restart while another Pod is counted, too': {
    given: observed(last, budget(disrupted('shop-bbbbb', 'shop-ccccc'))),
    expected: frozen,
  },
  'no restart while the budget counts fewer Pods than are Ready': {
    given: observed(last, budget({ currentHealthy: 1 })),
    expected: frozen,
  },
  'an eviction if the budget allows one': {
    given: observed(last, budget({ disruptionsAllowed: 1 })),
    expected: third('EvictPod shop-bbbbb'),
  },
});
