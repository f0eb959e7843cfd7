// Which Pods and stalls fail a scenario early, and when.
import { describe, expect, test } from '@jest/globals';
import { BlockerTimer, unexpectedBlockers, type Blocker } from '../../support/e2e/blockers.ts';
import type { ExpectedDisruptions } from '../../support/e2e/scenario.ts';

interface Content {
  readonly ours?: readonly object[];
  readonly pods?: readonly object[];
}

const blockersOf = ({ ours = [], pods = [] }: Content, causes: ExpectedDisruptions = {}) =>
  unexpectedBlockers({ ours: Object(ours), pods: Object(pods), mountable: new Set(['Secret present']) }, causes);

const descriptionsOf = (content: Content, causes?: ExpectedDisruptions) =>
  blockersOf(content, causes).map(({ description }) => description);

const stalled = (condition: object = {}, status: object = {}, generation = 2) => ({
  kind: 'EtcdCluster',
  metadata: { name: 'etcd', uid: 'cluster', generation },
  status: {
    conditions: [
      {
        type: 'Stalled',
        status: 'True',
        reason: 'NoSpace',
        message: 'Full.',
        observedGeneration: generation,
        ...condition,
      },
    ],
    ...status,
  },
});

const waiting = (reason: string, message = 'why', list = 'containerStatuses') => ({
  metadata: { name: 'etcd-a', uid: 'pod' },
  status: { phase: 'Pending', [list]: [{ state: { waiting: { reason, message } } }] },
});

const mounting = (volume: object) => ({ ...waiting('ContainerCreating'), spec: { volumes: [volume] } });

describe('a stall', () => {
  test('blocks, unless the scenario causes its reason', () => {
    const content = { ours: [stalled()] };
    expect(descriptionsOf(content, { stalls: ['QuorumLost'] })).toEqual([
      'EtcdCluster etcd is Stalled with NoSpace: Full.',
    ]);
    expect(descriptionsOf(content, { stalls: ['NoSpace'] })).toEqual([]);
    expect(descriptionsOf(content, { stalls: 'any' })).toEqual([]);
  });

  test.each([
    ['has ended', stalled({ status: 'False' })],
    ['is about an earlier generation', stalled({ observedGeneration: 1 })],
    ['is only an overdue wait', stalled({ reason: 'ProgressDeadlineExceeded' })],
    ['is the result of an operation', stalled({}, { result: 'Refused' })],
  ])('does not block if it %s', (_, object) => {
    expect(descriptionsOf({ ours: [object] })).toEqual([]);
  });
});

describe('a Pod', () => {
  test.each([
    [waiting('ImagePullBackOff'), 'ImagePullBackOff: why'],
    [waiting('CreateContainerConfigError', 'why', 'initContainerStatuses'), 'CreateContainerConfigError: why'],
    [mounting({ secret: { secretName: 'absent' } }), 'Secret absent does not exist'],
    [mounting({ configMap: { name: 'present' } }), 'ConfigMap present does not exist'],
    [mounting({ projected: { sources: [{ secret: { name: 'absent' } }] } }), 'Secret absent does not exist'],
  ])('that cannot start blocks, unless the scenario causes that: %#', (pod, problem) => {
    expect(descriptionsOf({ pods: [pod] })).toEqual([`Pod etcd-a cannot start: ${problem}`]);
    expect(descriptionsOf({ pods: [pod] }, { unstartablePods: true })).toEqual([]);
  });

  test.each([
    ['restarts', waiting('CrashLoopBackOff')],
    ['waits for its ticket', waiting('CreateContainerConfigError', 'configmap "etcd-a-ticket" not found')],
    ['is terminating', { ...waiting('ErrImagePull'), metadata: { name: 'etcd-a', deletionTimestamp: 'now' } }],
    ['has its Secret', mounting({ secret: { secretName: 'present' } })],
    ['lacks an optional Secret', mounting({ secret: { secretName: 'absent', optional: true } })],
    ['is delayed by the profile `cloud`', mounting({ name: 'slow-start', configMap: { name: 'absent' } })],
    [
      'runs, and has lost its Secret',
      { ...mounting({ secret: { secretName: 'absent' } }), status: { phase: 'Running' } },
    ],
  ])('does not block if it %s', (_, pod) => {
    expect(descriptionsOf({ pods: [pod] })).toEqual([]);
  });
});

describe('the minute', () => {
  /** The polls are 30 s apart. */
  function lastingAfter(polls: readonly Content[]): readonly Blocker[] | undefined {
    const timer = new BlockerTimer();
    return polls.map((content, index) => timer.lasting(blockersOf(content), index * 30_000)).at(-1);
  }
  const first = { ours: [stalled()] };
  const pull = (reason: string) => ({ pods: [waiting(reason)] });

  test.each([
    ['is not over after 30 s', [first, first], 0],
    ['is over after 60 s', [first, first, first], 1],
    ['begins again after a break', [first, {}, first, first], 0],
    ['begins again with another generation', [first, first, { ours: [stalled({}, {}, 3)] }], 0],
    ['begins again with another reason', [first, first, { ours: [stalled({ reason: 'Corrupt' })] }], 0],
    ['goes on while a pull is retried', [pull('ErrImagePull'), pull('ImagePullBackOff'), pull('ErrImagePull')], 1],
  ])('%s', (_, polls, count) => {
    expect(lastingAfter(polls)).toHaveLength(count);
  });
});
