// The file system grows after the volume. The kubelet grows it for the Pod that runs, or, with some drivers, for a new
// Pod.
import { expect, test } from '@jest/globals';
import { planCluster } from '../../../../../../src/controllers/cluster/plan.ts';
import { storageRule } from '../../../../../../src/controllers/cluster/rules/storage/storage.rule.ts';
import { timerRunningFor } from '../../../../../support/builders/leaving-members.ts';
import { members, nameOf, observed, pod, type MemberModifier } from '../../../../../support/builders/observed.ts';
import {
  expandingTo,
  classesAre,
  podMadeForFixedQuota,
  onVolume,
  withFixedQuota,
  sized,
  wantsSize,
} from '../../../../../support/builders/on-volumes.ts';
import { outdatedPod, restartRequested as restartAsked } from '../../../../../support/builders/rollouts.ts';
import { testRuleTable } from '../../../../../support/rule-table.ts';

const expandable = classesAre({ standard: true });
const grows = (name: string) => ({ kind: 'act', reason: 'GrowingVolume', steps: [`GrowClaim ${name}`] }) as const;
const waits = { kind: 'wait', reason: 'WaitingForVolume', holds: ['rollout', 'faults'] } as const;
const pending = expandingTo('16Gi', { fileSystemSince: 5_000 });
const waiting = (...b: readonly MemberModifier[]) =>
  members(
    onVolume('a', podMadeForFixedQuota, madeAt, pending),
    onVolume('b', podMadeForFixedQuota, madeAt, ...b),
    onVolume('c'),
  );
const madeAt = pod({ createdAt: 4_000 });
const withNewPod = () => ({ ...waits, holds: [] });

testRuleTable(storageRule, {
  'waits for the kubelet': {
    given: observed(withFixedQuota, wantsSize('16Gi'), expandable, waiting()),
    expected: waits,
    names: ['shop-aaaaa'],
    mentions: ['16Gi'],
  },
  'waits no longer than a kubelet needs: the rollout creates the new Pod': {
    given: observed(
      withFixedQuota,
      wantsSize('16Gi'),
      expandable,
      waiting(),
      timerRunningFor('file system shop-aaaaa', 180_000),
    ),
    expected: grows('shop-bbbbb'),
    mentions: ['16Gi', '8Gi'],
  },
  'the same driver needs a new Pod for the next volume too': {
    given: observed(
      withFixedQuota,
      wantsSize('16Gi'),
      expandable,
      waiting(pending),
      timerRunningFor('file system shop-aaaaa', 180_000),
    ),
    expected: grows('shop-ccccc'),
    mentions: ['16Gi', '8Gi'],
  },
  'waits for the kubelet on a volume of another StorageClass': {
    given: observed(
      withFixedQuota,
      wantsSize('16Gi'),
      classesAre({ standard: true, other: true }),
      waiting(sized('8Gi', 'other'), pending),
      timerRunningFor('file system shop-aaaaa', 180_000),
    ),
    expected: waits,
    names: ['shop-bbbbb'],
  },
  'a Pod that is replaced for its quota is replaced at once, and the next volume waits for that': {
    given: observed(wantsSize('16Gi'), expandable, members(onVolume('a', pending), onVolume('b'), onVolume('c'))),
    expected: withNewPod(),
    names: ['shop-aaaaa'],
    mentions: ['16Gi'],
  },
  'the same for a restart that an EtcdOperation asks for': {
    given: observed(withFixedQuota, wantsSize('16Gi'), expandable, restartAsked(), waiting()),
    expected: withNewPod(),
  },
  'the next volume does not wait for ever': {
    given: observed(
      wantsSize('16Gi'),
      expandable,
      members(onVolume('a', pending), onVolume('b'), onVolume('c')),
      timerRunningFor('file system shop-aaaaa', 180_000),
    ),
    expected: grows('shop-bbbbb'),
  },
  'waits again for the kubelet after a new Pod': {
    given: observed(
      wantsSize('16Gi'),
      expandable,
      members(onVolume('a', pending, pod({ createdAt: 6_000 })), onVolume('b'), onVolume('c')),
      timerRunningFor('file system shop-aaaaa', 180_000),
    ),
    expected: waits,
    names: ['shop-aaaaa'],
  },
});

test.each(['a', 'b'])('if the file system of %s needs a new Pod, that Pod is replaced first', (which) => {
  const made = (short: string) => onVolume(short, outdatedPod, ...(short === which ? [pending] : []));
  const o = observed(wantsSize('16Gi'), expandable, members(made('a'), made('b'), made('c')));
  expect(planCluster(o)).toMatchObject({ reason: 'WithdrawingMember', held: [{ reason: 'WaitingForVolume' }] });
  expect(planCluster(o).message).toContain(nameOf(which));
});
