// New members and learners that can never start are deleted, so that others can take their place.
import { scaleRule } from '../../../../../../src/controllers/cluster/rules/membership/scale.rule.ts';
import { unstartedLearnerRule } from '../../../../../../src/controllers/cluster/rules/membership/unstarted-learner.rule.ts';
import {
  added,
  claim,
  latch,
  member,
  members,
  noPod,
  observed,
  voter,
  withSpec,
} from '../../../../../support/builders/observed.ts';
import { testRuleTable } from '../../../../../support/rule-table.ts';

const three = [member('a', voter()), member('b', voter()), member('c', voter())];

testRuleTable(scaleRule, {
  'a new member whose volume is lost is deleted': {
    given: observed(
      withSpec({ size: 5 }),
      members(
        ...three,
        member('d', noPod(), claim({ volumeGone: true })),
        member('e', noPod(), claim({ phase: 'Lost' })),
      ),
    ),
    expected: {
      kind: 'act',
      reason: 'RemovingSpareMembers',
      steps: [
        'DeleteService shop-ddddd',
        'DeleteClaim shop-ddddd',
        'DeleteService shop-eeeee',
        'DeleteClaim shop-eeeee',
      ],
    },
  },
});

testRuleTable(unstartedLearnerRule, {
  'a learner that never joined and whose volume is lost is removed, whatever replaceAfter says': {
    given: observed(
      withSpec({ size: 5, recovery: { replaceAfter: 'Never' } }),
      members(
        ...three,
        member('d', added(), noPod(), latch({ memberID: 'd1', claimUID: 'claim-d' }), claim({ volumeGone: true })),
      ),
    ),
    expected: { kind: 'act', reason: 'RemovingLearner', steps: ['Latch shop-ddddd', 'RemoveLearner shop-ddddd'] },
  },
});
