// Guards of new members and learners.
import { edit, found, foundIn, tested, type Guard } from './guard.ts';

const arithmetic = 'src/etcd/quorum.ts';
const joiningTest = 'test/unit/cluster/cut-off-learner.test.ts';

const newMembersTest = 'test/unit/cluster/rules/new-members.test.ts';

export const growth: readonly Guard[] = [
  tested(
    'a new member gets another PVC when the storage in the spec changes',
    newMembersTest,
    edit('assess/newcomers.ts', ' || hasOtherClaim(o, m)', ''),
  ),
  tested(
    'a new member that is not ready follows the spec',
    newMembersTest,
    edit('rules/birth/pods.ts', 'isUnready(o, m) || ', ''),
  ),
  tested(
    'a new member that is never ready needs a person',
    newMembersTest,
    edit('rules/members/scale.ts', '!coming.every((m) => isOverdue(o, m))', 'o.now > 0'),
  ),
  foundIn(
    'many',
    'quorum survives a promotion',
    'quorum does not survive the failure of one more voter',
    edit('assess/newcomers.ts', '=> mayPromote(counts(o))', '=> true'),
  ),
  foundIn(
    'many',
    'and the failure of one more voter after it',
    'quorum does not survive the failure of one more voter',
    {
      file: arithmetic,
      from: 'return healthy === 1;\n  return failuresTolerated(after.voters, after.healthy) >= 1;',
      to: 'return healthy === 1;\n  return failuresTolerated(after.voters, after.healthy) >= 0;',
    },
  ),
  foundIn(
    'many',
    'so many have to be connected that they are a quorum with the learner',
    'asks etcd for what it refuses',
    {
      file: arithmetic,
      from: 'return healthy >= quorum(voters + 1);',
      to: 'return healthy >= quorum(voters);',
    },
  ),
  found(
    'a learner that is cut off does not vote',
    'promotes a learner that does not run',
    edit('rules/members/learners.ts', 'lag === undefined || !isHealthy(m)', 'lag === undefined'),
  ),
  tested(
    'a learner that is cut off is no successor',
    joiningTest,
    edit('assess/newcomers.ts', '!neverJoined(m) && isHealthy(m)),', '!neverJoined(m) && m.answer.reachable),'),
  ),
  found(
    'a learner that can never start is removed',
    'starts a learner before its identity is latched',
    edit('rules/birth/unstarted-learner.ts', 'whyNeverStarts(o, m) ?? whyNotWanted(o, m);', 'whyNotWanted(o, m);'),
  ),
  tested(
    'the data of an earlier member is kept when the learner on its PVC is removed',
    'test/unit/cluster/rules/unstarted-learner.test.ts',
    edit('rules/birth/unstarted-learner.ts', ' || hasOtherMemberID(m)) return [];', ') return [];'),
  ),
  found(
    'etcd is not asked to take a learner that it would refuse',
    'asks etcd for what it refuses',
    edit('assess/newcomers.ts', '  return mayAddLearner(', '  return true || mayAddLearner('),
  ),
  foundIn(
    'old',
    'old versions of etcd want all voters connected',
    'asks etcd for what it refuses',
    edit('assess/newcomers.ts', "isKnown ? 'quorum' : 'all'", "'quorum'"),
  ),
  found(
    'a learner has caught up before it votes',
    'promotes a learner that is far behind',
    edit('rules/members/learners.ts', 'if (lag > caughtUp) {', 'if (lag > Infinity) {'),
    edit('rules/members/learners.ts', 'before !== undefined && before <= caughtUp', 'true'),
  ),
  found(
    'a learner is looked at twice',
    'promotes a learner that was not seen to be caught up before',
    edit('rules/members/learners.ts', 'before !== undefined && before <= caughtUp', 'true'),
  ),
  tested(
    'only a learner with all data is started again',
    'test/unit/cluster/rules/learners.test.ts',
    edit('assess/down.ts', ' && applied >= raftIndexOf(o)', ''),
  ),
  tested(
    'a learner has the time to hear its announcement',
    'test/unit/cluster/observe-connections.test.ts',
    edit('observe/etcd.ts', 'askAsUser(etcd, asked, hearingMs)', 'askAsUser(etcd, asked, 0)'),
  ),
  tested(
    'with a large database, no learner is started again',
    'test/unit/cluster/rules/learners.test.ts',
    edit('rules/members/learners.ts', 'dbSize > mostToRead || ', ''),
  ),
  tested(
    'a learner is started again only once',
    'test/unit/cluster/observed-facts.test.ts',
    edit('desired/written-images.ts', '/^([^@]+):[^:/@]+$/', '/^(.+?):/'),
  ),
  tested(
    'a learner in an idle cluster gets the log entry that it waits for',
    'test/unit/cluster/rules/learners.test.ts',
    edit('rules/members/learners.ts', '      writeEntry(o, m) ??\n', ''),
  ),
  tested(
    'the operator writes no entry while clients write',
    'test/unit/cluster/rules/learners.test.ts',
    edit('rules/members/learners.ts', 'seenFor(o, quietStreak(m, after), quietMs) && ', ''),
  ),
  tested(
    'the operator does not write entries for ever',
    'test/unit/cluster/rules/learners.test.ts',
    edit('rules/members/learners.ts', ' && !seenFor(o, silentStreak(m), otherCauseMs)', ''),
  ),
  found(
    'a second voter waits for a third',
    'a second voter without a third that is ready',
    edit('rules/members/learners.ts', 'if (third) return undefined;', 'return undefined;'),
  ),
  tested(
    'a second voter is connected with the only one',
    'test/unit/cluster/rules/learners.test.ts',
    edit(
      'rules/members/learners.ts',
      ' || isConnected(o, leader, m)) return undefined;',
      ' || o.now > 0) return undefined;',
    ),
  ),
  tested(
    'a newcomer whose volume is gone is none',
    'test/unit/cluster/rules/scale.test.ts',
    edit('assess/newcomers.ts', '!losesVolume(m) && ', ''),
  ),
  found(
    'the budget is raised before a promotion',
    'promotes before the budget holds for it',
    edit('plan.ts', '\n  budget,\n', '\n'),
  ),
  found(
    'one learner at a time',
    'adds a second learner',
    edit('rules/members/scale.ts', ' || learnerOf(o) !== undefined || !mayJoin(o))', ' || !mayJoin(o))'),
  ),
  found(
    'no more members are added than are wanted',
    'adds more members than are wanted',
    edit('rules/members/scale.ts', 'removeSpare(o, -missing) ?? ', ''),
    edit('rules/members/scale.ts', '(places > 0 ? grow(o, missing) : undefined)', 'grow(o, missing)'),
  ),
  found(
    'a newcomer is held before etcd hears of it',
    'adds a learner that is not ready to start',
    edit('assess/newcomers.ts', '(m) => isReadyToStart(m) && ', '(m) => '),
  ),
  found(
    'a newcomer that nobody wants any more is taken back',
    'settled with what is left of others',
    edit('rules/members/scale.ts', 'removeSpare(o, -missing) ?? ', ''),
  ),
  tested(
    'a learner that copies a large database is not replaced',
    'test/unit/cluster/loop-large-database.test.ts',
    edit('assess/down.ts', '!isCopying(m) && ', ''),
  ),
];
