// A paused cluster: the operator changes nothing, and says how the user continues.
import type { ObjectMeta } from '../../../../../src/kube/objects.ts';
import { rulesBlockedBy } from '../../../../../src/controllers/cluster/plan.ts';
import { pauseRule } from '../../../../../src/controllers/cluster/rules/objects/pause.ts';
import { observed, withoutQuorum, withSpec, type Modifier } from '../../../../support/builders/observed.ts';
import { testRuleTable } from '../../../../support/rule-table.ts';

const all = rulesBlockedBy('everything');

const withMetadata =
  (metadata: ObjectMeta): Modifier =>
  (o) => ({ ...o, cluster: { ...o.cluster, metadata: { ...o.cluster.metadata, ...metadata } } });

testRuleTable(pauseRule, {
  'a cluster that is not paused': {
    given: observed(),
  },
  'paused by the spec': {
    given: observed(withSpec({ paused: true })),
    expected: { kind: 'wait', reason: 'Paused', holds: all },
    mentions: ['spec.paused'],
    commands: [],
  },
  'paused without quorum': {
    given: observed(withSpec({ paused: true }), withoutQuorum),
    expected: { kind: 'wait', reason: 'Paused', holds: all },
    commands: [],
    printed: true,
  },
  'an annotation that says no': {
    given: observed(withMetadata({ annotations: { 'etcdoperator.dev/paused': 'false' } })),
  },
  'paused by an annotation, in whatever word': {
    given: observed(withMetadata({ annotations: { 'etcdoperator.dev/paused': 'yes' } })),
    expected: { kind: 'wait', reason: 'Paused', holds: all },
    commands: ['kubectl -n prod annotate etcdclusters.etcdoperator.dev/shop etcdoperator.dev/paused-'],
  },
});
