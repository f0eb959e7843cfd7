// A cluster with members on volumes and members in memory: how the operator tells them apart, when data is lost, and which members are replaced.
import { describe, expect, test } from '@jest/globals';
import { leavingMembers } from '../../../../src/controllers/cluster/gates/leaving.ts';
import { whyDataGone } from '../../../../src/controllers/cluster/assess/data.ts';
import { isInMemory } from '../../../../src/controllers/cluster/assess/medium.ts';
import type { Observed } from '../../../../src/controllers/cluster/observed/observed.ts';
import type { Member } from '../../../../src/controllers/cluster/observed/member.ts';
import { isOutdated } from '../../../../src/controllers/cluster/assess/outdated.ts';
import { planCluster } from '../../../../src/controllers/cluster/plan.ts';
import { conditions } from '../../../../src/controllers/cluster/report/conditions.ts';
import { hibernate } from '../../../../src/controllers/cluster/rules/startup/hibernate.ts';
import { scale } from '../../../../src/controllers/cluster/rules/members/scale.ts';
import { pods } from '../../../../src/controllers/cluster/rules/startup/pods.ts';
import { storage } from '../../../../src/controllers/cluster/rules/change/storage.ts';
import { connectedTo, fates, whyTheyLeave } from '../../../support/builders/fates.ts';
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
} from '../../../support/builders/observed.ts';
import { closedUntil2 } from '../../../support/builders/rollouts.ts';
import { bare, disks, lookedFor, memory, mixed, onDisk, to } from '../../../support/builders/media.ts';
import { said } from '../../../support/rule-table.ts';
import { sized } from '../../../support/builders/on-volumes.ts';

const [a, b, c] = ['a', 'b', 'c'].map(nameOf);

describe('a member has its data', () => {
  test.each<[string, Modifier, Member, boolean]>([
    ['on a volume, as its Pod says', to('Memory'), onDisk('a', noClaim()), false],
    ['on a volume, as its PVC says', to('Memory'), onDisk('a', noPod()), false],
    ['in memory, as its Pod says', to('Disk'), memory('a'), true],
    ['in memory, as its ticket says, if nothing else is left', to('Disk'), bare('a', 'Memory'), true],
    ['on a volume, as its ticket says', to('Memory'), bare('a', 'Disk'), false],
    ['as the spec says, if an old ticket has no medium', to('Memory'), bare('a'), true],
  ])('%s', (_, spec, m, is) => {
    expect(isInMemory(observed(spec, members(m)), m)).toBe(is);
  });

  test('on a volume if other members have PVCs, and old tickets have no medium', () => {
    const o = observed(to('Memory'), members(bare('a'), onDisk('b')));
    expect(o.members.map((m) => isInMemory(o, m))).toEqual([false, false]);
  });
});

describe('its data is lost', () => {
  const of = (spec: Modifier, m: Member) => {
    const o = observed(spec, members(m, memory('b'), onDisk('c')));
    return whyDataGone(o, m);
  };

  test.each<[string, Modifier, Member, boolean]>([
    ['not because a list lacks its PVC', to('Memory'), bare('a', 'Disk'), false],
    ['not while its medium is unknown', to('Memory'), bare('a'), false],
    ['not in memory, before the operator has looked for its PVC by name', to('Disk'), bare('a', 'Memory'), false],
    ['not because only its Pod is deleted', to('Disk'), { ...bare('a', 'Memory'), podGone: true }, false],
    [
      'not in memory, before the operator has looked for its Pod by name',
      to('Disk'),
      { ...bare('a', 'Memory'), claimGone: true },
      false,
    ],
    ['with its PVC', to('Memory'), lookedFor(bare('a', 'Disk')), true],
    ['with its Pod, if it was in memory', to('Disk'), lookedFor(bare('a', 'Memory')), true],
    ['not with its Pod, if it is on a volume', to('Memory'), onDisk('a', noPod()), false],
    ['not because a member in memory has no PVC', to('Disk'), lookedFor(memory('a', unreachable())), false],
    [
      'with a restart of its node, if it was in memory',
      to('Disk'),
      memory('a', down('etcd ended with code 1', 'EmptyDisk')),
      true,
    ],
    ['if its disk is empty', to('Memory'), onDisk('a', down('etcd ended with code 1', 'EmptyDisk')), true],
  ])('%s', (_, spec, m, isLost) => {
    expect(of(spec, m) !== undefined).toBe(isLost);
    if (isLost) expect(of(spec, m)).toMatchSnapshot();
  });

  test('a member in memory does not leave because it has no PVC', () => {
    expect([
      ...leavingMembers(observed(to('Memory'), members(lookedFor(memory('a')), memory('b'), memory('c')))),
    ]).toEqual([]);
  });
});

