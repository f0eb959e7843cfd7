// With authentication, a learner of etcd before 3.4.19 restarts once before its promotion.
import { learnersRule } from '../../../../../../src/controllers/cluster/rules/membership/learners.rule.ts';
import {
  inMemory,
  latched,
  learner,
  member,
  members,
  observed,
  pod,
  previousLearnerLag,
  voter,
  withSpec,
  withStatus,
  type MemberModifier,
} from '../../../../../support/builders/observed.ts';
import { testRuleTable } from '../../../../../support/rule-table.ts';

const caughtUpBeside = (other: MemberModifier, ...modifiers: readonly MemberModifier[]) =>
  observed(
    members(
      member('a', voter()),
      member('b', voter(), other),
      member('c', learner(), latched({ version: '3.4.18' }), pod({ uid: 'first' }), ...modifiers),
    ),
    previousLearnerLag('c', 0),
    withStatus({ auth: { enabled: true } }),
  );
const caughtUp = (...modifiers: readonly MemberModifier[]) => caughtUpBeside(latched(), ...modifiers);
const recorded = latched({ joinPodUID: 'first' });
const promoted = {
  kind: 'act',
  reason: 'PromotingLearner',
  steps: ['Latch shop-ccccc', 'Promote shop-ccccc'],
} as const;

testRuleTable(learnersRule, {
  'the Pod is recorded before it is deleted': {
    given: caughtUp(),
    expected: { kind: 'act', reason: 'RestartingLearner', steps: ['Latch shop-ccccc', 'DeletePod shop-ccccc'] },
  },
  'an interrupted restart goes on': {
    given: caughtUp(recorded),
    expected: { kind: 'act', reason: 'RestartingLearner', steps: ['DeletePod shop-ccccc'] },
  },
  'no promotion while the deleted Pod still answers': {
    given: caughtUp(recorded, pod({ deleting: true })),
    expected: { kind: 'wait', reason: 'WaitingForLearner', holds: [] },
  },
  'the next Pod is promoted': { given: caughtUp(recorded, pod({ uid: 'second' })), expected: promoted },
  'no restart from 3.4.19 on': { given: caughtUp(latched({ version: '3.4.19' })), expected: promoted },
  'no restart beside a voter with other data': {
    given: caughtUpBeside(latched({ data: 'Differs' })),
    expected: promoted,
  },
  'no restart with JWT': { given: caughtUp(pod({ authToken: 'jwt,ttl=5m' })), expected: promoted },
  'no restart in memory': {
    given: withSpec({ storage: { ...observed().cluster.spec.storage, medium: 'Memory', updatePolicy: 'Replace' } })(
      caughtUp(inMemory()),
    ),
    expected: { ...promoted, steps: ['Promote shop-ccccc'] },
  },
  'no restart without authentication': {
    given: withStatus({ auth: { enabled: false } })(caughtUp()),
    expected: promoted,
  },
});
