// Which members a new cluster starts with. Until the first one can start, they follow the spec.
import { rulesBlockedBy } from '../../../../../../src/controllers/cluster/plan.ts';
import type { ObservedMember } from '../../../../../../src/controllers/cluster/observed/member.ts';
import { firstMembersRule as rule } from '../../../../../../src/controllers/cluster/rules/lifecycle/first-members.rule.ts';
import type { EtcdClusterSpec } from '../../../../../../src/crd/schema/etcdcluster.ts';
import {
  bootstrapping,
  claim,
  bootstrapStatus,
  awaitingTicket,
  member,
  nameOf,
  observed,
  pending,
  pod,
  ticket,
  beforeBootstrap,
  withSpec,
  withStatus,
  type MemberModifier,
  type Modifier,
} from '../../../../../support/builders/observed.ts';
import { testRuleTable } from '../../../../../support/rule-table.ts';

const all = rulesBlockedBy('everything');

/** An old cluster left this PVC. */
const leaves =
  (short: string): Modifier =>
  (o) => {
    const found = { uid: 'claim', clusterUID: 'earlier', deleting: false, orphaned: true, latch: {} };
    return { ...o, retained: [{ kind: 'Claim', name: nameOf(short), ...found }] };
  };

function withoutVersion(whole: EtcdClusterSpec): EtcdClusterSpec {
  const { version: _, ...spec } = whole;
  return spec;
}

/** Its Pod has had no node for so many seconds. */
const withoutNode = (seconds: number): MemberModifier =>
  pod({
    container: { state: 'pending', message: 'Unschedulable: 0/3 nodes are available' },
    unschedulableSince: observed().now - seconds * 1000,
  });

/** The spec asks for five members, and their names are recorded. */
const fiveBorn = (...all: readonly ObservedMember[]) =>
  observed(
    bootstrapping(...all),
    withSpec({ size: 5 }),
    withStatus({ bootstrap: { ...bootstrapStatus, size: 5, members: ['a', 'b', 'c', 'd', 'e'].map(nameOf) } }),
  );

const started = { ...bootstrapStatus, size: 3, members: ['a', 'b', 'c'].map(nameOf) };