describe('replaced is', () => {
  const leaves = (name: string | undefined) => `${name ?? ''} Outdated`;
  const only = members(member('a', voter(), connectedTo(), pod({ medium: 'Disk' })));
  const way = withSpec({ version: '3.5.35' });

  test.each<[string, Observed, readonly string[]]>([
    ['each member on a volume, a follower first', observed(to('Memory'), disks), [leaves(b)]],
    ['no member that has moved already', observed(to('Memory'), mixed), [leaves(c)]],
    ['the leader last', observed(to('Memory'), members(onDisk('a'), memory('b'), memory('c'))), [leaves(a)]],
    ['each member in memory', observed(to('Disk'), mixed), [leaves(b)]],
    ['the only voter', observed(to('Memory'), withSpec({ size: 1 }), only), [leaves(a)]],
    ['no member with updatePolicy InPlace', observed(to('Memory', 'InPlace'), disks), []],
    [
      'no member while the rollout is paused',
      observed(to('Memory'), withSpec({ rollout: { paused: true } }), disks),
      [],
    ],
    ['no member outside maintenance windows', observed(to('Memory'), closedUntil2, disks), []],
    ['no member during a downgrade', observed(to('Memory'), way, disks), []],
    [
      'no member while another must leave',
      observed(to('Memory'), members(onDisk('a'), lookedFor(bare('b', 'Disk')), onDisk('c'))),
      [`${b ?? ''} Lost`],
    ],
  ])('%s', (_, o, expected) => {
    expect(fates(o)).toEqual(expected);
    if (expected.length > 0) expect(whyTheyLeave(o)).toMatchSnapshot();
  });

  test.each<[string, Modifier, string]>([
    ['a pause', withSpec({ rollout: { paused: true } }), 'RolloutPaused'],
    ['a closed window', closedUntil2, 'WaitingForWindow'],
    ['a downgrade', way, 'WaitingForDowngrade'],
  ])('%s stops replacements, and the plan says so', (_, hold, reason) => {
    expect(storage.decide(observed(to('Disk'), hold, mixed))).toMatchObject({
      kind: 'wait',
      reason,
      message: expect.stringContaining(nameOf('b')),
    });
  });

  test('other rules report a replacement', () => {
    expect(said(storage, observed(to('Disk'), mixed))).toBeUndefined();
  });

  test('no volume grows that is about to be replaced', () => {
    expect(
      said(storage, observed(to('Memory'), members(onDisk('a', sized('1Gi')), memory('b'), memory('c')))),
    ).toBeUndefined();
  });

  test('the status is not up to date until all members have moved', () => {
    const o = observed(to('Disk'), mixed);
    expect(conditions(o, planCluster(o)).find(({ type }) => type === 'UpToDate')).toMatchObject({
      status: 'False',
      message: expect.stringContaining(nameOf('b')),
    });
  });
});

describe('a Pod is created for the medium', () => {
  const volumesOf = (o: Observed, rule: typeof pods) => {
    const verdict = rule.decide(o);
    const steps = verdict?.kind === 'act' ? verdict.steps : [];
    return steps.flatMap((step) =>
      step.kind === 'CreatePod'
        ? (step.pod.spec?.volumes ?? []).map((v) => (v.emptyDir ? 'Memory' : 'Disk'))
        : [step.kind],
    );
  };
  const limited = withSpec({ resources: { limits: { memory: '1Gi' } } });

  test('that its member has', () => {
    expect(volumesOf(observed(to('Memory'), members(onDisk('a', noPod()), memory('b'), memory('c'))), pods)).toEqual([
      'Disk',
    ]);
  });

  test('with the heap limit for that medium', () => {
    const verdict = pods.decide(observed(to('Memory'), limited, members(onDisk('a', noPod()), memory('b'))));
    const [made] = verdict?.kind === 'act' ? verdict.steps.filter((step) => step.kind === 'CreatePod') : [];
    const env = made?.pod.spec?.containers[0]?.env?.find(({ name }) => name === 'GOMEMLIMIT')?.value;
    expect(env).toBe('$(MEMORY_LIMIT_MIB)000000');
  });

  test('in the spec, for new members', () => {
    expect(volumesOf(observed(to('Memory'), mixed), scale)).toEqual(['ApplyService', 'Memory']);
    expect(volumesOf(observed(to('Disk'), mixed), scale)).toEqual(['CreateClaim', 'ApplyService', 'Disk']);
  });

  test('of the other members, with updatePolicy InPlace', () => {
    const five = withStatus({ wantedSize: 3 });
    const o = observed(to('Memory', 'InPlace'), five, members(onDisk('a'), lookedFor(bare('b', 'Disk')), onDisk('c')));
    expect(volumesOf(o, scale)).toEqual(['CreateClaim', 'ApplyService', 'Disk']);
  });

  test('never again in memory with the same identity', () => {
    const o = observed(to('Memory'), members(memory('a'), lookedFor(bare('b', 'Memory')), memory('c')));
    expect(volumesOf(o, pods)).toEqual([]);
  });
});

describe('no restart for', () => {
  test.each<[string, Modifier, Member]>([
    ['a new medium', to('Memory'), onDisk('a')],
    ['a new medium, for a member in memory', to('Disk'), memory('a')],
    [
      'any change, if the member is about to leave memory: a new Pod would lose its data',
      withSpec({
        storage: { medium: 'Disk', updatePolicy: 'Replace', size: '16Gi' },
        resources: { limits: { cpu: '1' } },
      }),
      memory('a'),
    ],
  ])('%s', (_, spec, m) => {
    expect(isOutdated(observed(spec, members(m)), m)).toBe(false);
  });
});

describe('a cluster is not hibernated', () => {
  test('while a member has its data in memory', () => {
    const o = observed(to('Disk'), withSpec({ size: 0 }), withStatus({ wantedSize: 3 }), mixed);
    expect(said(hibernate, o)).toBeUndefined();
    expect(JSON.stringify(planCluster(o))).toContain('storage.medium');
  });

  test('until all members have moved', () => {
    expect(said(hibernate, observed(to('Disk'), withSpec({ size: 0 }), disks))).toMatchObject({
      reason: 'Hibernating',
    });
  });
});
