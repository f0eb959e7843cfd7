// New members are prepared side by side, and join etcd one after another.
import { scaleRule } from '../../../../../../src/controllers/cluster/rules/membership/scale.rule.ts';
import {
  claim,
  down,
  awaitingTicket,
  latched,
  learner,
  member,
  members,
  nameOf,
  noPod,
  noService,
  observed,
  pending,
  pod,
  running,
  unreachable,
  voter,
  withSpec,
  withStatus,
  withoutQuorum,
} from '../../../../../support/builders/observed.ts';
import {
  claimOfEarlierCluster,
  lostVoter,
  nodeIs,
  timerRunningFor,
} from '../../../../../support/builders/leaving-members.ts';
import { testRuleTable } from '../../../../../support/rule-table.ts';

const two = [member('a', voter()), member('b', voter())];
const three = [member('a', voter()), member('b', voter()), member('c', voter())];
const terminating = member('c', voter(), unreachable(), claim({ deleting: true }), pod({ deleting: true }));

/** The steps that create these members. */
const creationOf = (...shorts: readonly string[]): readonly string[] =>
  shorts.flatMap((short) => ['CreateClaim', 'ApplyService', 'CreatePod'].map((kind) => `${kind} ${nameOf(short)}`));

testRuleTable(scaleRule, {
  'as many members as wanted': {
    given: observed(),
  },
  'a replacement is prepared while PVC and Pod of a voter terminate': {
    given: observed(members(...two, terminating)),
    expected: { kind: 'act', reason: 'CreatingMembers', steps: creationOf('v') },
    names: ['shop-ccccc', 'shop-vvvvv'],
  },
  'that replacement neither joins nor is deleted before the PVC is gone': {
    given: observed(members(...two, noPod()(terminating), member('d', awaitingTicket()))),
  },
  'all new members are created at once': {
    given: observed(withSpec({ size: 5 })),
    expected: { kind: 'act', reason: 'CreatingMembers', steps: creationOf('v', 'w') },
  },
  'an interrupted creation continues with the planned names': {
    given: observed(
      withSpec({ size: 5 }),
      withStatus({
        step: { kind: 'CreateClaim', target: `${nameOf('d')},${nameOf('e')}`, sinceTime: '2026-01-01T00:00:00Z' },
      }),
    ),
    expected: { kind: 'act', reason: 'CreatingMembers', steps: creationOf('d', 'e') },
  },
  'a planned member that exists is not created again': {
    given: observed(
      withSpec({ size: 5 }),
      members(...three, member('d', noPod())),
      withStatus({
        step: { kind: 'CreateClaim', target: `${nameOf('d')},${nameOf('e')}`, sinceTime: '2026-01-01T00:00:00Z' },
      }),
    ),
    expected: { kind: 'act', reason: 'CreatingMembers', steps: creationOf('e') },
  },
  'a new member that is not ready does not join etcd': {
    given: observed(
      withSpec({ size: 5 }),
      members(...three, member('d', pending('ErrImagePull: manifest unknown')), member('e')),
    ),
    expected: { kind: 'wait', reason: 'WaitingForMembers', holds: [] },
    names: ['shop-ddddd', 'shop-eeeee'],
  },
  'a ready member joins while another one is not ready': {
    given: observed(
      withSpec({ size: 5 }),
      members(...three, member('d', pending('ErrImagePull')), member('e', awaitingTicket())),
    ),
    expected: { kind: 'act', reason: 'AddingLearner', steps: ['AddLearner shop-eeeee'] },
  },
  'no member joins while there is a learner': {
    given: observed(withSpec({ size: 5 }), members(...three, member('d', learner()), member('e', awaitingTicket()))),
  },
  'no member joins while a voter is down': {
    given: observed(
      withSpec({ size: 5 }),
      members(
        member('a', voter()),
        member('b', voter()),
        member('c', voter(), down()),
        member('d', awaitingTicket()),
        member('e', awaitingTicket()),
      ),
    ),
    expected: { kind: 'wait', reason: 'WaitingForVoters', holds: [] },
    names: ['shop-ccccc', 'shop-ddddd'],
  },
  'a new member beyond the wanted size is deleted': {
    given: observed(members(...three, member('d', awaitingTicket()))),
    expected: {
      kind: 'act',
      reason: 'RemovingSpareMembers',
      steps: ['DeletePod shop-ddddd', 'DeleteService shop-ddddd', 'DeleteClaim shop-ddddd'],
    },
    printed: true,
  },
  'of two new members the one that is not ready is deleted': {
    given: observed(
      withSpec({ size: 5 }),
      members(...three, member('d', voter()), member('e', awaitingTicket()), member('f', pending('no node'))),
    ),
    expected: {
      kind: 'act',
      reason: 'RemovingSpareMembers',
      steps: ['DeletePod shop-fffff', 'DeleteService shop-fffff', 'DeleteClaim shop-fffff'],
    },
  },
  'a learner that becomes a voter counts, so a new member beside it is deleted': {
    given: observed(
      members(member('a', voter()), member('b', voter()), member('c', learner()), member('d', awaitingTicket())),
    ),
    expected: {
      kind: 'act',
      reason: 'RemovingSpareMembers',
      steps: ['DeletePod shop-ddddd', 'DeleteService shop-ddddd', 'DeleteClaim shop-ddddd'],
    },
  },
  'a new member on a dead node is deleted': {
    given: observed(
      withSpec({ size: 5 }),
      members(...three, member('d', awaitingTicket()), member('e', awaitingTicket())),
      nodeIs('d', { ready: false }),
      timerRunningFor(`stranded ${nameOf('d')}`, 30_000),
    ),
    expected: {
      kind: 'act',
      reason: 'RemovingSpareMembers',
      steps: ['DeletePod shop-ddddd', 'DeleteService shop-ddddd', 'DeleteClaim shop-ddddd'],
    },
    printed: true,
  },
  'a new member on a dead node stays for half a minute': {
    given: observed(
      withSpec({ size: 5 }),
      members(...three, member('d', awaitingTicket()), member('e', pending('no node'))),
      nodeIs('d', { ready: false }),
      timerRunningFor(`stranded ${nameOf('d')}`, 29_999),
    ),
    expected: { kind: 'wait', reason: 'WaitingForMembers', holds: [] },
  },
  'a lost voter gets a replacement': {
    given: observed(members(...two, lostVoter('c'))),
    expected: { kind: 'act', reason: 'CreatingMembers', steps: creationOf('v') },
    names: ['shop-ccccc', 'shop-vvvvv'],
  },
  'a voter whose PVC is being deleted gets a replacement while it serves': {
    given: observed(members(...two, member('c', voter(), claim({ deleting: true })))),
    expected: { kind: 'act', reason: 'CreatingMembers', steps: creationOf('v') },
  },
  'the replacement joins as a learner beside it': {
    given: observed(members(...two, member('c', voter(), claim({ deleting: true })), member('d', awaitingTicket()))),
    expected: { kind: 'act', reason: 'AddingLearner', steps: ['AddLearner shop-ddddd'] },
  },
  'names of an earlier cluster are not used again': {
    given: observed(withSpec({ size: 5 }), (o) => ({ ...o, retained: [claimOfEarlierCluster(nameOf('v'))] })),
    expected: { kind: 'act', reason: 'CreatingMembers', steps: creationOf('w', 'x') },
  },
  'with one of five voters down, a recent etcd accepts a learner': {
    given: observed(
      withSpec({ size: 7 }),
      members(
        ...three,
        member('d', voter()),
        member('e', voter(), down()),
        member('f', awaitingTicket()),
        member('g', awaitingTicket()),
      ),
    ),
    expected: { kind: 'act', reason: 'AddingLearner', steps: ['AddLearner shop-fffff'] },
  },
  'with one of five voters down, an old etcd accepts no learner': {
    given: observed(
      withSpec({ size: 7 }),
      members(
        ...three,
        member('d', voter(), running({ version: '3.5.29' })),
        member('e', voter(), down()),
        member('f', awaitingTicket()),
        member('g', awaitingTicket()),
      ),
    ),
    expected: { kind: 'wait', reason: 'WaitingForVoters', holds: [] },
    names: ['shop-eeeee', 'shop-fffff'],
  },
  'an invalid spec does not change the size': {
    given: observed(withSpec({ size: 4 }), withStatus({ wantedSize: 3 })),
  },
  'with an invalid spec lost members are still replaced': {
    given: observed(withSpec({ size: 4 }), withStatus({ wantedSize: 3 }), members(...two, lostVoter('c'))),
    expected: { kind: 'act', reason: 'CreatingMembers', steps: creationOf('v') },
  },
  'a new member whose PVC is being deleted is deleted': {
    given: observed(
      withSpec({ size: 5 }),
      members(...three, member('d', awaitingTicket(), claim({ deleting: true })), member('e', awaitingTicket())),
    ),
    expected: {
      kind: 'act',
      reason: 'RemovingSpareMembers',
      steps: ['DeletePod shop-ddddd', 'DeleteService shop-ddddd'],
    },
  },
  'when its Pod is being deleted too, another member is created': {
    given: observed(
      withSpec({ size: 5 }),
      members(
        ...three,
        member('d', awaitingTicket(), pod({ deleting: true }), claim({ deleting: true }), noService()),
        member('e', awaitingTicket()),
      ),
    ),
    expected: { kind: 'act', reason: 'CreatingMembers', steps: creationOf('v') },
  },
  'a member that was removed by hand does not join again': {
    given: observed(
      withSpec({ size: 5 }),
      members(...three, member('d', latched(), awaitingTicket()), member('e', awaitingTicket())),
    ),
    expected: { kind: 'act', reason: 'CreatingMembers', steps: creationOf('v') },
  },
  'without a membership list nothing is scaled': {
    given: observed(withSpec({ size: 5 }), withoutQuorum),
  },
});
