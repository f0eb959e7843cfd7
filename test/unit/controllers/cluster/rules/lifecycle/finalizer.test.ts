// The finalizer is on the cluster exactly while PVCs are to be deleted with it.
import { expect, test } from '@jest/globals';
import { planCluster } from '../../../../../../src/controllers/cluster/plan.ts';
import { finalizerRule } from '../../../../../../src/controllers/cluster/rules/lifecycle/finalizer.rule.ts';
import {
  deleting,
  ourFinalizer as ours,
  whenDeleted,
  withFinalizers,
} from '../../../../../support/builders/deletion.ts';
import {
  member,
  members,
  noClaim,
  observed,
  beforeBootstrap,
  voter,
  withSpec,
} from '../../../../../support/builders/observed.ts';
import { testRuleTable } from '../../../../../support/rule-table.ts';

const deletes = whenDeleted('Delete');
const inMemory = withSpec({ storage: { medium: 'Memory' } });

testRuleTable(finalizerRule, {
  'PVCs stay: no finalizer is needed': {
    given: observed(),
  },
  'whenDeleted is Delete: the finalizer is set before the first PVC exists': {
    given: observed(beforeBootstrap, deletes),
    expected: { kind: 'act', reason: 'SettingFinalizer', steps: ['SetFinalizer set'] },
  },
  'the finalizer is set already, beside that of another tool': {
    given: observed(deletes, withFinalizers('example.com/theirs', ours)),
  },
  'whenDeleted is Retain: the finalizer is removed': {
    given: observed(withFinalizers(ours)),
    expected: { kind: 'act', reason: 'RemovingFinalizer', steps: ['SetFinalizer removed'] },
  },
  'storage in memory has no PVCs': {
    given: observed(deletes, inMemory, members(member('a', noClaim(), voter()))),
  },
  'Kubernetes accepts no new finalizer during a deletion': {
    given: observed(deletes, deleting('foregroundDeletion')),
  },
  'during a deletion, the rule deletion removes the finalizer': {
    given: observed(deleting(ours)),
  },
});

test('the finalizer is set before the names of the first members are chosen', () => {
  expect(planCluster(observed(beforeBootstrap, deletes))).toMatchObject({ reason: 'SettingFinalizer' });
});
