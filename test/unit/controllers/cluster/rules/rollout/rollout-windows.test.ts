// Changes wait for a maintenance window before each member. Repairs do not wait.
import { rolloutRule } from '../../../../../../src/controllers/cluster/rules/rollout/rollout.rule.ts';
import { connectedTo } from '../../../../../support/builders/leaving-members.ts';
import {
  awaitingTicket,
  latched,
  learner,
  member,
  members,
  noClaim,
  noPod,
  observed,
  running,
  unreachable,
  voter,
  withSpec,
  type MemberModifier,
} from '../../../../../support/builders/observed.ts';
import {
  otherVoters,
  outdatedPod,
  upToDate,
  outdatedVoter,
  allOutdated,
  restartVerdict,
  waitVerdict,
  withWindow,
  windowOpensAt2am,
} from '../../../../../support/builders/rollouts.ts';
import { testRuleTable } from '../../../../../support/rule-table.ts';

const inMemory = (short: string, ...modifiers: readonly MemberModifier[]) =>
  member(
    short,
    noClaim(),
    voter(),
    latched({ version: '3.6.16' }),
    connectedTo(...otherVoters(short)),
    outdatedPod,
    ...modifiers,
  );

testRuleTable(rolloutRule, {
  'no restart outside maintenance windows': {
    given: observed(windowOpensAt2am, allOutdated),
    expected: waitVerdict('WaitingForWindow'),
    names: ['shop-aaaaa', 'shop-bbbbb', 'shop-ccccc'],
    mentions: ['2026-01-01T02:00:00Z'],
    waitsMs: 7_200_000,
  },
  'the rollout stops between two members when the window closes': {
    given: observed(windowOpensAt2am, members(outdatedVoter('a'), upToDate('b'), outdatedVoter('c'))),
    expected: waitVerdict('WaitingForWindow'),
    names: ['shop-aaaaa', 'shop-ccccc'],
    mentions: ['2026-01-01T02:00:00Z'],
    waitsMs: 7_200_000,
  },
  'waits for the last restarted member, not for the window': {
    given: observed(windowOpensAt2am, members(outdatedVoter('a'), upToDate('b', unreachable()), outdatedVoter('c'))),
    expected: waitVerdict('RollingOut'),
    names: ['shop-bbbbb'],
  },
  'members restart while a window is open': {
    given: observed(withWindow('0 0 * * *'), allOutdated),
    expected: restartVerdict('shop-bbbbb'),
  },
  'a window that never opens': {
    given: observed(withWindow('0 0 30 2 *'), allOutdated),
    expected: waitVerdict('WaitingForWindow'),
    printed: true,
  },
  'an unfinished downgrade stops new members until the window opens': {
    given: observed(
      windowOpensAt2am,
      members(
        outdatedVoter('a', running({ downgradeTo: '3.5', activePeers: ['b1', 'c1'] })),
        outdatedVoter('b'),
        outdatedVoter('c'),
      ),
    ),
    expected: waitVerdict('WaitingForWindow'),
    waitsMs: 7_200_000,
    printed: true,
  },
  'the only voter waits for a window': {
    given: observed(withSpec({ size: 1 }), windowOpensAt2am, members(member('a', voter(), outdatedPod))),
    expected: waitVerdict('WaitingForWindow'),
    names: ['shop-aaaaa'],
    mentions: ['2026-01-01T02:00:00Z'],
    waitsMs: 7_200_000,
  },
  'a replacement that has started does not wait': {
    given: observed(
      withSpec({ size: 1 }),
      windowOpensAt2am,
      members(member('a', voter(), outdatedPod), member('d', learner())),
    ),
  },
  'the replacement of a lost member does not start a rollout': {
    given: observed(
      withSpec({ storage: { medium: 'Memory' } }),
      windowOpensAt2am,
      members(
        inMemory('a'),
        inMemory('b'),
        { ...inMemory('c', noPod()), claimGone: true, podGone: true },
        member('d', noClaim(), awaitingTicket()),
      ),
    ),
    expected: waitVerdict('WaitingToRestart'),
    names: ['shop-aaaaa', 'shop-bbbbb'],
  },
});
