// A cluster with members on volumes and members in memory: how the operator tells them apart, when data is lost, and
// which members are replaced.
import { describe, expect, test } from '@jest/globals';
import { dataLossReason } from '../../../../../src/controllers/cluster/assess/data.ts';
import { isInMemory } from '../../../../../src/controllers/cluster/assess/medium.ts';
import type { Observed } from '../../../../../src/controllers/cluster/observed/observed.ts';
import type { ObservedMember } from '../../../../../src/controllers/cluster/observed/member.ts';
import { isOutdated } from '../../../../../src/controllers/cluster/assess/outdated.ts';
import { planCluster } from '../../../../../src/controllers/cluster/plan.ts';
import { clusterConditions } from '../../../../../src/controllers/cluster/report/conditions.ts';
import { hibernateRule } from '../../../../../src/controllers/cluster/rules/lifecycle/hibernate.rule.ts';
import { podsRule } from '../../../../../src/controllers/cluster/rules/lifecycle/pods.rule.ts';
import { leavingMembers } from '../../../../../src/controllers/cluster/rules/membership/leaving.ts';
import { scaleRule } from '../../../../../src/controllers/cluster/rules/membership/scale.rule.ts';
import { storageRule } from '../../../../../src/controllers/cluster/rules/storage/storage.rule.ts';
import { connectedTo, leavingMemberKinds, formatLeaveCauses } from '../../../../support/builders/leaving-members.ts';
import {
  down,
  member,
  members,
  nameOf,
  noClaim,
  noPod,
  observed,
  pod,
  unreachable,
  voter,
  withSpec,
  withStatus,
  type Modifier,
} from '../../../../support/builders/observed.ts';
import { windowOpensAt2am } from '../../../../support/builders/rollouts.ts';
import {
  ticketOnly,
  allOnDisk,
  confirmedGone,
  memoryVoter,
  mixedMedia,
  diskVoter,
  wantsMedium,
} from '../../../../support/builders/media.ts';
import { summarizeVerdict } from '../../../../support/rule-table.ts';
import { sized } from '../../../../support/builders/on-volumes.ts';

const [a, b, c] = ['a', 'b', 'c'].map(nameOf);

describe('a member has its data', () => {
  test.each<[string, Modifier, ObservedMember, boolean]>([
    ['on a volume, as its Pod says', wantsMedium('Memory'), diskVoter('a', noClaim()), false],
    ['on a volume, as its PVC says', wantsMedium('Memory'), diskVoter('a', noPod()), false],
    ['in memory, as its Pod says', wantsMedium('Disk'), memoryVoter('a'), true],
    ['in memory, as its ticket says, if nothing else is left', wantsMedium('Disk'), ticketOnly('a', 'Memory'), true],
    ['on a volume, as its ticket says', wantsMedium('Memory'), ticketOnly('a', 'Disk'), false],
    ['as the spec says, if an old ticket has no medium', wantsMedium('Memory'), ticketOnly('a'), true],
  ])('%s', (_, spec, m, is) => {
    expect(isInMemory(observed(spec, members(m)), m)).toBe(is);
  });

  test('on a volume if other members have PVCs, and old tickets have no medium', () => {
    const o = observed(wantsMedium('Memory'), members(ticketOnly('a'), diskVoter('b')));
    expect(o.members.map((m) => isInMemory(o, m))).toEqual([false, false]);
  });
});

