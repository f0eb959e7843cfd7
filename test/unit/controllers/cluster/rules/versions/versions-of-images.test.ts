// Images that hold another version of etcd than the spec says.
import { rolloutRule } from '../../../../../../src/controllers/cluster/rules/rollout/rollout.rule.ts';
import { members, observed, pod, type Modifier } from '../../../../../support/builders/observed.ts';
import { testRuleTable } from '../../../../../support/rule-table.ts';
import { voterAt, wantsVersion } from '../../../../../support/builders/versions.ts';

const withoutVersion: Modifier = (o) => {
  const { version: _, ...spec } = o.cluster.spec;
  return { ...o, cluster: { ...o.cluster, spec } };
};

testRuleTable(rolloutRule, {
  'an image with another version than its tag stops the rollout': {
    given: observed(
      members(
        voterAt('3.5.35', 'a'),
        voterAt('3.6.16', 'b', { version: '3.5.34', clusterVersion: '3.5', storageVersion: undefined }),
        voterAt('3.5.35', 'c'),
      ),
      wantsVersion('3.6.16'),
    ),
    expected: { kind: 'stalled', reason: 'RolloutStalled', holds: [] },
    commands: [],
    printed: true,
  },
  'a changed image in one Pod changes no other member': {
    given: observed(
      members(
        voterAt('3.6.16', 'a'),
        voterAt('3.6.16', 'b', { version: '3.7.3', clusterVersion: '3.6' }, pod({ imageReplaced: true })),
        voterAt('3.6.16', 'c'),
      ),
      withoutVersion,
    ),
    expected: { kind: 'stalled', reason: 'RolloutStalled', holds: [] },
    names: ['shop-bbbbb'],
    mentions: ['3.7.3', 'spec.version'],
    commands: ['kubectl -n prod delete pod shop-bbbbb'],
  },
});
