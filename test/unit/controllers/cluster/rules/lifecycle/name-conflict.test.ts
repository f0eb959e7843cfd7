// Names that this cluster needs, and that other objects have.
import { nameConflictRule } from '../../../../../../src/controllers/cluster/rules/lifecycle/name-conflict.rule.ts';
import { observed, type Modifier } from '../../../../../support/builders/observed.ts';
import { testRuleTable } from '../../../../../support/rule-table.ts';

const taken =
  (...owners: readonly string[]): Modifier =>
  (o) => ({
    ...o,
    taken: owners.map((owner, i) => ({ object: ['Service/shop-client', 'Service/shop-peers'][i] ?? '', owner })),
  });

const holds = [
  'services',
  'addresses',
  'feeder',
  'standby-members',
  'standby-bootstrap',
  'following',
  'first-members',
  'store-check',
  'restore',
  'certificates',
  'bootstrap',
  'recover-quorum',
  'login',
  'budget',
  'learners',
  'scale',
  'rebalance',
  'preparation',
];

testRuleTable(nameConflictRule, {
  'all names are free': {
    given: observed(),
  },
  'another tool has an object with one of the names': {
    given: observed(taken('owned by Deployment/theirs')),
    expected: { kind: 'stalled', reason: 'NameTaken', holds },
    commands: ['kubectl -n prod delete Service/shop-client'],
  },
  'all objects belong to an old cluster with the same name: Kubernetes still deletes them': {
    given: observed(taken('owned by EtcdCluster/shop', 'owned by EtcdCluster/shop')),
    expected: { kind: 'wait', reason: 'WaitingForOldCluster', holds },
    names: ['shop-peers'],
    commands: ['kubectl -n prod delete Service/shop-client Service/shop-peers'],
  },
});