describe('its data is lost', () => {
  const of = (spec: Modifier, m: ObservedMember) => {
    const o = observed(spec, members(m, memoryVoter('b'), diskVoter('c')));
    return dataLossReason(o, m);
  };

  test.each<[string, Modifier, ObservedMember, boolean]>([
    ['not because a list lacks its PVC', wantsMedium('Memory'), ticketOnly('a', 'Disk'), false],
    ['not while its medium is unknown', wantsMedium('Memory'), ticketOnly('a'), false],
    [
      'not in memory, before the operator has looked for its PVC by name',
      wantsMedium('Disk'),
      ticketOnly('a', 'Memory'),
      false,
    ],
    [
      'not because only its Pod is deleted',
      wantsMedium('Disk'),
      { ...ticketOnly('a', 'Memory'), podGone: true },
      false,
    ],
    [
      'not in memory, before the operator has looked for its Pod by name',
      wantsMedium('Disk'),
      { ...ticketOnly('a', 'Memory'), claimGone: true },
      false,
    ],
    ['with its PVC', wantsMedium('Memory'), confirmedGone(ticketOnly('a', 'Disk')), true],
    ['with its Pod, if it was in memory', wantsMedium('Disk'), confirmedGone(ticketOnly('a', 'Memory')), true],
    ['not with its Pod, if it is on a volume', wantsMedium('Memory'), diskVoter('a', noPod()), false],
    [
      'not because a member in memory has no PVC',
      wantsMedium('Disk'),
      confirmedGone(memoryVoter('a', unreachable())),
      false,
    ],
    [
      'with a restart of its node, if it was in memory',
      wantsMedium('Disk'),
      memoryVoter('a', down('etcd ended with code 1', 'EmptyDisk')),
      true,
    ],
    ['if its disk is empty', wantsMedium('Memory'), diskVoter('a', down('etcd ended with code 1', 'EmptyDisk')), true],
  ])('%s', (_, spec, m, isLost) => {
    expect(of(spec, m) !== undefined).toBe(isLost);
    if (isLost) expect(of(spec, m)).toMatchSnapshot();
  });

  test('a member in memory does not leave because it has no PVC', () => {
    expect([
      ...leavingMembers(
        observed(wantsMedium('Memory'), members(confirmedGone(memoryVoter('a')), memoryVoter('b'), memoryVoter('c'))),
      ),
    ]).toEqual([]);
  });
});

describe('replaced is', () => {
  const leaves = (name: string | undefined) => `${name ?? ''} Outdated`;
  const only = members(member('a', voter(), connectedTo(), pod({ medium: 'Disk' })));
  const way = withSpec({ version: '3.5.35' });

  test.each<[string, Observed, readonly string[]]>([
    ['each member on a volume, a follower first', observed(wantsMedium('Memory'), allOnDisk), [leaves(b)]],
    ['no member that has moved already', observed(wantsMedium('Memory'), mixedMedia), [leaves(c)]],
    [
      'the leader last',
      observed(wantsMedium('Memory'), members(diskVoter('a'), memoryVoter('b'), memoryVoter('c'))),
      [leaves(a)],
    ],
    ['each member in memory', observed(wantsMedium('Disk'), mixedMedia), [leaves(b)]],
    ['the only voter', observed(wantsMedium('Memory'), withSpec({ size: 1 }), only), [leaves(a)]],
    ['no member with updatePolicy InPlace', observed(wantsMedium('Memory', 'InPlace'), allOnDisk), []],
    [
      'no member while the rollout is paused',
      observed(wantsMedium('Memory'), withSpec({ rollout: { paused: true } }), allOnDisk),
      [],
    ],
    ['no member outside maintenance windows', observed(wantsMedium('Memory'), windowOpensAt2am, allOnDisk), []],
    ['no member during a downgrade', observed(wantsMedium('Memory'), way, allOnDisk), []],
    [
      'no member while another must leave',
      observed(wantsMedium('Memory'), members(diskVoter('a'), confirmedGone(ticketOnly('b', 'Disk')), diskVoter('c'))),
      [`${b ?? ''} Lost`],
    ],
  ])('%s', (_, o, expected) => {
    expect(leavingMemberKinds(o)).toEqual(expected);
    if (expected.length > 0) expect(formatLeaveCauses(o)).toMatchSnapshot();
  });

  test.each<[string, Modifier, string]>([
    ['a pause', withSpec({ rollout: { paused: true } }), 'RolloutPaused'],
    ['a closed window', windowOpensAt2am, 'WaitingForWindow'],
    ['a downgrade', way, 'WaitingForDowngrade'],
  ])('%s stops replacements, and the plan says so', (_, hold, reason) => {
    expect(storageRule.decide(observed(wantsMedium('Disk'), hold, mixedMedia))).toMatchObject({
      kind: 'wait',
      reason,
      message: expect.stringContaining(nameOf('b')),
    });
  });

  test('other rules report a replacement', () => {
    expect(summarizeVerdict(storageRule, observed(wantsMedium('Disk'), mixedMedia))).toBeUndefined();
  });

  test('no volume grows that is about to be replaced', () => {
    expect(
      summarizeVerdict(
        storageRule,
        observed(wantsMedium('Memory'), members(diskVoter('a', sized('1Gi')), memoryVoter('b'), memoryVoter('c'))),
      ),
    ).toBeUndefined();
  });

  test('the status is not up to date until all members have moved', () => {
    const o = observed(wantsMedium('Disk'), mixedMedia);
    expect(clusterConditions(o, planCluster(o)).find(({ type }) => type === 'UpToDate')).toMatchObject({
      status: 'False',
      message: expect.stringContaining(nameOf('b')),
    });
  });
});