testRuleTable(rule, {
  'the operator records the names of the first members before it creates any object': {
    given: observed(beforeBootstrap),
    expected: {
      kind: 'act',
      reason: 'Bootstrapping',
      steps: [
        'RecordBootstrap shop-vvvvv,shop-wwwww,shop-xxxxx',
        'CreateClaim shop-vvvvv',
        'ApplyService shop-vvvvv',
        'CreatePod shop-vvvvv',
        'CreateClaim shop-wwwww',
        'ApplyService shop-wwwww',
        'CreatePod shop-wwwww',
        'CreateClaim shop-xxxxx',
        'ApplyService shop-xxxxx',
        'CreatePod shop-xxxxx',
      ],
    },
    mentions: ['3.6.16'],
  },
  'one member, with the version of the spec': {
    given: observed(beforeBootstrap, withSpec({ size: 1, version: '3.5.35' })),
    expected: {
      kind: 'act',
      reason: 'Bootstrapping',
      steps: [
        'RecordBootstrap shop-vvvvv',
        'CreateClaim shop-vvvvv',
        'ApplyService shop-vvvvv',
        'CreatePod shop-vvvvv',
      ],
    },
    mentions: ['3.5.35'],
  },
  'without a version in the spec, the default of the operator counts': {
    given: observed(beforeBootstrap, (o) => ({
      ...o,
      cluster: { ...o.cluster, spec: withoutVersion(o.cluster.spec) },
    })),
    expected: {
      kind: 'act',
      reason: 'Bootstrapping',
      steps: [
        'RecordBootstrap shop-vvvvv,shop-wwwww,shop-xxxxx',
        'CreateClaim shop-vvvvv',
        'ApplyService shop-vvvvv',
        'CreatePod shop-vvvvv',
        'CreateClaim shop-wwwww',
        'ApplyService shop-wwwww',
        'CreatePod shop-wwwww',
        'CreateClaim shop-xxxxx',
        'ApplyService shop-xxxxx',
        'CreatePod shop-xxxxx',
      ],
    },
  },
  'a name that an old PVC has is not used again': {
    given: observed(beforeBootstrap, leaves('v'), withSpec({ size: 1 })),
    expected: {
      kind: 'act',
      reason: 'Bootstrapping',
      steps: [
        'RecordBootstrap shop-wwwww',
        'CreateClaim shop-wwwww',
        'ApplyService shop-wwwww',
        'CreatePod shop-wwwww',
      ],
    },
    mentions: ['3.6.16'],
  },
  'with too few free names, the operator chooses again': {
    given: observed(beforeBootstrap, leaves('v'), withSpec({ size: 5 })),
    expected: { kind: 'wait', reason: 'Bootstrapping', holds: all },
  },
  'the spec has changed before any member started: others are chosen': {
    given: observed(bootstrapping(member('a', awaitingTicket()), member('b', awaitingTicket())), withSpec({ size: 5 })),
    expected: {
      kind: 'act',
      reason: 'Bootstrapping',
      steps: ['RecordBootstrap shop-vvvvv,shop-wwwww,shop-xxxxx,shop-yyyyy,shop-zzzzz'],
    },
    mentions: ['3.6.16'],
  },
  'members for an earlier spec are deleted': {
    given: observed(bootstrapping(member('a', awaitingTicket()), member('d', awaitingTicket()))),
    expected: {
      kind: 'act',
      reason: 'RemovingSpareMembers',
      steps: ['DeletePod shop-ddddd', 'DeleteService shop-ddddd', 'DeleteClaim shop-ddddd'],
    },
  },
  'somebody deleted the PVC of a member: its Pod is deleted, so that the PVC can end': {
    given: observed(
      bootstrapping(
        member('a', awaitingTicket(), claim({ deleting: true })),
        member('b', awaitingTicket()),
        member('c', awaitingTicket()),
      ),
    ),
    expected: { kind: 'act', reason: 'CreatingMembers', steps: ['DeletePod shop-aaaaa'] },
  },
  'three of five find a node: they start without the others': {
    given: fiveBorn(
      member('a', awaitingTicket()),
      member('b', withoutNode(30)),
      member('c', awaitingTicket()),
      member('d', withoutNode(60)),
      member('e', awaitingTicket()),
    ),
    expected: { kind: 'act', reason: 'Bootstrapping', steps: ['RecordBootstrap shop-aaaaa,shop-ccccc,shop-eeeee'] },
  },
  'four of five find a node: an odd number starts': {
    given: fiveBorn(
      member('a', awaitingTicket()),
      member('b', awaitingTicket()),
      member('c', awaitingTicket()),
      member('d', awaitingTicket()),
      member('e', withoutNode(30)),
    ),
    expected: { kind: 'act', reason: 'Bootstrapping', steps: ['RecordBootstrap shop-aaaaa,shop-bbbbb,shop-ccccc'] },
  },
  'two of five find a node: the cluster waits for a third': {
    given: fiveBorn(
      member('a', awaitingTicket()),
      member('b', awaitingTicket()),
      member('c', withoutNode(60)),
      member('d', withoutNode(60)),
      member('e', withoutNode(60)),
    ),
  },
  'one of five still pulls its image: the cluster waits for it': {
    given: fiveBorn(
      member('a', awaitingTicket()),
      member('b', awaitingTicket()),
      member('c', awaitingTicket()),
      member('d', pending('its image is being pulled')),
      member('e', withoutNode(60)),
    ),
  },
  'the scheduler has had only some seconds to find a node': {
    given: fiveBorn(
      member('a', awaitingTicket()),
      member('b', awaitingTicket()),
      member('c', awaitingTicket()),
      member('d', withoutNode(29)),
      member('e', withoutNode(60)),
    ),
  },
  'a first member possibly runs: the others are as they were': {
    given: observed(
      bootstrapping(
        member('a', awaitingTicket(), ticket('new')),
        member('b', awaitingTicket()),
        member('c', awaitingTicket()),
      ),
      withSpec({ size: 5, version: '3.5.35' }),
    ),
  },
  'the status says that a first member possibly runs, and its ticket is lost': {
    given: observed(
      bootstrapping(member('a', awaitingTicket()), member('b', awaitingTicket()), member('c', awaitingTicket())),
      withStatus({ bootstrap: { ...started, startTime: '2026-01-01T00:00:00Z' } }),
      withSpec({ size: 5 }),
    ),
  },
});
