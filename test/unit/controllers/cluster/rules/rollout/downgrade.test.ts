// A downgrade that is enabled in etcd: when the operator cancels it. No member can join during a downgrade.
import { expect, test } from '@jest/globals';
import type { Observed } from '../../../../../../src/controllers/cluster/observed/observed.ts';
import type { ObservedMember } from '../../../../../../src/controllers/cluster/observed/member.ts';
import { scaleRule } from '../../../../../../src/controllers/cluster/rules/membership/scale.rule.ts';
import { downgradeRule } from '../../../../../../src/controllers/cluster/rules/rollout/downgrade.rule.ts';
import {
  exited,
  latched,
  members,
  observed,
  unreachable,
  withSpec,
  withStatus,
} from '../../../../../support/builders/observed.ts';
import { testRuleTable } from '../../../../../support/rule-table.ts';
import { allAt, voterAt, wantsVersion } from '../../../../../support/builders/versions.ts';

const cancels = { kind: 'act', reason: 'CancellingDowngrade', steps: ['CancelDowngrade shop-aaaaa'] } as const;

const under = { downgradeTo: '3.6', clusterVersion: '3.6' } as const;

testRuleTable(downgradeRule, {
  'no downgrade is enabled': { given: observed() },
  'the spec asks for the downgrade': { given: observed(allAt('3.7.3', under), wantsVersion('3.6.16')) },
  'all members have the older version': {
    given: observed(allAt('3.6.16', { downgradeTo: '3.6' }), wantsVersion('3.6.16')),
    expected: { kind: 'wait', reason: 'WaitingForDowngrade', holds: [] },
    mentions: ['3.6'],
  },
  'the spec no longer asks for the downgrade': {
    given: observed(allAt('3.7.3', under), wantsVersion('3.7.3'), withStatus({ downgrade: '3.6' })),
    expected: cancels,
    printed: true,
  },
  'another tool enabled the downgrade': {
    given: observed(allAt('3.7.3', under), wantsVersion('3.7.3')),
    expected: {
      kind: 'stalled',
      reason: 'ForeignDowngrade',
      holds: ['departures', 'learners', 'scale', 'correction', 'rollout', 'faults', 'rebalance'],
    },
    mentions: ['3.6'],
    commands: ['kubectl -n prod exec svc/shop-client -- etcdctl downgrade cancel'],
  },
  'a member that lost its volume must be replaced first': {
    given: observed(
      members(
        voterAt('3.7.3', 'a', under),
        voterAt('3.7.3', 'b', under),
        lost(voterAt('3.7.3', 'c', {}, unreachable(), exited('gone'))),
      ),
      wantsVersion('3.6.16'),
      withStatus({ downgrade: '3.6' }),
    ),
    expected: cancels,
    names: ['shop-ccccc'],
    printed: true,
  },
  'a lost member after all others have the older version: etcd does not end the downgrade without it': {
    given: observed(
      members(
        voterAt('3.6.16', 'a', { downgradeTo: '3.6' }),
        voterAt('3.6.16', 'b', { downgradeTo: '3.6' }),
        lost(voterAt('3.6.16', 'c', {}, unreachable(), exited('gone'))),
      ),
      wantsVersion('3.6.16'),
      withStatus({ downgrade: '3.6' }),
    ),
    expected: cancels,
    names: ['shop-ccccc'],
  },
  'new members must join first': {
    given: observed(allAt('3.7.3', under), withSpec({ version: '3.6.16', size: 5 }), withStatus({ downgrade: '3.6' })),
    expected: cancels,
    printed: true,
  },
  'the downgrade of another tool stays, even if a member is lost': {
    given: observed(
      members(
        voterAt('3.7.3', 'a', under),
        voterAt('3.7.3', 'b', under),
        lost(voterAt('3.7.3', 'c', {}, unreachable(), exited('gone'))),
      ),
      wantsVersion('3.7.3'),
    ),
    expected: {
      kind: 'stalled',
      reason: 'ForeignDowngrade',
      holds: ['departures', 'learners', 'scale', 'correction', 'rollout', 'faults', 'rebalance'],
    },
  },
});

function lost(m: ObservedMember): ObservedMember {
  const { claim: _, ...rest } = m;
  return { ...rest, claimGone: true };
}

testRuleTable(scaleRule, {
  'no member is created during a downgrade': {
    given: observed(allAt('3.7.3', under), withSpec({ version: '3.6.16', size: 5 })),
    expected: { kind: 'wait', reason: 'WaitingForDowngrade', holds: [] },
  },
  'members that join during an upgrade': {
    given: observed(
      members(voterAt('3.6.16', 'a', { clusterVersion: '3.5' }), voterAt('3.5.35', 'b'), voterAt('3.5.35', 'c')),
      withSpec({ version: '3.6.16', size: 5 }),
    ),
    expected: {
      kind: 'act',
      reason: 'CreatingMembers',
      steps: [
        'CreateClaim shop-vvvvv',
        'ApplyService shop-vvvvv',
        'CreatePod shop-vvvvv',
        'CreateClaim shop-wwwww',
        'ApplyService shop-wwwww',
        'CreatePod shop-wwwww',
      ],
    },
  },
});

test('members that join during an upgrade get the version of the oldest voter', () => {
  const middle = observed(
    members(voterAt('3.6.16', 'a', { clusterVersion: '3.5' }), voterAt('3.5.35', 'b'), voterAt('3.5.35', 'c')),
    withSpec({ version: '3.6.16', size: 5 }),
  );
  expect(imagesMade(middle)).toEqual(Array.from({ length: 2 }, () => 'gcr.io/etcd-development/etcd:v3.5.35'));
});

test('a replacement for the last old member gets the newer version: the cluster version rises when the old member leaves', () => {
  const last = observed(
    members(
      voterAt('3.6.16', 'a', { clusterVersion: '3.5' }),
      voterAt('3.6.16', 'b'),
      lost(voterAt('3.5.35', 'c', {}, unreachable())),
    ),
    wantsVersion('3.6.16'),
  );
  expect(imagesMade(last)).toEqual(['gcr.io/etcd-development/etcd:v3.6.16']);
});

test('while the only member changes its version, new members get the newer version', () => {
  const noted = latched({ version: '3.5.35' });
  const one = voterAt('3.6.16', 'a', { clusterVersion: '3.5' }, noted);
  expect(imagesMade(observed(members(one), withSpec({ size: 3, version: '3.6.16' })))).toEqual(
    Array.from({ length: 2 }, () => 'gcr.io/etcd-development/etcd:v3.6.16'),
  );
});

function imagesMade(o: Observed): readonly (string | undefined)[] {
  const decided = scaleRule.decide(o);
  const steps = decided?.kind === 'act' ? decided.steps : [];
  return steps.flatMap((step) => (step.kind === 'CreatePod' ? [step.pod.spec?.containers[0]?.image] : []));
}