describe('a Pod is created for the medium', () => {
  const volumesOf = (o: Observed, rule: typeof podsRule) => {
    const verdict = rule.decide(o);
    const steps = verdict?.kind === 'act' ? verdict.steps : [];
    return steps.flatMap((step) =>
      step.kind === 'CreatePod'
        ? (step.pod.spec?.volumes ?? []).filter((v) => v.name === 'data').map((v) => (v.emptyDir ? 'Memory' : 'Disk'))
        : [step.kind],
    );
  };
  const limited = withSpec({ resources: { limits: { memory: '1Gi' } } });

  test('that its member has', () => {
    expect(
      volumesOf(
        observed(wantsMedium('Memory'), members(diskVoter('a', noPod()), memoryVoter('b'), memoryVoter('c'))),
        podsRule,
      ),
    ).toEqual(['Disk']);
  });

  test('with the heap limit for that medium', () => {
    const verdict = podsRule.decide(
      observed(wantsMedium('Memory'), limited, members(diskVoter('a', noPod()), memoryVoter('b'))),
    );
    const [made] = verdict?.kind === 'act' ? verdict.steps.filter((step) => step.kind === 'CreatePod') : [];
    const env = made?.pod.spec?.containers[0]?.env?.find(({ name }) => name === 'GOMEMLIMIT')?.value;
    expect(env).toBe('$(MEMORY_LIMIT_MIB)000000');
  });

  test('in the spec, for new members', () => {
    expect(volumesOf(observed(wantsMedium('Memory'), mixedMedia), scaleRule)).toEqual(['ApplyService', 'Memory']);
    expect(volumesOf(observed(wantsMedium('Disk'), mixedMedia), scaleRule)).toEqual([
      'CreateClaim',
      'ApplyService',
      'Disk',
    ]);
  });

  test('of the other members, with updatePolicy InPlace', () => {
    const five = withStatus({ wantedSize: 3 });
    const o = observed(
      wantsMedium('Memory', 'InPlace'),
      five,
      members(diskVoter('a'), confirmedGone(ticketOnly('b', 'Disk')), diskVoter('c')),
    );
    expect(volumesOf(o, scaleRule)).toEqual(['CreateClaim', 'ApplyService', 'Disk']);
  });

  test('never again in memory with the same identity', () => {
    const o = observed(
      wantsMedium('Memory'),
      members(memoryVoter('a'), confirmedGone(ticketOnly('b', 'Memory')), memoryVoter('c')),
    );
    expect(volumesOf(o, podsRule)).toEqual([]);
  });
});

describe('no restart for', () => {
  test.each<[string, Modifier, ObservedMember]>([
    ['a new medium', wantsMedium('Memory'), diskVoter('a')],
    ['a new medium, for a member in memory', wantsMedium('Disk'), memoryVoter('a')],
    [
      'any change, if the member is about to leave memory: a new Pod would lose its data',
      withSpec({
        storage: { medium: 'Disk', updatePolicy: 'Replace', size: '16Gi' },
        resources: { limits: { cpu: '1' } },
      }),
      memoryVoter('a'),
    ],
  ])('%s', (_, spec, m) => {
    expect(isOutdated(observed(spec, members(m)), m)).toBe(false);
  });
});

describe('a cluster is not hibernated', () => {
  test('while a member has its data in memory', () => {
    const o = observed(wantsMedium('Disk'), withSpec({ size: 0 }), withStatus({ wantedSize: 3 }), mixedMedia);
    expect(summarizeVerdict(hibernateRule, o)).toBeUndefined();
    expect(JSON.stringify(planCluster(o))).toContain('storage.medium');
  });

  test('until all members have moved', () => {
    expect(
      summarizeVerdict(hibernateRule, observed(wantsMedium('Disk'), withSpec({ size: 0 }), allOnDisk)),
    ).toMatchObject({
      reason: 'Hibernating',
    });
  });
});
