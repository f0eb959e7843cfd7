// Guards of a rollout.
import { edit, foundIn, tested, type Guard } from './guard.ts';

const rule = 'rules/change/rollout.ts';
const budget = 'gates/disruption-budget.ts';
const rolloutTest = 'test/unit/cluster/rules/rollout.test.ts';
const windowsTest = 'test/unit/cluster/rules/rollout-windows.test.ts';
const inPlaceTest = 'test/unit/cluster/rules/rollout-in-place.test.ts';
const newPodsTest = 'test/unit/cluster/rules/rollout-new-pods.test.ts';
const downTest = 'test/unit/cluster/rules/rollout-down.test.ts';
const askedTest = 'test/unit/cluster/rules/rollout-asked.test.ts';

const setBack = 'test/unit/cluster/loop-set-back.test.ts';
const trialTest = 'test/unit/cluster/trial.test.ts';

export const rollout: readonly Guard[] = [
  tested(
    'a spec that has failed is tried on one member only',
    trialTest,
    edit('rules/change/rollout.ts', '  triedInVain(o, behind) ??\n', ''),
  ),
  tested(
    'Pods that are lost after a failed change follow the last spec that ran',
    trialTest,
    edit('steps/member.ts', 'withSpecOf(o, member)', 'o'),
  ),
  tested(
    'a member that lost its node or its volume does not stop the rollout',
    trialTest,
    edit('assess/trial.ts', ' || hasOtherCause(o, m)', ''),
  ),
  tested(
    'Pods of the last spec are not replaced by Pods of a failed spec',
    trialTest,
    edit('rules/birth/pods.ts', 'if (!followsSpec(o, m.name)) return [];', ''),
  ),
  foundIn(
    'changed',
    'the next restart waits until all members are healthy',
    'restarts a voter while another is not well',
    edit(rule, ' ?? waitForVoters(o, behind)', ''),
  ),
  foundIn(
    'changed',
    'no member restarts while members join or leave',
    'restarts a voter while members come or go',
    edit(rule, ' ?? waitForMembers(o, behind)', ''),
  ),
  foundIn(
    'changed',
    'the leader restarts last',
    'restarts the leader before a follower',
    edit(rule, '.sort((a, b) => turnOf(a) - turnOf(b))', ''),
  ),
  foundIn(
    'changed',
    'the leader hands over before its restart',
    'restarts the leader without having tried to move leadership',
    edit(rule, " ?? handOverBefore(o, m, 'is restarted')", ''),
  ),
  foundIn(
    'changed',
    'the Pod of a healthy member is evicted, not deleted',
    'restarts a voter that serves past the budget',
    edit(rule, 'update(o, m, endWithinBudget(o))', 'update(o, m, deletePod)'),
  ),
  foundIn(
    'changed',
    'the only voter is replaced, not restarted',
    'settled with a member of an earlier spec',
    edit('gates/leaving.ts', '(isReplacedForSpec(o, m) ?', '(false ?'),
  ),
  foundIn(
    'changed',
    'a spec that works nowhere does not replace a learner again and again',
    'never comes to an end',
    edit('assess/down.ts', '!crashesOnSpec(o, m) && ', ''),
  ),
  foundIn(
    'changed',
    'no member restarts while the membership lists differ',
    'moves leadership while the lists disagree',
    edit(rule, "    'one membership list',\n", ''),
  ),
  tested(
    'the other members are connected before a restart',
    rolloutTest,
    edit(rule, 'if (disconnected.length > 0)', 'if (disconnected.length < 0)'),
  ),
  tested(
    'no member restarts on a node that accepts no new Pod',
    newPodsTest,
    edit(rule, 'return waitForNode(o, m) ?? budgetAllows', 'return budgetAllows'),
  ),
  tested('members on other nodes restart first', newPodsTest, edit(rule, '4 * Number(isHeldByNode(o, each))', '0')),
  tested('a pause stops the rollout', rolloutTest, edit(rule, 'if (!o.cluster.spec.rollout.paused)', 'if (true)')),
  tested('a rollout waits for a maintenance window', windowsTest, edit(rule, '  closed(o, behind) ??\n', '')),
  tested(
    'the replacement of the only voter waits for a maintenance window',
    windowsTest,
    edit('gates/leaving.ts', ' || (closedNow(o) !== undefined && !isReplacing(o))', ''),
  ),
  tested(
    'a replacement that has started does not wait for a window',
    windowsTest,
    edit('gates/leaving.ts', ' && !isReplacing(o)', ''),
  ),
  tested(
    'a member that restarted after the request does not restart again',
    askedTest,
    edit('assess/restart.ts', ' && !isMadeSince(m.pod.createdAt, askedAt(o))', ''),
  ),
  tested(
    'a Pod from the same second as the request counts as older',
    askedTest,
    edit('../../values/time.ts', 'createdAt > askedAt', 'createdAt >= askedAt'),
  ),
  tested(
    'an operation that is complete or deleted restarts nothing',
    'test/unit/cluster/restart.test.ts',
    edit(
      'observed/operation.ts',
      'metadata?.deletionTimestamp === undefined && status?.completionTime === undefined',
      'true',
    ),
  ),
  tested(
    'a restart needs a new Pod, not a new image',
    askedTest,
    edit('assess/outdated.ts', 'hasOtherPod(o, m, version) || mustRestart(o, m) ||', 'hasOtherPod(o, m, version) ||'),
  ),
  tested('the PodDisruptionBudget must allow a restart', rolloutTest, edit(rule, 'budgetAllows(o, m) ?? ', '')),
  tested(
    'a member that was down before the change is replaced as usual',
    downTest,
    edit('assess/down.ts', ' && !wasDownBefore(o, m);', ';'),
  ),
  tested(
    'a member that is down because of the change is not replaced',
    downTest,
    edit('assess/down.ts', '(m.pod?.createdAt ?? o.now) - since >= longerThanRestartMs', 'true'),
  ),
  tested(
    'a member gets a change early only if it has been down for long',
    downTest,
    edit(rule, ' &&\n    isDown(o, m) &&\n    seenFor(o, downStreak(m), unwellMs)', ''),
  ),
  tested('a Pod on a dead node is not deleted', downTest, edit(rule, ' && !isOnDeadNode(o, m);', ';')),
  tested(
    'Kubernetes has applied the current PodDisruptionBudget',
    rolloutTest,
    edit(budget, 'if (!isBudgetCurrent(o))', 'if (false)'),
  ),
  tested(
    'the first member with a new image must be Ready',
    inPlaceTest,
    edit(rule, 'others.some((other) => !isOutdated(o, other)', 'others.some((other) => true'),
  ),
  tested(
    'where an answer of etcd proves nothing about the probes, the kubelet must report Ready',
    newPodsTest,
    edit(rule, ' && m.pod?.needsProbes !== true;', ';'),
  ),
  tested(
    'the first member with the new spec must answer at the port of the probes',
    newPodsTest,
    edit(rule, 'answerOf(m)?.activePeers !== undefined && m.pod?', 'm.pod?'),
  ),
  tested(
    'one of two members restarts only while the other one is Ready',
    newPodsTest,
    edit(rule, '    others.length > 1 &&\n', ''),
  ),
  tested(
    'the probes count only since the last start of the process',
    inPlaceTest,
    edit(rule, ' && other.pod?.staleProbes !== true', ''),
  ),
  tested(
    'an old result of the probes is recognized',
    'test/unit/cluster/observed-facts.test.ts',
    edit('observed/pod.ts', 'isStale(probes.lastTransitionTime, pod) ? true', 'false ? true'),
  ),
  tested(
    'the next restart does not wait for Ready only if all other members are Ready',
    inPlaceTest,
    edit(rule, '    others.every(isReady) &&\n', ''),
  ),
  tested(
    'a member with the old spec must be Ready',
    inPlaceTest,
    edit(rule, '    !isOutdated(o, m) &&\n    others', '    others'),
  ),
  tested(
    'an eviction needs a PodDisruptionBudget that allows it',
    rolloutTest,
    edit(budget, 'ready.length < voters.length && ', ''),
  ),
  tested(
    'no image changes while another Pod is being evicted',
    inPlaceTest,
    edit(budget, 'counted(o).length === 0 && ', ''),
  ),
  tested(
    'no image changes after an eviction that the operator has not seen',
    inPlaceTest,
    edit(budget, ' && healthy >= ready.length', ''),
  ),
  tested('clients reach another member when a Pod ends', newPodsTest, edit(budget, ' && !isAlone', '')),
  tested(
    'a Pod that works is deleted only after the disruption is counted',
    newPodsTest,
    edit(budget, 'if (isCounted(o, m)) return', 'if (isUsedUp(o)) return'),
  ),
  tested(
    'a counted Pod is deleted only if no other Pod is counted',
    newPodsTest,
    edit(budget, 'counted(o).join() === m.name', 'counted(o).includes(m.name)'),
  ),
  tested(
    'the other members serve when a counted Pod is deleted',
    'test/unit/cluster/evictions.test.ts',
    edit(
      budget,
      'healthy: currentHealthy - 1, at: rfc3339(o.now) },',
      'healthy: currentHealthy - 1, at: rfc3339(o.now) },\n      ...deletePod(m),',
    ),
  ),
  tested(
    'the operator soon repeats an eviction that the PodDisruptionBudget refused',
    'test/unit/cluster/evictions.test.ts',
    {
      file: 'src/errors.ts',
      from: "DisruptionBudget: 'observeAgain'",
      to: "DisruptionBudget: 'retry'",
    },
  ),
  tested(
    'a Pod that does not run is replaced only if no member runs with the same spec',
    'test/unit/cluster/rules/pods.test.ts',
    edit('rules/birth/pods.ts', ' && !o.members.some((other) => runsTheSame(other, m))', ''),
  ),
  tested(
    'a member that fails with another version gets the earlier one back',
    setBack,
    edit('rules/birth/pods.ts', 'versionBefore(o, m) ?? ', ''),
  ),
  tested(
    'a spec that nobody ran reaches only one member',
    setBack,
    edit('assess/trial.ts', 'isFirst ? member : failing(o)', 'isFirst ? member : undefined'),
  ),
  tested(
    'a learner that cannot start blocks no change',
    setBack,
    edit('gates/leaving.ts', 'if (failsOnEarlierSpec(o, m))', 'if (failsOnEarlierSpec(o, m) && false)'),
  ),
];
