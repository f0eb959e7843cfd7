// A new cluster that does not start: the status says when a person must act, and what to do.
import { rulesBlockedBy } from '../../../../../../src/controllers/cluster/plan.ts';
import { bootstrapRule } from '../../../../../../src/controllers/cluster/rules/lifecycle/bootstrap.rule.ts';
import {
  bootstrapping,
  down,
  bootstrapStatus,
  awaitingTicket,
  member,
  nameOf,
  now,
  observed,
  pending,
  pod,
  running,
  ticket,
  unreachable,
  withStatus,
  type MemberModifier,
} from '../../../../../support/builders/observed.ts';
import { testRuleTable } from '../../../../../support/rule-table.ts';

const started = { ...bootstrapStatus, size: 3, members: ['a', 'b', 'c'].map(nameOf) };

const noImage = pending('its image cannot be pulled');
const isTyping = down('etcd ended with code 2: flag provided but not defined: -no-such-flag');

/** The first members got their tickets so many milliseconds ago. */
const startedBefore = (ms: number) =>
  withStatus({ bootstrap: { ...started, startTime: new Date(now - ms).toISOString() } });

const withTickets = (...modifiers: readonly MemberModifier[]) =>
  bootstrapping(
    member('a', ...modifiers, ticket('new')),
    member('b', ...modifiers, ticket('new')),
    member('c', ...modifiers, ticket('new')),
  );

testRuleTable(bootstrapRule, {
  'a member is not ready after five minutes: a person must act': {
    given: observed(
      bootstrapping(
        member('a', awaitingTicket()),
        member('b', noImage, pod({ createdAt: now - 10_000 })),
        member('c', noImage, pod({ createdAt: now - 300_000 })),
      ),
    ),
    expected: { kind: 'stalled', reason: 'NewMemberStuck', holds: rulesBlockedBy(['running members']) },
    names: ['shop-bbbbb', 'shop-ccccc'],
    commands: ['kubectl -n prod edit etcdclusters.etcdoperator.dev/shop'],
  },
  'etcd refuses a flag at the first start: a person must act': {
    given: observed(withTickets(isTyping), startedBefore(60_000)),
    expected: { kind: 'stalled', reason: 'NewMemberStuck', holds: rulesBlockedBy(['started members']) },
    names: ['shop-aaaaa', 'shop-bbbbb', 'shop-ccccc'],
  },
  'in the first minute, etcd can end while it looks for the other members': {
    given: observed(withTickets(isTyping), startedBefore(59_999)),
    expected: { kind: 'wait', reason: 'WaitingForStart', holds: rulesBlockedBy(['started members']) },
    names: ['shop-aaaaa', 'shop-bbbbb', 'shop-ccccc'],
    mentions: ['etcd ended with code 2'],
  },
  'a member was killed at its first start, before it had any data: the user must create the cluster again': {
    given: observed(withTickets(running(), unreachable('no answer', { hasEmptyLog: true })), startedBefore(60_000)),
    expected: { kind: 'stalled', reason: 'BootstrapInterrupted', holds: rulesBlockedBy('everything') },
    names: ['shop-aaaaa', 'shop-bbbbb', 'shop-ccccc'],
    commands: [
      'kubectl -n prod delete etcdclusters.etcdoperator.dev/shop pvc/shop-aaaaa pvc/shop-bbbbb pvc/shop-ccccc',
    ],
  },
  'one member possibly has data: nothing says that the cluster can be deleted': {
    given: observed(
      bootstrapping(
        member('a', running(), unreachable('no answer', { hasEmptyLog: true }), ticket('new')),
        member('b', running(), unreachable('no answer'), ticket('new')),
        member('c', running(), unreachable('no answer'), ticket('new')),
      ),
      startedBefore(60_000),
    ),
    expected: { kind: 'stalled', reason: 'Unreachable', holds: rulesBlockedBy(['started members']) },
    names: ['shop-aaaaa', 'shop-bbbbb', 'shop-ccccc'],
    commands: ['kubectl -n prod get networkpolicies'],
  },
  'the spec was corrected, and the members have new Pods': {
    given: observed(withTickets(pending('its container is being created')), startedBefore(600_000)),
    expected: { kind: 'wait', reason: 'WaitingForStart', holds: rulesBlockedBy(['started members']) },
  },
});
