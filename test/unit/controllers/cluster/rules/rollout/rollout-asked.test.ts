// An EtcdOperation asks for a restart: all members with an older Pod restart, by the same rules as for a change of the
// spec.
import { rolloutRule } from '../../../../../../src/controllers/cluster/rules/rollout/rollout.rule.ts';
import {
  member,
  members,
  observed,
  unreachable,
  voter,
  withSpec,
  type Modifier,
} from '../../../../../support/builders/observed.ts';
import {
  upToDate,
  outdatedVoter,
  restartVerdict,
  waitVerdict,
  windowOpensAt2am,
  restartRequested,
  podCreatedIn,
} from '../../../../../support/builders/rollouts.ts';
import { testRuleTable } from '../../../../../support/rule-table.ts';
import { voterAt, wantsVersion } from '../../../../../support/builders/versions.ts';

const aged = (...seconds: readonly [number, number, number]): Modifier =>
  members(
    upToDate('a', podCreatedIn(seconds[0])),
    upToDate('b', podCreatedIn(seconds[1])),
    upToDate('c', podCreatedIn(seconds[2])),
  );
const ignoring = restartRequested({ ignoresWindows: true });
const versions = (a: string, b: string, c: string): Modifier =>
  members(
    voterAt(a, 'a', {}, podCreatedIn(-60)),
    voterAt(b, 'b', {}, podCreatedIn(-60)),
    voterAt(c, 'c', {}, podCreatedIn(-60)),
  );

/** Five seconds ago. */
const switched: Modifier = (o) => ({
  ...o,
  auth: { at: o.now, entries: [{ kind: 'Enabled' }], passwords: {} },
  authNotes: { uid: 'notes', owners: [], clusterID: 'c1', made: [], passwords: {}, switchedAt: o.now - 5_000 },
});

testRuleTable(rolloutRule, {
  'members restart after authentication was turned on, because open watches have no user': {
    given: observed(aged(-60, -60, -60), switched),
    expected: restartVerdict('shop-bbbbb'),
    printed: true,
  },
  'a switch to authentication that is dated in the future restarts nobody: no new Pod would be younger': {
    given: observed(aged(-60, -60, -60), (o) => ({ ...switched({ ...o, now: o.now + 3_600_000 }), now: o.now })),
  },
  'a follower restarts first': {
    given: observed(aged(-60, -60, -60), restartRequested()),
    expected: restartVerdict('shop-bbbbb'),
    printed: true,
  },
  'a member that restarted after the request does not restart again': {
    given: observed(aged(-60, -4, -60), restartRequested()),
    expected: restartVerdict('shop-ccccc'),
  },
  'a Pod from the same second as the request counts as older': {
    given: observed(aged(-60, -5, -4), restartRequested()),
    expected: restartVerdict('shop-bbbbb'),
    mentions: ['2 of 3'],
  },
  'the leader hands over before its restart': {
    given: observed(aged(-60, -4, -4), restartRequested()),
    expected: { kind: 'act', reason: 'MovingLeader', steps: ['MoveLeader shop-bbbbb'] },
  },
  'all members have restarted': { given: observed(aged(-4, -4, -4), restartRequested()) },
  'without a request, no member restarts because of its age': { given: observed(aged(-60, -60, -60)) },
  'the next member waits until the first is back': {
    given: observed(
      members(
        upToDate('a', podCreatedIn(-60)),
        upToDate('b', podCreatedIn(-4), unreachable()),
        upToDate('c', podCreatedIn(-60)),
      ),
      restartRequested({ operations: ['nightly', 'urgent'] }),
    ),
    expected: waitVerdict('RollingOut'),
    names: ['shop-bbbbb'],
  },
  'the restart waits for a maintenance window': {
    given: observed(windowOpensAt2am, aged(-60, -4, -60), restartRequested({ operations: ['nightly', 'urgent'] })),
    expected: waitVerdict('WaitingForWindow'),
    waitsMs: 7_200_000,
    printed: true,
  },
  'an operation that ignores windows does not wait': {
    given: observed(windowOpensAt2am, aged(-60, -60, -60), restartRequested({ ignoresWindows: true })),
    expected: restartVerdict('shop-bbbbb'),
  },
  'an operation that ignores windows also applies a pending change of the spec': {
    given: observed(
      windowOpensAt2am,
      members(
        outdatedVoter('a', podCreatedIn(-60)),
        outdatedVoter('b', podCreatedIn(-60)),
        upToDate('c', podCreatedIn(-4)),
      ),
      ignoring,
    ),
    expected: restartVerdict('shop-bbbbb'),
    mentions: ['2 of 3'],
  },
  'an operation that ignores windows also applies a pending version': {
    given: observed(windowOpensAt2am, versions('3.6.15', '3.6.15', '3.6.15'), wantsVersion('3.6.16'), ignoring),
    expected: {
      ...restartVerdict('shop-bbbbb'),
      reason: 'RestartingMember',
      steps: ['DryRunPod shop-bbbbb', 'Latch shop-bbbbb', 'EvictPod shop-bbbbb'],
    },
    mentions: ['3.6.16'],
  },
  'after the operation, the rest of the upgrade waits for a window': {
    given: observed(windowOpensAt2am, versions('3.6.16', '3.6.16', '3.6.15'), wantsVersion('3.6.16')),
    expected: waitVerdict('WaitingForWindow'),
    names: ['shop-ccccc'],
    waitsMs: 7_200_000,
  },
  'a pause of the rollout stops the restart': {
    given: observed(
      withSpec({ rollout: { paused: true } }),
      aged(-60, -4, -4),
      restartRequested({ ignoresWindows: true }),
    ),
    expected: waitVerdict('RolloutPaused'),
    names: ['shop-aaaaa'],
  },
  'a pending change of the spec is named first': {
    given: observed(
      members(
        outdatedVoter('a', podCreatedIn(-60)),
        outdatedVoter('b', podCreatedIn(-60)),
        upToDate('c', podCreatedIn(-4)),
      ),
      restartRequested(),
    ),
    expected: restartVerdict('shop-bbbbb'),
  },
  'the only voter is replaced instead': {
    given: observed(withSpec({ size: 1 }), members(member('a', voter(), podCreatedIn(-60))), restartRequested()),
  },
});
